// Numbers with units. A missing value is a dash.

const orDash = format => value => value == null ? '–' : format(value);

function scaled(value, step, units) {
  let unit = 0;
  while (value >= step ** (unit + 1) && unit < units.length - 1) unit++;
  return `${Number((value / step ** unit).toPrecision(3))} ${units[unit]}`;
}

export const count = orDash(value => value.toLocaleString('en-US', {maximumFractionDigits: value < 10 ? 1 : 0}));
export const bytes = orDash(value => scaled(value, 1024, ['B', 'KiB', 'MiB', 'GiB', 'TiB']));
export const duration = orDash(ns => scaled(ns, 1000, ['ns', 'µs', 'ms', 's']));
export const clock = ms => new Date(ms).toLocaleTimeString('en-GB');

/** In its two largest units, such as "2 h 57 min". */
export function age(ms) {
  const parts = [[86400e3, Infinity, 'd'], [3600e3, 24, 'h'], [60e3, 60, 'min'], [1e3, 60, 's']]
    .map(([length, limit, unit]) => [Math.floor(ms / length) % limit, unit]);
  const first = parts.findIndex(([amount]) => amount > 0);
  if (first < 0) return '0 s';
  return parts.slice(first, first + 2).filter(([amount]) => amount > 0).flat().join(' ');
}

export const ttl = lease => lease.ttl < 0 ? 'ended' : `${age(lease.ttl * 1000)} of ${age(lease.granted * 1000)}`;
