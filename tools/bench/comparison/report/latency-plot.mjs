// Draws the p99 latency of sends against the offered rate.
import { number } from '../../documents.mjs';
import { COLORS, legend, svg, text } from '../../svg.mjs';
import { OURS, isSustained, sweepsOf } from './results.mjs';

const WIDTH = 760;
const HEIGHT = 420;
const AREA = { left: 65, right: 735, top: 75, bottom: 370 };
const RATE_TICK = 10_000;
const MUTED = 'fill="#555"';
const MIDDLE = 'text-anchor="middle"';
const END = 'text-anchor="end"';

const colorOf = ({ id }) => (id === OURS ? COLORS[0] : COLORS[2]);
const range = (from, to) => Array.from({ length: to - from + 1 }, (_, index) => from + index);
const line = ([x1, y1], [x2, y2], attributes) => `<line x1="${x1}" y1="${y1}" x2="${x2}" y2="${y2}" ${attributes}/>`;

/** Rates are linear from zero, and latencies logarithmic between whole powers of ten. */
function axesOf(steps) {
  const { left, right, top, bottom } = AREA;
  const ticks = Math.ceil(Math.max(...steps.map(({ offered }) => offered)) / RATE_TICK);
  const powers = steps.map(({ latencyMs }) => Math.log10(latencyMs.p99));
  const low = Math.floor(Math.min(...powers));
  const high = Math.floor(Math.max(...powers)) + 1;
  const x = (rate) => Math.round(left + ((right - left) * rate) / (ticks * RATE_TICK));
  const y = (ms) => Math.round(bottom - ((bottom - top) * (Math.log10(ms) - low)) / (high - low));
  const elements = [
    ...range(low, high)
      .map((power) => 10 ** power)
      .flatMap((ms) => [
        line([left, y(ms)], [right, y(ms)], 'stroke="#ddd"'),
        text(left - 8, y(ms) + 4, number(ms), END),
      ]),
    ...range(0, ticks).map((tick) => text(x(tick * RATE_TICK), bottom + 18, number(tick * RATE_TICK), MIDDLE)),
    text((left + right) / 2, bottom + 38, 'offered messages per second', `${MIDDLE} ${MUTED}`),
  ];
  return { x, y, elements };
}

function curve(side, { x, y }) {
  const color = colorOf(side);
  const points = side.steps.map(({ offered, latencyMs }) => [x(offered), y(latencyMs.p99)]);
  const dashes = (step) => (isSustained(step) ? '' : ' stroke-dasharray="3 4"');
  return [
    ...side.steps
      .slice(1)
      .map((step, at) => line(points[at], points[at + 1], `stroke="${color}" stroke-width="2"${dashes(step)}`)),
    ...points.map(([cx, cy], at) => {
      const fill = isSustained(side.steps[at]) ? color : '#fff';
      return `<circle cx="${cx}" cy="${cy}" r="4" stroke="${color}" stroke-width="2" fill="${fill}"/>`;
    }),
  ];
}

export function latencyPlot(results) {
  const sides = sweepsOf(results);
  const measured = sides.filter(({ steps }) => steps);
  const heading = text(15, 28, 'p99 latency in ms of 1 KB sends to three replicas; less is better', 'font-size="16"');
  if (measured.length === 0) return svg(WIDTH, 65, [heading, text(15, 50, 'Not measured.', MUTED)]);
  const axes = axesOf(measured.flatMap(({ steps }) => steps));
  return svg(WIDTH, HEIGHT, [
    heading,
    legend(
      15,
      52,
      sides.map((side) => [side.steps ? side.name : `${side.name} (failed)`, colorOf(side)]),
    ),
    text(AREA.right, 52, 'A hollow point is a rate that was not sustained.', `${END} ${MUTED}`),
    ...axes.elements,
    ...measured.flatMap((side) => curve(side, axes)),
  ]);
}
