import { MODES, clients } from './applications';
import { incidents } from './incidents';
import type { Observation } from './run';

const seconds = (ms: number): string => `${(ms / 1000).toFixed(ms < 995 ? 2 : 1)} s`;

const KINDS = [
  { of: '', servers: 'batonmq', control: false, floating: false },
  { of: ', and its address moves', servers: 'batonmq', control: false, floating: true },
  { of: ', control run', servers: 'batonmq', control: true, floating: false },
  { of: ", RocketMQ's own servers", servers: 'java', control: false, floating: false },
  { of: ", and its address moves, RocketMQ's own servers", servers: 'java', control: false, floating: true },
] as const;

/**
 * Observations of any number of runs as a table in Markdown: failed sends in all, and the longest pause of a thread.
 */
export function tableOf(all: readonly Observation[]): string {
  const columns = Object.keys(clients)
    .flatMap((client) => MODES.map((mode) => ({ client, mode })))
    .filter(({ client, mode }) => all.some((seen) => seen.client === client && seen.mode === mode));
  const titles = columns.map(({ client, mode }) => `${clients[client]?.title}, ${mode}`);
  const lines = [
    row(['what happens to the master', 'times', ...titles]),
    row(columns.map(() => '---').concat('---', '---')),
  ];
  for (const { of, servers, control, floating } of KINDS) {
    for (const [name, { title }] of Object.entries(incidents)) {
      const cells = columns.map((column) =>
        all.filter(
          (seen) =>
            seen.incident === name &&
            seen.control === control &&
            seen.servers === servers &&
            // Missing in older result files.
            (seen.floating ?? false) === floating &&
            seen.client === column.client &&
            seen.mode === column.mode,
        ),
      );
      const times = Math.max(0, ...cells.map(({ length }) => length));
      if (times > 0) lines.push(row([`${title}${of}`, String(times), ...cells.map(cellOf)]));
    }
  }
  return `${lines.join('\n')}\n`;
}

function cellOf(seen: readonly Observation[]): string {
  if (seen.length === 0) return '';
  const failed = seen.reduce((sum, each) => sum + each.failed, 0);
  return `${failed.toLocaleString('en')} · ${seconds(Math.max(...seen.map(({ pauseMs }) => pauseMs)))}`;
}

const row = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
