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

export function age(ms) {
  const [length, unit] = [[86400e3, 'd'], [3600e3, 'h'], [60e3, 'min']].find(([min]) => ms >= 2 * min) ?? [1e3, 's'];
  return `${Math.floor(ms / length)} ${unit}`;
}

export const ttl = lease => lease.ttl < 0 ? 'ended' : `${age(lease.ttl * 1000)} of ${age(lease.granted * 1000)}`;
