// The members behind each @Redundant field.
import {useLive} from './api.js';
import {tags} from './dom.js';
import {duration, number, words} from './format.js';
import {badge, card, loaded, note, reliability, settings, table} from './widgets.js';

const {details, summary} = tags;
const TONES = {IN_USE: 'good', EJECTED: 'error', DOWN: 'error'};

export function Pools() {
  return loaded(useLive('pools'), data => data.pools.length
    ? [data.pools.map(pool), reliability(data.reliability)]
    : card('Pools', null, note('The application has no @Redundant field in use.')));
}

const pool = ({field, strategy, members, settings: attributes}) => card(field, badge('', words(strategy)), table(members, {
  'Member': each => each.name,
  'State': each => badge(TONES[each.state] ?? 'warning', words(each.state)),
  '>Consecutive failures': each => number(each.failures),
  '>Ejections': each => number(each.ejections),
  '>Next trial in': each => duration(each.leftMillis / 1000 || NaN),
}, 'The application cannot name the members now.'),
attributes.values.length > 0 && details({class: 'traces'}, summary('Attributes'), settings(attributes)));
