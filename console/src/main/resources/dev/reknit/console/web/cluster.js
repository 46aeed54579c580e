// The members of each Raft cluster, as the attached member sees them.
import {useLive} from './api.js';
import {number, shell, words} from './format.js';
import {alert, badge, card, command, loaded, note, table} from './widgets.js';

const TONES = {LEADER: 'accent', FOLLOWER: 'good', LISTENER: '', UNREACHABLE: 'error'};

export function Cluster({status}) {
  return loaded(useLive('cluster'), ({pid, clusters, failure}) => [
    failure && !status.outage && alert(failure),
    clusters && (Object.keys(clusters).length
      ? Object.entries(clusters).map(([store, members]) => cluster(pid, store, members))
      : card('Cluster', null, note('The application is not a member of a cluster.'))),
  ]);
}

const cluster = (pid, store, members) => card(`Cluster ${store}`, null, table(members, {
  'Member': each => each.name,
  'Address': each => each.address,
  'Role': each => badge(TONES[each.role] ?? 'warning', words(each.role)),
  '>Term': each => number(each.term),
  '>Applied': each => number(each.applied),
  '>Lag': each => number(each.lag),
  'Problem or command': each => each.problem
    || each.role === 'FOLLOWER' && command(shell('reknit', 'cluster', pid, 'lead', each.name, '--store', store)),
}, 'It has no members.'));
