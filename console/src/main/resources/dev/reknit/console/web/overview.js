// Current problems, and the activity of an application or the health of a store.
import {href} from './api.js';
import {Charts} from './charts.js';
import {h, tags} from './dom.js';
import {Events} from './events.js';
import {dateTime, number} from './format.js';
import {badge, card, command, muted, note, table} from './widgets.js';

const {a, div, li, p, ul} = tags;

export function Overview({status}) {
  return [
    problems(status),
    status.runsReadAt && note(`The runs are as of ${dateTime(status.runsReadAt)}.`),
    status.unchecked.map(each => note(each)),
    status.pid ? [h(Charts), h(Events), stores(status.stores)] : verification(status),
  ];
}

function problems(status) {
  const {problemCount: count, problems: listed} = status;
  if (count) {
    return card(count === 1 ? '1 problem' : `${number(count)} problems`,
      count > listed.length && muted(`The first ${listed.length} are shown`),
      ul({class: 'problems'}, listed.map(each => li({key: each.parameters ? null : each.title},
        badge(each.level, each.level),
        div(a({href: href(each.page, each.parameters)}, each.title), p({class: 'muted'}, each.detail)),
        command(each.command)))));
  }
  return !status.outage && (status.isChecking ? note('Checking…') : p({class: 'healthy'}, 'Nothing is wrong.'));
}

const stores = all => all.length > 0 && card('Stores', null, table(all, {
  'Store': each => a({href: href('objects', {store: each.name})}, each.name),
  'Location': each => each.where,
  'State': each => each.ended ? badge('error', 'failed') : badge('good', 'open'),
  '>Durable position': each => number(each.safePosition),
  '>Checkpoints': each => number(each.checkpoints),
}));

const verification = status => card('Store', a({href: href('objects')}, 'Browse its objects'),
  note(status.verification ?? 'Every byte is being verified. You can browse meanwhile.'));
