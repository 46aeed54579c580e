// Backup schedules, repositories and log shipping.
import {useLive} from './api.js';
import {tags} from './dom.js';
import {bytes, dateTime, duration, number, shell} from './format.js';
import {alert, badge, card, command, loaded, muted, note, table} from './widgets.js';

const {b, code, div} = tags;

export function Backups({status}) {
  return loaded(useLive('backups'), data => [
    data.schedules.length > 0 && schedules(data.schedules, status.outage),
    Object.keys(data.lagNanos).length > 0 && card('Log shipping', null, table(Object.keys(data.lagNanos), {
      'Store': store => store,
      '>Lag of the standby site': store => duration(data.lagNanos[store] / 1e9),
      '>Records behind': store => number(data.behind[store]),
    })),
    data.repositories.length
      ? data.repositories.map(each => repository(each, data.oldSeconds, status.keyOptions))
      : card('Repository', null, note('To list a repository, start the console with ', code('--backups TARGET'), '.')),
  ]);
}

const schedules = (rows, isOffline) => card('Backups by this process', null, table(rows, {
  'Store': each => each.store,
  'Repository': each => each.target,
  'Last success': each => each.written ? `${duration(each.ageSeconds)} ago` : 'none since it started',
  '>Written': each => number(each.written),
  '>Failed': each => number(each.failed),
  'State': each => each.failure
    ? [badge('error', 'failing'), ' ', each.failure]
    : isOffline ? badge('warning', 'offline') : each.written > 0 && badge('good', 'working'),
}));

function repository({target, failure, backups, count, ageSeconds, unreadable}, oldSeconds, keyOptions) {
  const reknit = (action, ...options) => command(shell('reknit', action, target, ...options, ...keyOptions));
  const age = ([source, seconds]) => div({class: 'figure'},
    muted(`Last good backup of ${source}`),
    b(seconds == null ? 'none' : `${duration(seconds)} ago`, ' ', seconds > oldSeconds && badge('warning', 'old')));
  return card(`Repository ${target}`, reknit('verify'),
    loaded({data: !failure && backups, error: failure}, () => [
      div({class: 'tools'}, Object.entries(ageSeconds).map(age)),
      Object.entries(unreadable).map(([backup, reason]) => alert(`Backup ${backup} is unreadable: ${reason}`)),
      table(backups, {
        'Backup': each => `${each.number} ${each.name}`,
        'Ended': each => dateTime(each.ended),
        'Source': each => each.source,
        'State': each => unreadable[each.number] ? badge('error', 'unreadable')
          : each.missed.length ? badge('warning', 'incomplete') : badge('good', 'complete'),
        '>Size': each => bytes(each.bytes),
        '>Command': each => reknit('restore', '--backup', each.number, '--to', 'restored'),
      }, 'It has no backups.'),
      count > backups.length && note('Older backups: ', reknit('backups')),
    ]));
}
