// The runs of workflows, and the records of one run on a timeline.
import {go, href, useApi} from './api.js';
import {h, tags, useState} from './dom.js';
import {dateTime, duration, number, shell, words} from './format.js';
import {alert, badge, card, command, loaded, note, table} from './widgets.js';

const {a, button, div, option, select} = tags;

const STATES = {
  RUNNING: {tone: 'good', actions: ['cancel']},
  WAITING: {tone: 'warning', actions: ['retry', 'cancel']},
  BLOCKED: {tone: 'error', actions: ['retry', 'cancel', 'abandon']},
  UNDOING: {tone: 'warning', actions: ['abandon']},
  DONE: {tone: 'good', actions: []},
  FAILED: {tone: 'error', actions: ['retry', 'delete']},
  CANCELLED: {tone: 'warning', actions: ['delete']},
};

const stateBadge = ({state}) => badge(STATES[state].tone, words(state));
const detail = run => run.state === 'WAITING' ? `until ${dateTime(run.due)}` : run.reason;

export function Workflows({status, parameters}) {
  if (status.pid && !status.workflowStores.length) {
    return card('Workflows', null, note('The application serves no workflows.'));
  }
  return h(Runs, {status, parameters: {store: status.workflowStores[0], ...parameters}});
}

function Runs({status, parameters}) {
  const {store, state = '', name, key} = parameters;
  const [generation, setGeneration] = useState(Date.now);
  const result = useApi('runs', {...parameters, generation});
  const action = (verb, ...run) => command(shell('reknit', 'runs', status.pid ?? result.data.url ?? 'PID',
    status.workflowStores.length > 1 ? `--store=${store}` : null, verb, key?.startsWith('-') ? '--' : null, ...run));
  const tools = div({class: 'tools'},
    name ? a({href: href('workflows', {store})}, 'All runs') : filters(status.workflowStores, store, state),
    button({onClick: () => setGeneration(Date.now())}, 'Refresh'));
  return card(name ? `${name} ${key}` : 'Workflows', tools, loaded(result, data => [
    data.paused && alert('Workflows are paused. ', action('resume')),
    data.run ? timeline(data, action) : listing(data, parameters),
  ]));
}

const filters = (stores, store, state) => [
  stores.length > 1 && select(
    {'aria-label': 'Store', value: store, onChange: event => go('workflows', {store: event.target.value})},
    stores.map(each => option(each))),
  select({'aria-label': 'State', value: state, onChange: event => go('workflows', {store, state: event.target.value})},
    ['', ...Object.keys(STATES)].map(each => option({value: each}, words(each) || 'All states'))),
];

const listing = ({runs, hasMore}, {store, state, afterName}) => [
  table(runs, {
    'Key': ({name, key}) => a({href: href('workflows', {store, name, key})}, key.trim() ? key : '(blank)'),
    'Workflow': each => each.name,
    '>Version': each => each.version,
    'State': stateBadge,
    'Started': each => dateTime(each.created),
    'Detail': detail,
  }, 'No runs found.'),
  (hasMore || afterName) && div({class: 'note pager'},
    afterName && a({href: href('workflows', {store, state})}, 'First page'),
    hasMore && a(
      {href: href('workflows', {store, state, afterName: runs.at(-1).name, afterKey: runs.at(-1).key})}, 'Next page')),
];

/** A record has one time, so its bar spans the interval since the previous record, including any wait. */
function timeline({run, records, omitted}, action) {
  const rows = records.map((each, index) => ({...each, from: (records[index - 1] ?? each).time}));
  const share = millis => `${100 * Math.max(0, millis) / Math.max(1, rows.at(-1).time - rows[0].time)}%`;
  return [
    note(stateBadge(run), ` ${detail(run)} · version ${run.version}`),
    omitted > 0 && note(`${number(omitted)} earlier records are not shown. `, action('show', run.name, run.key)),
    table(rows, {
      'Time': each => dateTime(each.time),
      'Step': each => each.position < 0 ? `${each.name} (undo)` : each.name,
      'Record': each => `${words(each.kind)} ${each.error}`,
      '>Attempt': each => each.attempt || '',
      '>Since previous': each => duration((each.time - each.from) / 1000),
      'Timeline': each => div({class: 'timeline'}, div({
        class: each.error ? 'failed' : null,
        style: {marginLeft: share(each.from - rows[0].time), width: share(each.time - each.from)},
      })),
    }, 'The run has no records.'),
    STATES[run.state].actions.map(verb => note(action(verb, run.name, run.key))),
  ];
}
