// Formats the results of a soak test as Markdown and as an SVG plot.
import { sum } from '../bench/capacity/usage.mjs';
import { number, table } from '../bench/documents.mjs';
import { COLORS, legend, roundUp, svg, text } from '../bench/svg.mjs';
import { RESOURCES, levelOf } from './levels.mjs';

const whole = (value) => value.toLocaleString('en');

export function markdown({ minutes, environment, node, load, failovers, features, nodes, deletedLogFiles, problems }) {
  const count = (kind) => failovers.filter((one) => one.kind === kind).length;
  const counted = (kind, one, many) => `${count(kind)} ${count(kind) === 1 ? one : many}`;
  const kills = counted('kill', 'kill', 'kills');
  const stops = counted('stop', 'graceful stop', 'graceful stops');
  const switches = counted('switch', 'planned switch', 'planned switches');
  const others = count('freeze') > 0 ? counted('freeze', 'freeze', 'freezes') : `${switches} of the master`;
  const total = (key) => whole(sum(Object.values(features).map((counts) => counts[key])));
  const levels = Object.entries(nodes).map(([name, usage]) => [
    name,
    usage.restarts,
    ...Object.entries(RESOURCES).map(([key, resource]) => {
      const { middle, last } = levelOf(usage[key], resource);
      return `${number(middle)} → ${number(last)}`;
    }),
  ]);
  const deliveries = Object.entries(features).map(([name, { acknowledged, lost, duplicates, failed }]) => [
    name,
    ...[acknowledged, lost, duplicates, failed].map(whole),
  ]);
  return [
    `**${problems.length === 0 ? 'Passed' : `Failed (${problems.join('; ')})`}:** ${total('lost')} of ${total('acknowledged')} ` +
      `acknowledged messages were lost in ${minutes} minutes, with ${kills}, ${stops} and ${others}.\n` +
      `Retention deleted at least ${deletedLogFiles} commit log ` +
      `files on each broker. Commit ${environment.commit}, Node.js ${node}, ${environment.cores} cores, mean load average ${number(load)}.`,
    '![The resources that each server uses during the soak test](../images/soak.svg)',
    'The 90th percentile in the middle third of the run → in the last third:',
    table(['server', 'restarts', ...Object.values(RESOURCES).map(({ title }) => title)], levels),
    table(['feature', 'acknowledged', 'lost', 'duplicates', 'failed sends'], deliveries),
  ].join('\n\n');
}

const WIDTH = 900;
const LEFT = 55;
const RIGHT = 880;
const HEADER = 50;
const PANEL = 210;
const PLOT = 150;

export function plot({ minutes, seconds, failovers, nodes }) {
  const x = (second) => Math.round(LEFT + (second / (60 * minutes)) * (RIGHT - LEFT));
  const panels = Object.entries(RESOURCES).flatMap(([key, { title }], index) => {
    const bottom = HEADER + index * PANEL + 30 + PLOT;
    const top = roundUp(Math.max(...Object.values(nodes).flatMap((usage) => usage[key])));
    const y = (value) => Math.round(bottom - (value / top) * PLOT);
    const line = (values) =>
      values
        .map((value, at) =>
          value === null ? '' : `${at && values[at - 1] !== null ? 'L' : 'M'}${x(seconds[at])} ${y(value)}`,
        )
        .join('');
    return [
      text(LEFT, bottom - PLOT - 10, title, 'font-weight="bold"'),
      ...[0, top / 2, top].flatMap((value) => [
        `<path d="M${LEFT} ${y(value)}H${RIGHT}" stroke="#ddd"/>`,
        text(LEFT - 8, y(value) + 4, number(value), 'text-anchor="end"'),
      ]),
      ...[0, 1, 2, 3, 4, 5, 6].map((step) =>
        text(x(step * 10 * minutes), bottom + 16, `${number((step * minutes) / 6)} min`, 'text-anchor="middle"'),
      ),
      ...failovers.flatMap(({ second, kind }) => [
        `<path d="M${x(second)} ${bottom}v-${PLOT}" stroke="#bbb" stroke-dasharray="2 3"/>`,
        ...(index === 0 ? [text(x(second), bottom - PLOT + 12, kind, 'text-anchor="middle" fill="#666"')] : []),
      ]),
      ...Object.values(nodes).map(
        (usage, at) =>
          `<path d="${line(usage[key])}" fill="none" stroke="${COLORS[at]}" stroke-width="${usage.restarts > 0 ? 1 : 2}"/>`,
      ),
    ];
  });
  const names = Object.keys(nodes).map((name, at) => [name, COLORS[at]]);
  const note = 'Thick lines: never restarted. Dotted lines: failovers.';
  return svg(WIDTH, HEADER + Object.keys(RESOURCES).length * PANEL, [
    legend(LEFT, 20, names),
    text(LEFT, 40, note, 'fill="#666"'),
    ...panels,
  ]);
}
