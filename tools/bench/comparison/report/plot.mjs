// Draws the rows that all four systems take part in.
import { COLORS, svg, text } from '../../svg.mjs';
import { METRICS, OURS, commonRowsOf, figure, outageRangeOf, outageText, rowsOf, systemsOf } from './results.mjs';

const BOLD = 'font-weight="bold"';
const MUTED = 'fill="#555"';
const OTHERS = '#a9b1b8';
const MARGIN = 15;
const TOP = 65;
const COLUMNS = 3;
const PANEL = { width: 310, height: 135, labels: 105, bars: 115, line: 20 };
/** The bars are shorter where each label also states a range. */
const BARS_WITH_RANGES = 85;

function panelsOf(results) {
  const common = commonRowsOf(results);
  const failovers = rowsOf(results).filter(({ isFailover }) => isFailover);
  return [
    ...common.map((row) => ({ ...row, metric: METRICS.rate, unit: 'messages per second' })),
    { ...common[0], title: 'p99 latency of a send', metric: METRICS.p99, unit: 'ms' },
    ...failovers.map((row) => ({ ...row, metric: METRICS.outage, unit: 'seconds of outage' })),
  ];
}

/** A horizontal line with a tick at each end. */
const rangeLine = (fromX, toX, y) => `<path d="M${fromX} ${y - 4}v8m0 -4H${toX}m0 -4v8" fill="none" stroke="#000"/>`;

/** A bar for each system, on a linear scale from zero. A line shows the range of several trials. */
function panel({ title, sides, metric, unit }, systems, left, top) {
  const largest = Math.max(...systems.map(({ id }) => outageRangeOf(sides[id])?.max ?? metric.of(sides[id]) ?? 0));
  const fullWidth = systems.some(({ id }) => outageRangeOf(sides[id])) ? BARS_WITH_RANGES : PANEL.bars;
  const widthOf = (value) => (value ? Math.ceil((fullWidth * value) / largest) : 0);
  const bars = systems.flatMap(({ id, name }, line) => {
    const value = metric.of(sides[id]);
    const range = outageRangeOf(sides[id]);
    const x = left + PANEL.labels;
    const y = top + 38 + line * PANEL.line;
    const [color, weight] = id === OURS ? [COLORS[0], BOLD] : [OTHERS, ''];
    return [
      text(left, y, name, weight),
      `<rect x="${x}" y="${y - 12}" width="${widthOf(value)}" height="15" fill="${color}"/>`,
      ...(range ? [rangeLine(x + widthOf(range.min), x + widthOf(range.max), y - 4.5)] : []),
      text(x + widthOf(range?.max ?? value) + 5, y, range ? outageText(sides[id]) : figure(value), weight),
    ];
  });
  return [
    text(left, top, title, `font-size="14" ${BOLD}`),
    text(left, top + 16, `${unit}; ${metric.isCost ? 'less' : 'more'} is better`, MUTED),
    ...bars,
  ];
}

export function plot(results) {
  const panels = panelsOf(results);
  const heading = `Three replicas and their clients on ${results.environment.cores} cores; messages of 1 KB unless stated`;
  return svg(COLUMNS * PANEL.width, TOP + Math.ceil(panels.length / COLUMNS) * PANEL.height - MARGIN, [
    text(MARGIN, 28, heading, 'font-size="16"'),
    ...panels.flatMap((one, index) => {
      const column = index % COLUMNS;
      const line = Math.floor(index / COLUMNS);
      return panel(one, systemsOf(results), MARGIN + column * PANEL.width, TOP + line * PANEL.height);
    }),
  ]);
}

/** The pauses of sends alone, for the READMEs. */
export function failoverPlot(results) {
  const failovers = rowsOf(results).filter(({ isFailover }) => isFailover);
  const panels = failovers.map((row) => ({
    ...row,
    metric: METRICS.outage,
    unit: 'seconds without a successful send',
  }));
  return svg(
    Math.max(1, panels.length) * (PANEL.width + 2 * MARGIN),
    PANEL.height,
    panels.flatMap((one, column) => panel(one, systemsOf(results), MARGIN + column * (PANEL.width + 2 * MARGIN), 25)),
  );
}
