// The throughput and latency plots. Their history lives in this tab only.

import {clock, count, duration} from './format.js';

export const STAGE_COLORS = {
  queue: '#8793a5', fsync: '#e08a00', replication: '#2f7bea', disk: '#d1495b', apply: '#16a37a', send: '#b85cd6',
};
const REQUEST_COLORS = {reads: '#16a37a', writes: '#2f7bea', errors: '#e03e3e'};
const WINDOW_MIN_SECONDS = 20;
const WINDOW_MAX_SECONDS = 300;
const HEIGHT = 200;

// Stages range from microseconds to seconds, so latency is plotted in whole decades.
const LOG_SCALE = {
  distr: 3,
  range: (_, min, max) => [10 ** Math.floor(Math.log10(min ?? 1e4)), 10 ** Math.floor(Math.log10(max ?? 1e6) + 1)],
};
const LOG_AXIS = {
  splits: (_, axis, min, max) => Array.from({length: Math.round(Math.log10(max / min)) + 1}, (_, i) => min * 10 ** i),
  filter: (_, ticks) => ticks,
};

const themeColor = name => () => getComputedStyle(document.body).getPropertyValue(name);

function plot(container, colors, format, yScale, yAxis = {}) {
  const axis = {stroke: themeColor('--muted'), grid: {stroke: themeColor('--line'), width: 1}, ticks: {show: false}};
  // Without a cursor on the plot, the legend shows the newest value.
  const value = (chart, hovered, series, index) => format(index == null ? chart.data?.[series]?.at(-1) : hovered);
  const chart = new uPlot({
    width: container.clientWidth,
    height: HEIGHT,
    cursor: {y: false, drag: {x: false}},
    scales: {x: {range: (_, min, max) => [Math.min(min, max - WINDOW_MIN_SECONDS), max]}, y: yScale},
    axes: [
      {...axis, size: 28, gap: 10, space: 90, values: (_, ticks) => ticks.map(seconds => clock(seconds * 1000))},
      {...axis, ...yAxis, size: 60, values: (_, ticks) => ticks.map(tick => tick == null ? '' : format(tick))},
    ],
    series: [{}, ...Object.entries(colors).map(([label, stroke]) =>
      ({label, stroke, value, width: 2, points: {show: true, size: 3, fill: stroke}}))],
  }, [[], ...Object.keys(colors).map(() => [])], container);
  new ResizeObserver(() => chart.setSize({width: container.clientWidth, height: HEIGHT})).observe(container);
  return chart;
}

export class Charts {
  #samples = [];
  #previous = null;
  #throughput;
  #latency;
  #quantile;

  constructor(throughput, latency, quantile) {
    this.#throughput = plot(throughput, REQUEST_COLORS, count, {range: (_, min, max) => [0, Math.max(5, max * 1.1)]});
    this.#latency = plot(latency, STAGE_COLORS, duration, LOG_SCALE, LOG_AXIS);
    this.#quantile = quantile;
    quantile.addEventListener('change', () => this.#draw());
  }

  /** Adds one response of /ui/data, or a gap for null. */
  add(data) {
    const time = Date.now() / 1000;
    this.#samples = this.#samples.filter(sample => sample.time > time - WINDOW_MAX_SECONDS && sample.time < time);
    this.#samples.push({time, rates: this.#rates(data), stages: data?.stages ?? {}});
    this.#previous = data;
    this.#draw();
  }

  #rates(data) {
    const previous = this.#previous;
    // Totals cannot be compared across a restart, or across members behind a load balancer.
    if (!data || previous?.memberId !== data.memberId || data.uptimeMs <= previous.uptimeMs) return {};
    const seconds = (data.uptimeMs - previous.uptimeMs) / 1000;
    return Object.fromEntries(Object.keys(REQUEST_COLORS).map(kind =>
      [kind, Math.max(0, data.requests[kind] - previous.requests[kind]) / seconds]));
  }

  #draw() {
    const show = (chart, colors, pick) => chart.setData([
      this.#samples.map(sample => sample.time),
      ...Object.keys(colors).map(name => this.#samples.map(sample => pick(sample, name))),
    ]);
    show(this.#throughput, REQUEST_COLORS, ({rates}, kind) => rates[kind] ?? null);
    show(this.#latency, STAGE_COLORS, ({stages}, name) => stages[name]?.[this.#quantile.value] || null);
  }
}
