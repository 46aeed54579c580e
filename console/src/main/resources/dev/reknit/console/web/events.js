// The live list of events.
import {useApi} from './api.js';
import {tags, useState} from './dom.js';
import {time} from './format.js';
import {badge, card, filterBox, loaded, muted, note} from './widgets.js';

const {b, button, code, div, li, ol} = tags;
const LINE = /^(\S+) (\S+) (\S+) - (.*?)(?: ((?:code|eventCode)=.*))?$/s;
const TONES = {ERROR: 'error', WARN: 'warning'};

export function Events({method}) {
  const [filter, setFilter] = useState('');
  const [paused, setPaused] = useState(false);
  const result = useApi('events', {method, filter}, !paused);
  const tools = div({class: 'tools'},
    filterBox('Filter by level, code or method', filter, setFilter),
    button({onClick: () => setPaused(!paused)}, paused ? 'Resume' : 'Pause'));
  return card('Events', tools, loaded(result, lines => lines.length
    ? ol({class: 'events', tabIndex: 0, 'aria-label': 'Events, newest first'}, lines.map(event))
    : note(filter ? 'No recent event matches.' : 'No events since the console attached.')));
}

function event(line) {
  const [, instant, level, topic, headline, fields] = line.match(LINE) ?? [];
  return instant
    ? li(muted(time(instant)), badge(TONES[level] ?? '', level), muted(topic), div(b(headline), ' ', code(fields)))
    : li(line);
}
