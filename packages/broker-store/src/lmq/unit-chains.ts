import type { Checksums } from '@batonmq/host';
import { LRUCache } from '@batonmq/host/lru-cache';
import { StoreError } from '../errors';
import { decodeUnit, type Head, isIntactUnit, NONE, type Unit, UNIT_RECORD_BYTES } from './journal-records';
import type { LmqJournal } from './lmq-journal';

/** Only every 32nd unit needs a read to find its `jump`. */
const STRIDE = 32;
const MAX_CACHED_UNITS = 8192;

/**
 * Reads the units of an LMQ, which are linked from the newest to the oldest. `jump` leads to the last offset that is a
 * multiple of 32, and from there to the offset without its lowest set bit, as in a Fenwick tree. A search of n units
 * therefore takes O(log² n) reads, and one near the end of the queue a few.
 */
export class UnitChains {
  /** By position. Sequential reads of a long queue repeat most of their search. */
  private readonly cache = new LRUCache<number, Unit>({ max: MAX_CACHED_UNITS });
  private readonly bytes = Buffer.alloc(UNIT_RECORD_BYTES);

  constructor(
    private readonly journal: LmqJournal,
    private readonly checksums: Pick<Checksums, 'crc32'>,
  ) {}

  /** undefined for NONE, and if the unit's file has expired. @throws StoreError STORE_CORRUPT; HostError */
  at(id: number, position: number): Unit | undefined {
    const { journal, bytes, cache } = this;
    if (position < journal.first) return undefined;
    let unit = cache.get(position);
    if (unit === undefined && journal.read(bytes, position) && isIntactUnit(bytes, this.checksums)) {
      unit = decodeUnit(bytes, 0, position);
      cache.set(position, unit);
    }
    if (unit?.id === id) return unit;
    const reason = `the unit at ${position} is corrupt`;
    journal.invalidate(reason);
    throw new StoreError('STORE_CORRUPT', `${journal.directory}: ${reason}`, {
      hint: 'messages are served from the commit log, and the next start rebuilds the LMQ index',
    });
  }

  /** The oldest unit that passes `test`, which all later ones must pass too. @throws as `at` */
  earliest(id: number, head: Head, test: (unit: Unit) => boolean): Unit | undefined {
    let found = this.at(id, head.last);
    if (found === undefined || !test(found)) return undefined;
    for (let failed = NONE; found.previous > failed;) {
      const position: number = found.jump > failed ? found.jump : found.previous;
      const unit = this.at(id, position);
      if (unit !== undefined && test(unit)) found = unit;
      else failed = position;
    }
    return found;
  }

  /** The `jump` of a unit with `offset` that follows the last one of `head`. */
  jumpFor(id: number, head: Head, offset: number): number {
    if (offset % STRIDE !== 0) return offset % STRIDE === 1 || head.lastJump === NONE ? head.last : head.lastJump;
    let lowestBit = STRIDE;
    while (offset % (2 * lowestBit) === 0) lowestBit *= 2;
    try {
      return this.earliest(id, head, (unit) => unit.offset >= offset - lowestBit)?.position ?? NONE;
    } catch {
      // Searches work without the jump, and a failed read must not block dispatch. Consumers get the error.
      return NONE;
    }
  }

  clear(): void {
    this.cache.clear();
  }
}
