// Values as text. Times are in the browser's zone.
const UNKNOWN = '–';

export const number = value =>
  value == null || value < 0 ? UNKNOWN : value.toLocaleString('en', {maximumFractionDigits: value < 100 ? 1 : 0});

export const percent = share => share == null ? UNKNOWN : `${Math.floor(share * 1e4 + 1e-9) / 100}%`;

export const words = constant => constant.toLowerCase().replaceAll('_', ' ');

export const dateTime = instant => instant ? new Date(instant).toLocaleString('sv') : UNKNOWN;

export const time = instant => new Date(instant).toLocaleTimeString('sv');

/** Adds the browser's offset to a local date or time, since the server may be in another zone. */
export function withOffset(text) {
  const [, date, clock = '23:59'] = text?.match(/^(\d{4}-\d\d-\d\d)(?:[ T]([\d:.]+))?$/) ?? [];
  const minutes = -new Date(`${date}T${clock}`).getTimezoneOffset();
  if (!date || Number.isNaN(minutes)) return text;
  return `${date}T${clock}${minutes < 0 ? '-' : '+'}${new Date(Math.abs(minutes) * 6e4).toISOString().slice(11, 16)}`;
}

function scaled(value, units) {
  const [size, unit] = units.find(([size]) => value >= size) ?? units.at(-1);
  return `${number(Math.max(0, value) / size)} ${unit}`;
}

export function duration(seconds) {
  if (!Number.isFinite(seconds)) return UNKNOWN;
  return seconds ? scaled(seconds, [[86400, 'd'], [3600, 'h'], [60, 'min'], [1, 's'], [0.001, 'ms']]) : '0 s';
}

export const bytes = count => scaled(count, [[2 ** 30, 'GiB'], [2 ** 20, 'MiB'], [2 ** 10, 'KiB'], [1, 'B']]);

/**
 * Joins a command line for a POSIX shell. Control characters become escapes, since a terminal would obey them.
 * A leading @ is doubled, since it would name a file of arguments.
 */
export function shell(...parts) {
  const escape = letter => `'$'\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}''`;
  const quote = text => `'${text.replaceAll("'", "'\\''").replace(/\p{Cc}/gu, escape)}'`;
  return parts.filter(each => each != null).map(each => String(each).replace(/^@(?=.)/s, '@@'))
    .map(each => /^[\w./:@%+=,-]+$/.test(each) ? each : quote(each)).join(' ');
}
