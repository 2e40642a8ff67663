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

window.plot = ({label, x, y, lines, limits}) => {
  const container = document.currentScript.previousElementSibling;
  const text = scale => value => value == null ? '' : SCALES[scale].format(value);
  const axis = scale =>
    ({stroke: color('--dim'), grid: {stroke: color('--rule'), width: 1}, values: (_, ticks) => ticks.map(text(scale))});
  // A linear axis starts at zero, so that a steady figure looks steady.
  const scale = (name, also) => ({time: false, distr: SCALES[name].distr, range: (_, min, max) => SCALES[name].distr === 1
    ? [0, Math.max(max, ...also) * 1.05 || 1] : uPlot.rangeLog(Math.min(min, ...also), Math.max(max, ...also), 10, true)});
  const drawLimits = ({ctx, bbox, valToPos}) => limits.forEach((limit, i) => {
    const top = valToPos(limit.y, 'y', true);
    // Curves of percentiles rise steeply at the left, and those against load at the right.
    const isRight = (i % 2 === 0) === (x === 'NINES');
    ctx.save();
    Object.assign(ctx, {fillStyle: color('--bad')(), textAlign: isRight ? 'right' : 'left', textBaseline: 'bottom'});
    for (let left = 0; left < bbox.width; left += 5) {
      ctx.fillRect(bbox.left + left, top, 2, uPlot.pxRatio);
    }
    ctx.fillText(limit.name, bbox.left + (isRight ? bbox.width - 4 : 4), top - 2);
    ctx.restore();
  });
  const chart = new uPlot({
    width: container.clientWidth,
    height: 280,
    scales: {x: scale(x, []), y: scale(y, limits.map(limit => limit.y))},
    hooks: {draw: [drawLimits]},
    axes: [{...axis(x), label, ...x === 'NINES' && {incrs: [1, 2]}}, {...axis(y), size: 76}],
    legend: {markers: {dash: (_, series) => lines[series - 1].dashed ? 'dashed' : 'solid'}},
    series: [{label: ' ', value: (_, value) => text(x)(value)}, ...lines.map(line => ({
      label: line.name,
      stroke: color(`--c${line.color % 8}`),
      dash: line.dashed ? [5, 4] : [],
      width: 2,
      ...line.dots && {paths: () => null, points: {show: true, size: 7, fill: color(`--c${line.color % 8}`)}},
      spanGaps: true,
      value: (_, value) => text(y)(value),
    }))],
  }, uPlot.join(lines.map(line => [line.xs, line.ys])), container);
  new window.ResizeObserver(() => chart.setSize({width: container.clientWidth, height: chart.height})).observe(container);
};
