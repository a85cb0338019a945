// Formats the results, `{ [side]: rows }`, as Markdown tables and an SVG plot.

const number = (value) => value.toLocaleString('en', { maximumSignificantDigits: 3 });
const seconds = (ms) => number(ms / 1000);

const COLUMNS = {
  'lite topics': (row) => row.count.toLocaleString('en'),
  'sends/s': (row) => number(row.perSecond),
  'CPU per send, µs': (row) => number(row.cpuUs),
  'memory, MB': (row) => number(row.memoryMb),
  'failover, s': (row) => seconds(row.failoverMs),
  'stop, s': (row) => seconds(row.stopMs),
  'start (CPU), s': (row) => `${seconds(row.startMs)} (${seconds(row.startCpuMs)})`,
  'start after a kill (CPU), s': (row) => `${seconds(row.crashStartMs)} (${seconds(row.crashStartCpuMs)})`,
  load: (row) => row.load.toFixed(1),
};

export function tables(results) {
  const line = (cells) => `| ${cells.join(' | ')} |`;
  const head = [line(Object.keys(COLUMNS)), line(Object.keys(COLUMNS).map(() => '--:'))];
  const body = (rows) => rows.map((row) => line(Object.values(COLUMNS).map((cell) => cell(row))));
  return Object.entries(results)
    .map(([side, rows]) => [`**${side}**`, '', ...head, ...body(rows)].join('\n'))
    .join('\n\n');
}

const PANELS = {
  'sends per second': (row) => row.perSecond,
  'CPU per send, µs': (row) => row.cpuUs,
  'memory, MB': (row) => row.memoryMb,
  'failover, s': (row) => row.failoverMs / 1000,
  'start, s': (row) => row.startMs / 1000,
  'stop, s': (row) => row.stopMs / 1000,
};
const COLORS = ['#0072b2', '#d55e00'];
const WIDTH = 300;
const HEIGHT = 200;
const LEGEND = 30;
const AREA = { left: 55, right: 275, top: 30, bottom: 170 };

/** The smallest of 1, 2, 4, 6, 8 or 10 times a power of ten that is at least `value`. */
function roundUp(value) {
  const power = 10 ** Math.floor(Math.log10(value));
  return power * [1, 2, 4, 6, 8, 10].find((factor) => factor * power >= value);
}

function panel(title, valueOf, series) {
  const rows = series.flat();
  const counts = [...new Set(rows.map(({ count }) => count))];
  const [low, high] = [Math.min(...counts), Math.max(...counts)].map(Math.log10);
  const top = roundUp(Math.max(...rows.map(valueOf)));
  const x = (count) =>
    Math.round(AREA.left + ((Math.log10(count) - low) / (high - low || 1)) * (AREA.right - AREA.left));
  const y = (value) => Math.round(AREA.bottom - (value / top) * (AREA.bottom - AREA.top));
  const short = (count) => count.toLocaleString('en', { notation: 'compact' });
  return [
    `<text x="${AREA.left}" y="18" font-weight="bold">${title}</text>`,
    ...[0, top / 2, top].flatMap((value) => [
      `<path d="M${AREA.left} ${y(value)}H${AREA.right}" stroke="#ddd"/>`,
      `<text x="${AREA.left - 8}" y="${y(value) + 4}" text-anchor="end">${number(value)}</text>`,
    ]),
    ...counts.map(
      (count) => `<text x="${x(count)}" y="${AREA.bottom + 18}" text-anchor="middle">${short(count)}</text>`,
    ),
    ...series.flatMap((line, index) => {
      const points = line.map((row) => [x(row.count), y(valueOf(row))]);
      return [
        `<polyline points="${points.join(' ')}" fill="none" stroke="${COLORS[index]}" stroke-width="2"/>`,
        ...points.map(([cx, cy]) => `<circle cx="${cx}" cy="${cy}" r="3" fill="${COLORS[index]}"/>`),
      ];
    }),
  ];
}

/** One panel per measurement, over the number of lite topics on a logarithmic axis. */
export function plot(results) {
  const width = 3 * WIDTH;
  const height = 2 * HEIGHT + LEGEND;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" font-family="sans-serif" font-size="12">`,
    `<rect width="${width}" height="${height}" fill="#fff"/>`,
    ...Object.keys(results).map(
      (side, index) => `<text x="${AREA.left + index * WIDTH}" y="20" fill="${COLORS[index]}">● ${side}</text>`,
    ),
    `<text x="${AREA.left + 2 * WIDTH}" y="20">horizontal axis: lite topics</text>`,
    ...Object.entries(PANELS).flatMap(([title, valueOf], index) => [
      `<g transform="translate(${(index % 3) * WIDTH} ${LEGEND + Math.floor(index / 3) * HEIGHT})">`,
      ...panel(title, valueOf, Object.values(results)),
      '</g>',
    ]),
    '</svg>\n',
  ].join('\n');
}
