// The runs of workflows, and the records of one run on a timeline.
import {go, href, useApi} from './api.js';
import {h, tags, useState} from './dom.js';
import {dateTime, duration, number, shell, words} from './format.js';
import {alert, badge, card, command, loaded, muted, note, table, textBox} from './widgets.js';

const {a, button, details, div, form, option, pre, select, span, summary} = tags;

const TONES = {
  RUNNING: 'good', WAITING: 'accent', BLOCKED: 'error', UNDOING: 'warning', DONE: 'good', FAILED: 'error',
  CANCELLED: 'warning',
};
const STATES = Object.keys(TONES);
const PERIODS = {'': 'Any time', 1: 'Last hour', 24: 'Last day', 168: 'Last week'};
const MAX_TRACES = 10;

function stateBadge({state, activity, hangs}) {
  if (activity === 'STRANDED') return badge('error', 'no owner');
  if (activity === 'RETRYING') return badge('warning', 'retrying');
  return badge(hangs ? 'warning' : TONES[state], words(state));
}

const when = time => span({class: 'nowrap'}, dateTime(time));

export function Workflows({status, parameters}) {
  if (status.pid && !status.workflowStores.length) {
    return card('Workflows', null, note('The application serves no workflows.'));
  }
  return h(Runs, {status, parameters: {store: status.workflowStores[0], ...parameters}});
}

function Runs({status, parameters}) {
  const {store, name, key} = parameters;
  const [generation, setGeneration] = useState(Date.now);
  const result = useApi('runs', {...parameters, generation});
  const action = (...parts) => command(shell('reknit', 'runs', status.pid ?? result.data.url ?? 'PID',
    status.workflowStores.length > 1 ? `--store=${store}` : null, ...parts));
  const refresh = button({type: 'button', onClick: () => setGeneration(Date.now())}, 'Refresh');
  const paused = result.data?.paused && alert('Workflows are paused. ', action('resume'));
  if (name) {
    const onRun = verb => action(verb, key?.startsWith('-') ? '--' : null, name, key);
    return card(`${name} ${key}`, div({class: 'tools'}, a({href: href('workflows', {store})}, 'All runs'), refresh),
      paused, loaded(result, data => timeline(data, onRun, store)));
  }
  const {workflow, state, hours, search} = parameters;
  const selection = {store, workflow, state, hours, search};
  return [
    card('Workflows', refresh, paused, loaded(result, data => counts(data.counts, store))),
    card('Runs, newest first', filters(status.workflowStores, result.data?.counts ?? [], selection),
      result.data && listing(result.data, selection, parameters.afterName, action)),
  ];
}

function counts(all, store) {
  const workflows = [...new Set(all.map(each => each.name))].sort();
  const cell = state => workflow => {
    const runs = all.filter(each => each.name === workflow && each.state === state)
      .reduce((sum, each) => sum + each.runs, 0);
    return runs ? a({href: href('workflows', {store, workflow, state})}, number(runs)) : muted('0');
  };
  return table(workflows, {
    'Workflow': workflow => a({href: href('workflows', {store, workflow})}, workflow),
    ...Object.fromEntries(STATES.map(state => [`>${state[0]}${words(state).slice(1)}`, cell(state)])),
  }, 'The store has no runs.');
}

function filters(stores, all, selection) {
  const choice = (label, parameter, options) => select({
    'aria-label': label, value: selection[parameter] ?? '',
    onChange: event => go('workflows', {...selection, [parameter]: event.target.value}),
  }, options.map(([value, text]) => option({value}, text)));
  const search = event => {
    event.preventDefault();
    go('workflows', {...selection, search: event.target.elements.search.value});
  };
  const workflows = [...new Set([...all.map(each => each.name), selection.workflow].filter(Boolean))].sort();
  return form({class: 'tools', onSubmit: search},
    stores.length > 1 && choice('Store', 'store', stores.map(each => [each, each])),
    choice('Workflow', 'workflow', [['', 'All workflows'], ...workflows.map(each => [each, each])]),
    choice('State', 'state', ['', ...STATES, 'RETRYING'].map(each => [each, words(each) || 'All states'])),
    choice('Changed', 'hours', Object.entries(PERIODS)),
    textBox('search', 'Key contains', selection.search),
    button('Search'));
}

function listing({runs, hasMore}, selection, isLaterPage, action) {
  const {store, workflow, state, hours, search} = selection;
  const last = runs.at(-1);
  return [
    table(runs, {
      'Key': ({name, key}) =>
        a({class: 'key', href: href('workflows', {store, name, key})}, key.trim() ? key : '(blank)'),
      'Workflow': each => each.name,
      '>Version': each => each.version,
      'State': stateBadge,
      'Started': each => when(each.created),
      'Changed': each => when(each.changed),
      'Detail': each => div({class: 'detail'}, each.detail),
    }, 'No runs found.'),
    (hasMore || isLaterPage) && div({class: 'note pager'},
      isLaterPage && a({href: href('workflows', selection)}, 'First page'),
      hasMore && a(
        {href: href('workflows', {...selection, afterCreated: last.created, afterName: last.name, afterKey: last.key})},
        'Next page')),
    last && ['BLOCKED', 'FAILED'].includes(state) && note(
      state === 'FAILED' ? 'Retry all that were not compensated: ' : 'Retry all: ',
      action('retry', `--state=${words(state)}`, hours ? `--since=${hours}h` : null,
        search ? `--key-contains=${search}` : null, workflow || null)),
  ];
}

/** A record has one time, so its bar spans the interval since the previous record, including any wait. */
function timeline({run, records, omitted, actions, unread, unreadCount, published, awaited}, action, store) {
  const rows = records.map((each, index) =>
    ({...each, ...each.entry, from: (records[index - 1] ?? each).entry.time}));
  const share = millis => `${100 * Math.max(0, millis) / Math.max(1, rows.at(-1).time - rows[0].time)}%`;
  const isUndo = each => each.position < 0 && each.kind !== 'PATCH';
  const step = each => each.kind === 'BLOCK' ? '' : isUndo(each) ? `${each.name} (undo)` : each.name;
  const traces = rows
    .filter((each, index) => each.trace && rows.findIndex(other => other.trace === each.trace) === index)
    .slice(-MAX_TRACES);
  return [
    note(stateBadge(run), ` ${run.detail} · version ${run.version}`),
    awaited.map(({name, key, ...child}) => note('Awaited child: ',
      a({href: href('workflows', {store, name, key})}, `${name} ${key}`), ' ', stateBadge(child), ` ${child.detail}`)),
    published && note(`Published: ${published}`),
    omitted > 0 && note(`${number(omitted)} earlier records are not shown. `, action('show')),
    table(rows, {
      'Time': each => when(each.time),
      'Step': step,
      'Record': each => div({class: 'detail'}, `${words(each.kind)} `,
        each.kind === 'BLOCK' ? each.name : each.error, each.message && `: ${each.message.slice(0, 300)}`),
      '>Attempt': each => each.attempt || '',
      '>Since previous': each => duration((each.time - each.from) / 1000),
      'Timeline': each => div({class: 'timeline'}, div({
        class: each.error ? 'failed' : null,
        style: {marginLeft: share(each.from - rows[0].time), width: share(each.time - each.from)},
      })),
    }, 'The run has no records.'),
    unreadCount > 0 && [
      alert(`${number(unreadCount)} ${unreadCount === 1 ? 'message is' : 'messages are'} unread.`),
      table(unread, {'Sent': each => when(each.sent), 'Unread message': each => each.name}, ''),
    ],
    actions.map(verb => note(action(verb))),
    div({class: 'traces'}, traces.map(each => details({open: each === traces.at(-1)},
      summary(`Stack trace of ${step(each) || 'the run'}, ${dateTime(each.time)}`), pre({class: 'trace'}, each.trace)))),
  ];
}
