import type { AdminCommand } from './commands';

/** Cluster-specific values and their placeholders, longest first. */
export type Names = readonly (readonly [value: string, name: string])[];

const TIME = /\b20\d\d-\d\d-\d\d[ #T]\d\d:\d\d:\d\d(?:[:,.]\d{1,3})?\b|\b1[6-9]\d{11}\b/g;
const NOISE = /^\s*$|\|-(?:INFO|WARN|ERROR) in |^WARNING:|^SLF4J/;
/** Our tool's warning at each change of a cluster that has RocketMQ's controllers. */
const NO_INVENTORY = /^warning: .*RocketMQ's controllers cannot list their groups$/;
/** After its label, or in the first column of our `queryCq`. */
const LOG_OFFSET = /(?<=CommitLog Offset: +|commitLogOffset=|physicOffset=)\d+|(?<=^ +)\d+(?= +\d+ +\d+$)/gm;

/** Counts commit log offsets from `logStart`. Our log begins with metadata records, which RocketMQ's does not have. */
export const withRelativeOffsets = (printed: string, logStart: number): string =>
  printed.replace(LOG_OFFSET, (offset) => String(Number(offset) - logStart));

/**
 * Normalizes command output by masking times, ids, addresses and rates. Lines are sorted, because hash maps print in
 * arbitrary order.
 */
export function normalizeOutput(printed: string, compare: AdminCommand['compare'], names: Names): string[] {
  const lines = printed
    .split('\n')
    .filter((line) => !NOISE.test(line) && !NO_INVENTORY.test(line))
    .map((line) => normal(line, names))
    .map((line) => (compare === 'facts' ? line : line.replace(/(?<![A-Za-z_])\d+/g, '#')))
    .map((line) => (compare === 'names' ? (line.split(/[:=]/)[0] ?? line) : line))
    .map((line) => line.replace(/\s+/g, ' ').trim());
  return [...new Set(lines)].sort();
}

function normal(line: string, names: Names): string {
  let text = line;
  for (const [value, name] of names) text = text.replaceAll(value, `<${name}>`);
  return sortedJson(text)
    .replace(/\bn\d\b/g, '<controller>')
    .replace(/@[0-9a-f]{5,}\b|\b0x[0-9a-f]+\b/g, '@<object>')
    .replace(/\b[\d.]+@[\w#<>@]+/g, '<client>')
    .replace(/\b\d+ms\b/g, '<ms>')
    .replace(/\b[0-9A-F]{24,}\b/g, '<id>')
    .replace(TIME, '<time>')
    .replace(/\b127\.0\.0\.1(?::\d+)?(?:@[\w#-]+)?/g, '<address>')
    .replace(/\bV\d_\d_\d\b/g, '<version>')
    .replace(/\b\d+\.\d+(?!\.)%?/g, '<rate>');
}

/** Sorts the members of inline JSON objects. */
const sortedJson = (text: string): string =>
  text.replace(
    /\{("[^{}]*)\}/g,
    (_, members: string) =>
      `{${members
        .split(/,(?=")/)
        .sort()
        .join(',')}}`,
  );

/** A human-readable diff of two outputs. */
export function differences(java: readonly string[], ours: readonly string[]): string[] {
  return [
    ...java.filter((line) => !ours.includes(line)).map((line) => `- ${line}`),
    ...ours.filter((line) => !java.includes(line)).map((line) => `+ ${line}`),
  ];
}
