// Draws results (see tables.mjs) as SVG.
import { number } from '../documents.mjs';
import { COLORS, legend, svg, text } from '../svg.mjs';
import { PERCENTILES } from './summary.mjs';
import { METRICS, advantage, groupsOf, withRole } from './tables.mjs';

const MIDDLE = 'text-anchor="middle"';
const BOLD = 'font-weight="bold"';
const [OURS, REFERENCE] = [[COLORS[0], COLORS[1], COLORS[3]], COLORS[2]];

/** For each row and metric, a bar from 1 to BatonMQ's advantage, on a logarithmic axis. */
export function ratioPlot(results, configurations) {
  const [ours, [reference]] = [withRole(results, 'ours'), withRole(results, 'reference')];
  const [labels, panel, top, bar, octave] = [250, 190, 85, 10, 22];
  const lineHeight = ours.length * bar + 7;
  const lines = groupsOf(results, configurations).flatMap(({ title, rows }) => [{ title, isHeading: true }, ...rows]);
  const bottom = top + lines.length * lineHeight;
  const panels = Object.values(METRICS).flatMap((metric, index) => {
    const zero = labels + index * panel + 2.5 * octave;
    const x = (ratio) => Math.round(zero + octave * Math.max(-2.3, Math.min(4, Math.log2(ratio))));
    const bars = ({ sides, isPaced }, line) =>
      ours.flatMap((name, at) => {
        if (!sides?.[name] || (isPaced && metric === METRICS.rate)) return [];
        const ratio = advantage(metric, sides[name], sides[reference]);
        const y = top + line * lineHeight + at * bar;
        return [
          `<path d="M${zero} ${y + bar / 2}H${x(ratio)}" stroke="${OURS[at]}" stroke-width="${bar - 1}"/>`,
          text(
            Math.max(zero, x(ratio)) + 3,
            y + bar - 1,
            ratio.toFixed(2),
            `font-size="10"${ratio < 1 ? ` fill="${REFERENCE}" ${BOLD}` : ''}`,
          ),
        ];
      });
    return [
      text(zero + octave / 2, top - 25, metric.title, `${MIDDLE} ${BOLD}`),
      ...[0.25, 0.5, 1, 2, 4, 8].flatMap((ratio) => [
        `<path d="M${x(ratio)} ${top}V${bottom}" stroke="${ratio === 1 ? '#333' : '#e4e4e4'}"/>`,
        text(x(ratio), top - 6, { 0.25: '¼', 0.5: '½' }[ratio] ?? ratio, MIDDLE),
      ]),
      ...lines.flatMap(bars),
    ];
  });
  return svg(labels + 4 * panel, bottom + 10, [
    text(10, 20, `How many times better BatonMQ is than ${reference}. Bars to the left of 1 are losses.`, BOLD),
    legend(
      10,
      40,
      ours.map((name, at) => [name, OURS[at]]),
    ),
    ...lines.map(({ title, isHeading }, line) =>
      text(isHeading ? 10 : 20, top + (line + 0.5) * lineHeight + 1, title, isHeading ? BOLD : ''),
    ),
    ...panels,
  ]);
}

/** Latency by percentile for the rows with a fixed rate, on a logarithmic axis. */
export function latencyPlot(results, configurations) {
  const series = [
    ...withRole(results, 'ours').map((name, at) => [name, OURS[at]]),
    ...withRole(results, 'reference').map((name) => [name, REFERENCE]),
  ];
  const rows = groupsOf(results, configurations).flatMap(({ title, rows }) =>
    rows.filter(({ isPaced, sides }) => isPaced && sides).map((row) => ({ ...row, configuration: title })),
  );
  const [panel, top, bottom] = [450, 75, 275];
  const panels = rows.flatMap(({ title, configuration, sides }, index) => {
    const [left, right] = [index * panel + 65, (index + 1) * panel - 25];
    const all = Object.values(sides).flatMap(({ latencyMs }) => Object.values(latencyMs).map(Math.log10));
    const [low, high] = [Math.floor(Math.min(...all)), Math.floor(Math.max(...all)) + 1];
    const x = (at) => Math.round(left + (at / (PERCENTILES.length - 1)) * (right - left));
    const y = (ms) => Math.round(bottom - ((Math.log10(ms) - low) / (high - low)) * (bottom - top));
    const ticks = Array.from({ length: 2 * (high - low) + 1 }, (_, at) => 10 ** (low + (at >> 1)) * (at % 2 ? 3 : 1));
    return [
      text(left, top - 30, title, BOLD),
      text(left, top - 14, configuration),
      ...ticks.flatMap((ms) => [
        `<path d="M${left} ${y(ms)}H${right}" stroke="#ddd"/>`,
        text(left - 6, y(ms) + 4, `${number(ms)} ms`, 'text-anchor="end"'),
      ]),
      ...PERCENTILES.map((percent, at) => text(x(at), bottom + 18, `p${percent}`, MIDDLE)),
      ...series
        .filter(([name]) => name in sides)
        .map(([name, color]) => {
          const points = PERCENTILES.map((percent, at) => `${x(at)},${y(sides[name].latencyMs[`p${percent}`])}`);
          return `<polyline points="${points.join(' ')}" fill="none" stroke="${color}" stroke-width="2"/>`;
        }),
    ];
  });
  return svg(2 * panel, bottom + 30, [legend(65, 20, series), ...panels]);
}
