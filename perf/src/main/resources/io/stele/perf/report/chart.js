// Draws the charts of a report with uPlot. Chart.java writes one call of plot() for each.

const color = name => () => getComputedStyle(document.body).getPropertyValue(name);
const digits = number => Number(number.toPrecision(3)).toLocaleString('en-US');
const time = ns => {
  const power = Math.min(3, Math.floor(Math.log10(Math.max(1, ns)) / 3));
  return `${digits(ns / 1000 ** power)} ${['ns', 'µs', 'ms', 's'][power]}`;
};
const SCALES = {
  LATENCY: {distr: 3, format: time},
  RATE: {distr: 3, format: digits},
  LINEAR: {distr: 1, format: digits},
  NINES: {distr: 1, format: nines => `${Number((100 - 100 / 10 ** nines).toFixed(4))} %`},
};

window.plot = ({label, x, y, lines}) => {
  const container = document.currentScript.previousElementSibling;
  const text = scale => value => value == null ? '' : SCALES[scale].format(value);
  const axis = scale =>
    ({stroke: color('--dim'), grid: {stroke: color('--rule')}, values: (_, ticks) => ticks.map(text(scale))});
  new uPlot({
    width: container.clientWidth,
    height: 320,
    scales: {x: {time: false, distr: SCALES[x].distr}, y: {distr: SCALES[y].distr}},
    axes: [{...axis(x), label}, {...axis(y), size: 76}],
    series: [{label, value: (_, value) => text(x)(value)}, ...lines.map(line => ({
      label: line.name,
      stroke: color(`--c${line.color % 4}`),
      dash: line.dashed ? [5, 4] : [],
      width: 2,
      spanGaps: true,
      value: (_, value) => text(y)(value),
    }))],
  }, uPlot.join(lines.map(line => [line.xs, line.ys])), container);
};
