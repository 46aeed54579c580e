// The building blocks of all pages.
import {h, tags, useLayoutEffect, useRef, useState} from './dom.js';
import {duration, number, percent} from './format.js';

const {button, code, div, h2, header, input, p, section, span, tbody, td, th, thead, tr} = tags;
const ROWS = 50;

export const card = (title, tools, ...content) => section({class: 'card'}, header(h2(title), tools), ...content);

export const badge = (tone, text) => span({class: `badge ${tone}`}, text);

export const muted = (...content) => span({class: 'muted'}, ...content);

export const note = (...content) => p({class: 'note'}, ...content);

export const alert = (...content) => div({class: 'alert', role: 'alert'}, ...content);

/** Renders a result of useApi. */
export const loaded = ({data, error}, view) => data ? view(data) : error ? alert(error) : note('Loading…');

export const filterBox = (label, value, setValue) => input({
  type: 'search', placeholder: label, 'aria-label': label, value, onInput: event => setValue(event.target.value),
});

/** An input of a form. It keeps what the user types until the value in the address changes. */
export const textBox = (name, label, value) => h(TextBox, {name, label, value});

function TextBox({name, label, value}) {
  const element = useRef();
  useLayoutEffect(() => {
    element.current.value = value ?? '';
  }, [value]);
  return input({ref: element, name, placeholder: label, 'aria-label': label, autocomplete: 'off'});
}

/** Shows a command to copy. The console itself changes nothing. */
export const command = text => text && h(Command, {text, key: text});

function Command({text}) {
  const [label, setLabel] = useState('Copy');
  const element = useRef();
  const copy = () => navigator.clipboard.writeText(text).then(() => setLabel('Copied'), () => {
    getSelection().selectAllChildren(element.current);
    setLabel('Selected');
  });
  return span({class: 'command'},
    code({ref: element}, text),
    button({onClick: copy, onBlur: () => setLabel('Copy'), 'aria-label': `${label}: ${text}`}, label));
}

/** Columns map a heading to a function of the row. A heading that starts with > is aligned right. */
export const table = (rows, columns, ifEmpty) => rows.length ? h(Table, {rows, columns}) : note(ifEmpty);

function Table({rows, columns}) {
  const [limit, setLimit] = useState(ROWS);
  const cells = make => Object.entries(columns).map(([title, value]) =>
    make({class: title.startsWith('>') ? 'right' : null}, title.replace('>', ''), value));
  return div({class: 'scroll'},
    tags.table(
      thead(tr(cells((style, title) => th({...style, scope: 'col'}, title)))),
      tbody(rows.slice(0, limit).map(row => tr({key: row.id}, cells((style, _, value) => td(style, value(row))))))),
    rows.length > limit && note(
      button({onClick: () => setLimit(limit + 4 * ROWS)}, `Show more (${number(rows.length - limit)} left)`)));
}

// The folder of a file is in the tooltip. A key may break after each slash.
const origin = from => div({class: 'origin', title: from},
  from.replace(/^[^,]*[/\\](?=[^/\\]+:\d+$)/, '').split(/(?<=\/)/).map(part => [part, h('wbr')]));

/** Shows the attributes of a policy with their origins, the defaults last. */
export function settings({name, values}, remark) {
  const isDefault = value => value.from === 'default';
  return card(`@${name}`, remark, table(values.toSorted((one, other) => isDefault(one) - isDefault(other)), {
    'Attribute': each => each.attribute,
    'Value': each => code({class: 'whole'}, each.value),
    'Origin': each => isDefault(each) ? muted(each.from) : origin(each.from),
  }, 'It has no attributes.'));
}

export function reliability(bySubject) {
  const hours = value => duration(value * 3600);
  const bounds = ({low, high}) => high == null ? `at least ${hours(low)}` : `${hours(low)} to ${hours(high)}`;
  return card('Reliability', muted('An MTBF needs at least three outages'),
    table(Object.entries(bySubject).map(([id, values]) => ({id, ...values})), {
      'Subject': each => each.id,
      '>Outages': each => number(each.failures),
      '>MTBF': each => hours(each.isTelling ? each.hoursBetweenFailures.value : NaN),
      '>90% confidence': each => bounds(each.hoursBetweenFailures),
      '>MTTR': each => hours(each.hoursToRepair.value),
      '>Availability': each => percent(each.availability.value),
    }, 'There are no observations yet.'));
}
