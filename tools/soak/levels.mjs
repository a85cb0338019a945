import { quantile } from '../bench/statistics.mjs';

/**
 * `slack` is the growth that is tolerated however small the value is. Heap and buffers are measured after a forced
 * collection, so they vary little. A process's memory also contains garbage and free pages, and shows native leaks.
 */
export const RESOURCES = {
  heapMb: { title: 'heap, MB', slack: 2 },
  buffersMb: { title: 'buffers, MB', slack: 2 },
  series: { title: 'metric series', slack: 30 },
  memoryMb: { title: 'memory, MB', slack: 5 },
  descriptors: { title: 'open descriptors', slack: 5 },
  diskMb: { title: 'disk, MB', slack: 4 },
};
const TOLERATED_GROWTH = 0.1;
/** A high percentile, because use rises and falls with the role, garbage collection and retention. */
const PEAK = 0.9;

/**
 * Compares the last third of a run with the middle third. The first third is left for caches and retention to fill.
 * @param values evenly spaced samples; null where the process was down
 */
export function levelOf(values, slack) {
  const third = Math.floor(values.length / 3);
  const peakOf = (part) =>
    quantile(
      part.filter((value) => value !== null),
      PEAK,
    );
  const middle = peakOf(values.slice(third, 2 * third));
  const last = peakOf(values.slice(2 * third));
  return { middle, last, isLevel: last - middle <= Math.max(slack, TOLERATED_GROWTH * middle) };
}

/**
 * @returns a description of each resource that still grows. Of a restarted node, only the disk proves anything.
 */
export const growthOf = (nodes) =>
  Object.entries(nodes).flatMap(([name, node]) =>
    Object.entries(RESOURCES).flatMap(([key, { title, slack }]) => {
      const { middle, last, isLevel } = levelOf(node[key], slack);
      if (isLevel || (node.restarts > 0 && key !== 'diskMb')) return [];
      return [`${name}: ${title} grew from ${middle.toFixed(1)} to ${last.toFixed(1)}`];
    }),
  );
