import { firstIndex } from '@batonmq/host/internals';
import type { FileSeries } from '../file-series';
import { UNIT_BYTES, isBlankUnit, isUnit, unitPhy, unitSize } from '../format/queue-unit';
import type { UnitView } from './unit-view';

const PAGE_BYTES = 4096;
/** Size of the single read in `endNear`. */
const NEAR_BYTES = 12_000;
/** Number of newest files scanned by recovery. */
const RECOVER_FILES = 3;

/** Finds the end of a contiguous queue by binary search in its newest non-empty file. */
export function endBySearch(series: FileSeries, view: UnitView): number {
  const near = endNear(series, view);
  if (near >= 0) return near;
  const one = Buffer.alloc(UNIT_BYTES);
  const filled = (position: number): boolean =>
    series.read(one, 0, UNIT_BYTES, position) === UNIT_BYTES && isUnit(one, 0);
  let index = series.starts.length - 1;
  while (index > 0 && !filled(series.starts[index] as number)) index--;
  const start = series.starts[index] as number;
  const count = firstIndex(series.fileSize / UNIT_BYTES, (unit) => !filled(start + unit * UNIT_BYTES));
  return start / UNIT_BYTES + count;
}

/** Fast path: reads once around the allocated size of the sparse file. @returns -1 if the end is elsewhere */
function endNear(series: FileSeries, view: UnitView): number {
  const { lastAllocated: allocated, last, fileSize } = series;
  if (allocated === undefined || last === undefined || allocated === 0 || allocated >= fileSize) return -1;
  const units = view.reserve(NEAR_BYTES);
  const from = Math.max(0, allocated - (NEAR_BYTES - PAGE_BYTES));
  const start = from - (from % UNIT_BYTES);
  const length = Math.min(NEAR_BYTES, fileSize - start);
  if (series.read(units, 0, length, last + start) < length || !isUnit(units, 0)) return -1;
  const count = firstIndex(length / UNIT_BYTES, (unit) => !isUnit(units, unit * UNIT_BYTES));
  return count * UNIT_BYTES === length ? -1 : (last + start) / UNIT_BYTES + count;
}

/** Scans the last three files up to the first invalid or out-of-order unit. */
export function endByReading(series: FileSeries): number {
  const starts = series.starts.slice(-RECOVER_FILES);
  let lastPhy = -1;
  for (const start of starts) {
    for (let done = 0, chunk = 4096 - (4096 % UNIT_BYTES); done < series.fileSize;) {
      const length = Math.min(chunk, series.fileSize - done);
      const units = Buffer.allocUnsafeSlow(length);
      series.read(units, 0, length, start + done);
      for (let at = 0; at < length; at += UNIT_BYTES) {
        const phy = unitPhy(units, at);
        const blank = isBlankUnit(units, at);
        // The units of `ConsumeQueue.appendUnknown` share a position, and have a size that no record has.
        const isInOrder = phy > lastPhy || (phy === lastPhy && unitSize(units, at) === 1);
        if (!isUnit(units, at) || (!blank && !isInOrder)) return (start + done + at) / UNIT_BYTES;
        if (!blank) lastPhy = phy;
      }
      done += length;
      if (chunk < 1 << 19) chunk *= 4;
    }
  }
  return ((starts.at(-1) as number) + series.fileSize) / UNIT_BYTES;
}
