// Element factories for Preact: div({class: 'card'}, p('text')). A string child is always text, never markup.
export const {h, render} = preact;
export const {useEffect, useLayoutEffect, useRef, useState} = preactHooks;

const isProperties = value => value?.constructor === Object;

export const tags = new Proxy({}, {
  get: (_, name) => (...parts) => isProperties(parts[0]) ? h(name, ...parts) : h(name, null, ...parts),
});
