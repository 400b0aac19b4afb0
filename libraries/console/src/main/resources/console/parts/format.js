// Formats for people. They do without Intl, whose first use would delay the first view.

/** Two decimals, or two digits of a smaller number. */
export function number(value) {
  const [whole, fraction] = String(Number(Math.abs(value) < 1 ? value.toPrecision(2) : value.toFixed(2))).split('.');
  return whole.replace(/\B(?=(\d{3})+$)/g, ',') + (fraction ? '.' + fraction : '');
}

export const sum = (values, of = value => value) => values.reduce((total, value) => total + of(value), 0);
export const percent = share => `${Math.round(share * 100)} %`;
export const counted = (count, one, many = one + 's') => `${number(count)} ${count === 1 ? one : many}`;

function scaled(value, step, units) {
  const power = Math.min(units.length - 1, Math.max(0, Math.floor(Math.log(value) / Math.log(step))));
  return `${number(Number((value / step ** power).toPrecision(3)))} ${units[power]}`;
}

export const compact = value => scaled(value, 1000, ['', 'K', 'M', 'G']).replace(' ', '');
export const bytes = value => scaled(value, 1024, ['B', 'KB', 'MB', 'GB', 'TB', 'PB']);
export const duration = nanos => scaled(nanos, 1000, ['ns', 'µs', 'ms', 's']);

/** An estimate, in whole seconds or minutes, or in hours. */
export function timeSpan(millis) {
  const seconds = Math.max(1, Math.round(millis / 1000));
  if (seconds < 90) return counted(seconds, 'second');
  return seconds < 90 * 60 ? counted(Math.round(seconds / 60), 'minute') : counted(Math.round(seconds / 360) / 10, 'hour');
}

/** The local time as 2026-01-31 23:59:59. */
export function dateTime(time) {
  const date = new Date(time);
  return isNaN(date) ? String(time) : new Date(date - date.getTimezoneOffset() * 60_000).toISOString().replace('T', ' ').slice(0, -5);
}
