// The objects of a store, page by page.
import {go, href, useApi} from './api.js';
import {h, tags, useState} from './dom.js';
import {dateTime, number} from './format.js';
import {StoredObject} from './object.js';
import {alert, card, command, loaded, note, table, textBox} from './widgets.js';

const {a, b, button, div, form, option, p, select} = tags;

export function Objects({status, parameters}) {
  // The server reads the store again when this changes.
  const [generation, setGeneration] = useState(Date.now);
  if (status.pid && !status.stores.length) {
    return card('Objects', null, note('The application has no store open in a folder.',
      ' To browse the objects of a cluster, restore one of its backups to a folder, and open that.'));
  }
  const properties = {
    parameters: {store: status.stores[0]?.name, ...parameters},
    stores: status.stores.map(each => each.name),
    keyOptions: status.keyOptions,
    generation,
    refresh: button({type: 'button', onClick: () => setGeneration(Date.now())}, 'Refresh'),
  };
  return [
    status.problems.filter(each => each.page === 'objects')
      .map(each => alert(b(each.title), p(each.detail), command(each.command))),
    h(parameters.name ? StoredObject : Listing, properties),
  ];
}

function Listing({parameters, stores, generation, refresh}) {
  const {store, type = '', prefix = ''} = parameters;
  const result = useApi('objects', {...parameters, generation});
  const search = event => {
    event.preventDefault();
    go('objects', {store, type, prefix: event.target.elements.prefix.value});
  };
  const choice = (label, value, options, target) => select(
    {'aria-label': label, value, onChange: event => go('objects', target(event.target.value))},
    options.map(each => option({value: each}, each || 'All classes')));
  const tools = form({class: 'tools', onSubmit: search},
    stores.length > 1 && choice('Store', store, stores, store => ({store})),
    choice('Class', type, ['', ...result.data?.names ?? [type]], type => ({store, type, prefix})),
    textBox('prefix', 'Key starts with', prefix),
    button('Search'),
    refresh);
  return card('Objects', tools, loaded(result, ({objects, next, damage}) => [
    damage && alert(damage),
    table(objects, {
      'Key': ({name, key}) => a({href: href('objects', {store, name, key})}, key?.trim() ? key : '(no key)'),
      'Class': each => each.name,
      'Last checkpoint': each => dateTime(each.saved),
      '>Calls in the journal': each => number(each.calls),
    }, prefix ? 'No key starts with this.' : 'The store has no objects.'),
    (next || parameters.fromName) && div({class: 'note pager'},
      parameters.fromName && a({href: href('objects', {store, type, prefix})}, 'First page'),
      next && a({href: href('objects', {...parameters, fromName: next.name, fromKey: next.key})}, 'Next page')),
  ]));
}
