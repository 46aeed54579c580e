// Guarded methods with their breakers and limits, and the effective policies of one method.
import {href, useLive} from './api.js';
import {Charts} from './charts.js';
import {h, tags, useState} from './dom.js';
import {Events} from './events.js';
import {duration, number, percent, words} from './format.js';
import {badge, card, command, filterBox, loaded, muted, reliability, settings, table} from './widgets.js';

const {a, b, div, p} = tags;
const TONES = {CLOSED: 'good', OPEN: 'error', FORCED_OPEN: 'error'};

export const Methods = ({parameters: {id}}) => id ? h(Method, {id, key: id}) : h(AllMethods);

/** Returns numeric columns, from headings and the properties that they show. */
const counts = (columns, of = row => row) => Object.fromEntries(
  Object.entries(columns).map(([title, property]) => [`>${title}`, row => number(of(row)[property])]));

function AllMethods() {
  const [filter, setFilter] = useState('');
  const matching = rows => rows.filter(each => each.name.toLowerCase().includes(filter.toLowerCase()));
  const optional = (title, rows, columns, remark) => matching(rows).length > 0
    && card(title, remark, table(matching(rows), {'Name': each => each.name, ...columns}));
  return loaded(useLive('methods'), data => [
    card('Guarded methods', filterBox('Filter by name', filter, setFilter), methods(matching(data.methods))),
    optional('Circuit breakers', data.breakers.map(each => ({...each.view, ...each, id: each.view.name})), {
      'State': each => badge(TONES[each.state] ?? 'warning', words(each.state)),
      'Now': breakerDetail,
      ...counts({Opened: 'opened', Rejected: 'rejected'}),
      '>Command': each => command(each.command),
    }, data.omittedBreakers > 0 && muted(`${number(data.omittedBreakers)} more are not shown`)),
    optional('Bulkheads', data.bulkheads,
      counts({Limit: 'limit', Running: 'running', Waiting: 'waiting', Accepted: 'accepted', Rejected: 'rejected'})),
    optional('Rate limits', data.rateLimits, counts({Accepted: 'accepted', Rejected: 'rejected'})),
    optional('Transactions', data.atomics,
      counts({'Committed': 'committed', 'Rolled back': 'rolledBack', 'In doubt': 'inDoubt', 'Deadlocks': 'deadlocks'})),
  ]);
}

function methods(rows) {
  // Ranks rather than rates, so that rows do not swap places every second.
  const rank = ({rates}) => rates.failures ? 0 : rates.fallbacks + rates.retries + rates.rejections ? 1 : 2;
  return table(rows.sort((one, other) => rank(one) - rank(other)), {
    'Method': each => a({href: href('methods', {id: each.id}), title: each.id}, each.name),
    'Policies': each => div({class: 'tools'}, each.policies.map(name => badge('', name)),
      each.disabled.map(({name}) => badge('warning', `${name} off`))),
    ...counts({
      'Calls/s': 'calls', 'Failures/s': 'failures', 'Fallbacks/s': 'fallbacks', 'Retries/s': 'retries',
      'Rejections/s': 'rejections',
    }, each => each.rates),
  }, 'No guarded method found. A method appears with its first call.');
}

function breakerDetail({state, halfOpenInMillis, failedCalls, calls, failureRatio}) {
  if (state === 'OPEN') {
    return halfOpenInMillis ? `half-open in ${duration(halfOpenInMillis / 1000)}` : 'the next call is a trial';
  }
  return state === 'CLOSED' && `${failedCalls} of ${calls} failed; opens at ${percent(failureRatio)}`;
}

function Method({id}) {
  return loaded(useLive('method', {id}), method => [
    p({class: 'trail'}, a({href: href('methods')}, 'All methods'), ' / ', b(id)),
    h(Charts, {method: id}),
    div({class: 'columns wide'}, method.view.policies.map(policy),
      method.view.disabled.map(each => settings(each, badge('warning', 'off')))),
    reliability(method.reliability),
    h(Events, {method: method.site}),
  ]);
}

const policy = (view, index, all) =>
  settings(view, all.length > 1 && muted(index ? `inside @${all[index - 1].name}` : 'outermost'));
