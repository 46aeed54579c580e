// The runs of workflows, and the records of one run on a timeline.
import {go, href, useApi} from './api.js';
import {h, tags, useState} from './dom.js';
import {dateTime, duration, number, shell, time, words} from './format.js';
import {alert, badge, card, command, loaded, muted, note, table, textBox} from './widgets.js';

const {a, b, button, details, div, form, input, option, pre, select, span, summary} = tags;

const TONES = {
  RUNNING: 'good', WAITING: 'accent', BLOCKED: 'error', UNDOING: 'warning', DONE: 'good', FAILED: 'error',
  CANCELLED: 'warning',
};
const STATES = Object.keys(TONES);
const PERIODS = {'': 'Any time', 1: 'Last hour', 24: 'Last day', 168: 'Last week'};

function stateBadge({state, activity, hangs}) {
  if (activity === 'STRANDED') return badge('error', 'no owner');
  if (activity === 'RETRYING') return badge('warning', 'retrying');
  return badge(hangs ? 'warning' : TONES[state], words(state));
}

const when = instant => span({class: 'nowrap'}, dateTime(instant));

export function Workflows({status, parameters}) {
  if (status.pid && !status.workflowStores.length) {
    const isKnown = !status.outage && !status.isChecking;
    return card('Workflows', null, note(isKnown ? 'The application serves no workflows.' : 'No runs have been read.'));
  }
  return h(Runs, {key: JSON.stringify([parameters.name, parameters.key]), status, parameters: {store: status.workflowStores[0], ...parameters}});
}

const selectionIn = ({store, workflow, state, hours, search, tenant}) =>
  ({store, workflow, state, hours, search, tenant});

function Runs({status, parameters}) {
  const {store, name, key} = parameters;
  const [generation, setGeneration] = useState(Date.now);
  const [isLive, setLive] = useState(false);
  const result = useApi('runs', {...parameters, generation}, Boolean(name) && isLive);
  if (result.data && Boolean(result.data.isLive) !== isLive) setLive(!isLive);
  const reload = () => setGeneration(Date.now());
  const refresh = div({class: 'tools'}, result.data?.readAt && muted(`As of ${time(result.data.readAt)}`),
    button({type: 'button', onClick: () => (parameters.asOf ? go('workflows', selectionIn(parameters)) : reload())},
      'Refresh'));
  const paused = result.data?.paused && alert('Workflows are paused. ', command(`${result.data.prefix} resume`));
  if (name) {
    return card(`${name} ${key}`, div({class: 'tools'}, a({href: href('workflows', {store})}, 'All runs'), refresh),
      paused, result.data && result.error && alert(result.error), loaded(result, data => timeline(data, store)));
  }
  const selection = selectionIn(parameters);
  return [
    card(selection.tenant ? `Workflows of tenant ${selection.tenant}` : 'Workflows', refresh, paused,
      loaded(result, data => counts(data.counts, selection))),
    card('Runs, newest first', filters(status.workflowStores, result.data?.counts ?? [], selection, reload),
      result.data && listing(result.data, selection, parameters.afterName),
      result.data?.runs.length === 0 && status.workflowStores.filter(each => each !== store).map(each =>
        note(a({href: href('workflows', {...selection, store: each})}, `Search store ${each}`)))),
  ];
}

function counts(all, {store, tenant}) {
  if (!all) return note('The tenant has too many runs to count.');
  const workflows = [...new Set(all.map(each => each.name))].sort();
  const cell = state => workflow => {
    const runs = all.filter(each => each.name === workflow && each.state === state)
      .reduce((sum, each) => sum + each.runs, 0);
    return runs ? a({href: href('workflows', {store, tenant, workflow, state})}, number(runs)) : muted('0');
  };
  return table(workflows, {
    'Workflow': workflow => a({href: href('workflows', {store, tenant, workflow})}, workflow),
    ...Object.fromEntries(STATES.map(state => [`>${state[0]}${words(state).slice(1)}`, cell(state)])),
  }, `The ${tenant ? 'tenant' : 'store'} has no runs.`);
}

function filters(stores, all, selection, reload) {
  const apply = ({elements}, change) => {
    const typed = {search: elements.search.value.trim() || null, tenant: elements.tenant.value.trim() || null};
    const target = href('workflows', {...selection, ...typed, ...change});
    if (target === location.hash) reload();
    location.hash = target;
  };
  const choice = (label, parameter, options) => select({
    'aria-label': label, value: selection[parameter] ?? '',
    onChange: ({target}) => apply(target.form, {[parameter]: target.value}),
  }, options.map(([value, text]) => option({value}, text)));
  const search = event => {
    event.preventDefault();
    apply(event.target);
  };
  const workflows = [...new Set([...all.map(each => each.name), selection.workflow].filter(Boolean))].sort();
  return form({class: 'tools', onSubmit: search},
    stores.length > 1 && choice('Store', 'store', stores.map(each => [each, each])),
    choice('Workflow', 'workflow', [['', 'All workflows'], ...workflows.map(each => [each, each])]),
    choice('State', 'state', ['', ...STATES, 'RETRYING'].map(each => [each, words(each) || 'All states'])),
    choice('Changed', 'hours', Object.entries(PERIODS)),
    textBox('search', 'Key contains', selection.search),
    textBox('tenant', 'Tenant', selection.tenant),
    button('Search'));
}

function listing({runs, hasMore, readAt, retryAll, caveat}, selection, isLaterPage) {
  const {store} = selection;
  const last = runs.at(-1);
  return [
    table(runs, {
      'Key': ({name, key}) =>
        a({class: 'key', href: href('workflows', {store, name, key})}, key.trim() ? key : '(blank)'),
      'Workflow': each => each.name,
      ...(runs.some(each => each.tenant) && {'Tenant': each => each.tenant}),
      '>Version': each => each.version,
      'State': stateBadge,
      'Started': each => when(each.created),
      'Changed': each => when(each.changed),
      'Detail': each => div({class: 'detail'}, each.detail),
    }, 'No runs found.'),
    (hasMore || isLaterPage) && div({class: 'note pager'},
      isLaterPage && a({href: href('workflows', selection)}, 'First page'),
      hasMore && a({href: href('workflows',
        {...selection, asOf: readAt, afterCreated: last.created, afterName: last.name, afterKey: last.key})},
      'Next page')),
    last && retryAll && note(
      `Retry the runs of ${hasMore || isLaterPage ? 'all pages of ' : ''}this list, and repeat their failed steps. `,
      'Those that were compensated or need a decision are skipped: ', command(retryAll), ' ', caveat),
  ];
}

/** A command that records a result cannot be copied until that is entered. Without an option, it must be typed too. */
function Remedy({label, head, valueOption, tail}) {
  const [value, setValue] = useState('');
  const hasOption = valueOption.startsWith('--');
  const given = value && ` ${shell(hasOption ? `${valueOption}=${value}` : value)}`;
  return div({class: 'note remedy'}, div(`${label}.`), div({class: 'tools'},
    valueOption && input({
      name: 'result', placeholder: hasOption ? 'The result' : 'VALUE', 'aria-label': 'The result', autocomplete: 'off',
      value, onInput: event => setValue(event.target.value),
    }),
    valueOption && !value ? muted('Enter it to get the command.') : command(head + given + tail)));
}

const withoutOwnFrames = trace =>
  trace.replace(/(?:^\t+at (?:\S*\/)?dev\.reknit\..*\n){2,}/gm, '\t… frames of Reknit\n');

/** A record has one time, so its bar spans the interval since the previous record, including any wait. */
function timeline({run, records, omitted, remedies, caveat, unread, unreadCount, published, awaited}, store) {
  const rows = records.map((each, index) =>
    ({...each, ...each.entry, from: (records[index - 1] ?? each).entry.time}));
  const share = millis => `${100 * Math.max(0, millis) / Math.max(1, rows.at(-1).time - rows[0].time)}%`;
  const isUndo = each => each.position < 0 && each.kind !== 'PATCH';
  const step = each => each.kind === 'BLOCK' ? '' : isUndo(each) ? `${each.name} (undo)` : each.name;
  const traces = rows.filter(each => each.trace);
  return [
    note(stateBadge(run), ` ${run.detail} · version ${run.version}`, run.tenant && ` · tenant ${run.tenant}`,
      run.due && [' · due ', when(run.due)]),
    caveat && remedies.length > 0 && alert(caveat),
    remedies.map(each => h(Remedy, {...each, key: each.head + each.tail})),
    awaited.map(({name, key, ...child}) => note('Awaited child: ',
      a({href: href('workflows', {store, name, key})}, `${name} ${key}`), ' ', stateBadge(child), ` ${child.detail}`)),
    published && note(`Published: ${published}`),
    omitted > 0 && note(`${number(omitted)} earlier records are not shown. The action show of reknit runs has all.`),
    table(rows, {
      'Time': each => when(each.time),
      'Step': step,
      'Record': each => div({class: 'detail'}, b(words(each.kind)),
        each.kind === 'BLOCK' ? `: ${each.name}` : ` ${each.error}`, each.message && `: ${each.message.slice(0, 300)}`),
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
    div({class: 'traces'}, traces.map(each => details({open: each === traces.at(-1)},
      summary(`Stack trace of ${step(each) || 'the run'}, ${dateTime(each.time)}`),
      pre({class: 'trace'}, withoutOwnFrames(each.trace))))),
  ];
}
