// Rates over time, of one method or of all.
import {useLive} from './api.js';
import {h, tags, useEffect, useRef, useState} from './dom.js';
import {number, time} from './format.js';
import {card, loaded, muted} from './widgets.js';

const {b, div, span} = tags;
const HEIGHT = 140;

// Legible in both themes.
const COLORS = {calls: '#4f7cf0', failures: '#e5484d', fallbacks: '#12a594', retries: '#d98a0b', rejections: '#a362e0'};
const AXIS = {stroke: '#7d8798', font: '11px Inter, system-ui, sans-serif', ticks: {show: false}};

export function Charts({method}) {
  return loaded(useLive('rates', {method}), rates => div({class: 'columns'},
    h(Chart, {title: 'Calls', names: ['calls', 'failures', 'fallbacks'], rates}),
    h(Chart, {title: 'Retries', names: ['retries'], rates}),
    h(Chart, {title: 'Rejections', names: ['rejections'], rates})));
}

function options(names, onCursor) {
  const compact = new Intl.NumberFormat('en', {notation: 'compact'});
  return {
    width: 0,
    height: HEIGHT,
    legend: {show: false},
    cursor: {y: false, drag: {x: false}},
    scales: {
      x: {range: ({data: [times]}) => times.length ? [Math.min(times[0], times.at(-1) - 30), times.at(-1)] : [0, 1]},
      y: {range: (_, min, max) => [0, Math.max(1, max * 1.1)]},
    },
    axes: [
      {...AXIS, size: 26, space: 80, grid: {show: false}, values: (_, ticks) => ticks.map(each => time(each * 1000))},
      {...AXIS, size: 42, space: 24, grid: {stroke: '#7d879829', width: 1}, values: (_, at) => at.map(compact.format)},
    ],
    series: [{}, ...names.map(name =>
      ({stroke: COLORS[name], fill: `${COLORS[name]}1f`, width: 1.75, points: {show: false}}))],
    hooks: {setCursor: [plot => onCursor(plot.cursor.idx)]},
  };
}

function Chart({title, names, rates}) {
  const element = useRef();
  const plot = useRef();
  const [cursor, setCursor] = useState(null);
  const data = [rates.time, ...names.map(name => rates[name])];
  useEffect(() => {
    plot.current = new uPlot(options(names, setCursor), data, element.current);
    const sizes = new ResizeObserver(([box]) => plot.current.setSize({width: box.contentRect.width, height: HEIGHT}));
    sizes.observe(element.current);
    return () => {
      sizes.disconnect();
      plot.current.destroy();
    };
  }, []);
  useEffect(() => plot.current.setData(data), [rates]);
  return card(title, muted('per second', cursor != null && ` at ${time(rates.time[cursor] * 1000)}`),
    div({class: 'legend'}, names.map(name =>
      span({style: {'--series': COLORS[name]}}, b(number(rates[name].at(cursor ?? -1))), ` ${name}`))),
    div({class: 'chart', ref: element, role: 'img', 'aria-label': `Chart of ${names.join(', ')} per second`}));
}
