import { quantile } from '../bench/statistics.mjs';

/**
 * A resource may grow by `share` of its use, or by `slack` if that is more. It is judged in runs of at least `minutes`.
 *
 * All are measured after a forced collection in which V8 returns its unused pages. A process's memory shows native
 * leaks too, but `malloc` needs longer to settle than the heap. So does the disk, because a restart pauses retention.
 */
export const RESOURCES = {
  heapMb: { title: 'heap, MB', share: 0.07, slack: 2, minutes: 10 },
  buffersMb: { title: 'buffers, MB', share: 0.05, slack: 2, minutes: 10 },
  series: { title: 'metric series', share: 0, slack: 50, minutes: 10 },
  memoryMb: { title: 'memory, MB', share: 0.1, slack: 5, minutes: 30 },
  descriptors: { title: 'open descriptors', share: 0.1, slack: 5, minutes: 10 },
  diskMb: { title: 'disk, MB', share: 0.1, slack: 4, minutes: 30 },
};
/** Use rises and falls with the role, garbage collection and retention, between these percentiles. */
const TROUGH = 0.1;
const PEAK = 0.9;

/**
 * Compares the last third of a run with the middle third. The first third is left for caches and retention to fill.
 *
 * A leak raises both the peaks and the troughs. A burst after a stall, or a broker that deletes nothing in its first
 * minute, raises only the peaks. A lasting step, as when a controller first leads and exports more series, raises only
 * one of the two, unless it falls on the border between the thirds.
 * @param values evenly spaced samples; null where the process was down. A third without any sample is not level
 * @returns the peaks of both thirds, and the verdict
 */
export function levelOf(values, { share, slack }) {
  const third = Math.floor(values.length / 3);
  const middle = rangeOf(values.slice(third, 2 * third));
  const last = rangeOf(values.slice(2 * third));
  const isTolerated = (before, after) => after - before <= Math.max(slack, share * before);
  const isLevel = isTolerated(middle.peak, last.peak) || isTolerated(middle.trough, last.trough);
  return { middle: middle.peak, last: last.peak, isLevel };
}

function rangeOf(values) {
  const samples = values.filter((value) => value !== null);
  return { trough: quantile(samples, TROUGH), peak: quantile(samples, PEAK) };
}

/**
 * @returns a description of each resource that still grows. Of a restarted node, only the disk proves anything.
 */
export const growthOf = (nodes, minutes) =>
  Object.entries(nodes).flatMap(([name, node]) =>
    Object.entries(RESOURCES).flatMap(([key, resource]) => {
      if (minutes < resource.minutes) return [];
      const { middle, last, isLevel } = levelOf(node[key], resource);
      if (isLevel || (node.restarts > 0 && key !== 'diskMb')) return [];
      return [`${name}: ${resource.title} grew from ${middle.toFixed(1)} to ${last.toFixed(1)}`];
    }),
  );
