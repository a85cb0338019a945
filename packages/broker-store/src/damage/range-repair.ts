import { RecordHeader, BLANK_BYTES, FOUND, MAGIC_BLANK } from '@batonmq/message';
import type { StoreComponents } from '../store/store-components';
import { MIN_FILLER_BYTES, type Place, filler } from './filler';
import type { DamagedRange } from './log-damage';

/** Limits the buffer for one record, because a damaged size field can have any value. */
const MAX_RECORD_BYTES = 256 << 20;
const MAX_FILLER_BYTES = 1 << 20;

/**
 * Fetches the record or end-of-file blank at a physical offset from another replica, whose log must match this one up
 * to the end of the range.
 * @returns undefined if the replica has no record there or does not respond
 */
export type RecordSource = (offset: number) => Promise<Buffer | undefined>;

export type SizedPlace = Place & { readonly size: number };

export interface RangeRepairPorts {
  /** False while the log is being truncated or has failed, or the store is not running. */
  readonly mayWrite: () => boolean;
  /** Called after log bytes were overwritten, to invalidate caches. */
  readonly changed: () => void;
}

/** Replaces corrupt records, with copies from another replica or with fillers. Valid records are never overwritten. */
export class RangeRepair {
  private readonly header = new RecordHeader();
  private syncing: Promise<void> | undefined;
  private truncations = 0;

  constructor(
    private readonly deps: Pick<StoreComponents, 'host' | 'commitLog' | 'check' | 'checksums' | 'damage'>,
    private readonly ports: RangeRepairPorts,
  ) {}

  /**
   * Replaces the corrupt records one by one until a copy is unavailable, and then syncs.
   *
   * A copy must be valid, and must also be the same record that this log had, or the repair would insert a foreign
   * message. Either the local record or its local checksum is damaged, so the copy must match one of the two.
   * @returns the offset up to which the range is valid; `range.to` on full success
   * @throws HostError
   */
  async run({ from, to }: DamagedRange, source: RecordSource): Promise<number> {
    const { truncations } = this;
    let written = false;
    let at = this.validUpTo(from, to);
    while (at < to) {
      const record = await source(at);
      if (truncations !== this.truncations) return from;
      if (record === undefined || !this.put(record, at, to)) break;
      written = true;
      at = this.validUpTo(at, to);
    }
    return !written || (await this.sync(from)) ? at : from;
  }

  /**
   * Replaces the corrupt records of a range with fillers, then syncs.
   * @param timestamp the storeTimestamp of the fillers
   * @param places the messages that have units in the range, by commit log offset
   * @returns whether the range is valid now
   * @throws HostError
   */
  async fill({ from, to }: DamagedRange, timestamp: number, places: ReadonlyMap<number, SizedPlace>): Promise<boolean> {
    const { commitLog: log, damage, host } = this.deps;
    const nextPlace = (at: number): number =>
      [...places.keys()].reduce((min, one) => (one > at ? Math.min(min, one) : min), to);
    for (let at = this.validUpTo(from, to); at < to; at = this.validUpTo(at, to)) {
      if (!this.ports.mayWrite()) return false;
      const place = places.get(at);
      if (place !== undefined) {
        this.write(filler(host.checksums, at, place.size, timestamp, place), at);
        continue;
      }
      damage.finder.cursor.reset();
      const next = Math.min(damage.finder.next(at, to), nextPlace(at));
      const end = next % log.fileSize === 0 ? next - BLANK_BYTES : next;
      while (end - at >= MIN_FILLER_BYTES) {
        const size = end - at > 2 * MAX_FILLER_BYTES ? MAX_FILLER_BYTES : end - at;
        this.write(filler(host.checksums, at, size, timestamp), at);
        at += size;
      }
      if (end < next) this.write(blank(next - at), at);
      else if (at < end) return false;
    }
    return this.sync(from);
  }

  /**
   * Call after a truncation. It ends the repairs in progress, which would otherwise write a fetched record over the new
   * records at the same offset.
   */
  truncated(): void {
    this.truncations++;
  }

  /** Resolves when the sync in flight, if any, has finished. */
  async whenIdle(): Promise<void> {
    await this.syncing?.catch(() => {});
  }

  private async sync(offset: number): Promise<boolean> {
    const { series } = this.deps.commitLog;
    this.ports.changed();
    if (!this.ports.mayWrite()) return false;
    // Sync the directories too, because recovery may have just created this file in place of a missing one.
    this.syncing = series.syncFile(series.startOf(offset)).then(() => series.syncDirectories());
    await this.syncing;
    return true;
  }

  /**
   * The start of the first corrupt record at or after `from`; at least `to` if there is none. It reads the file,
   * because the cache of the log's tail can still have an intact copy of a record that is damaged on disk.
   */
  private validUpTo(from: number, to: number): number {
    const { header } = this;
    let at = from;
    while (at < to) {
      const head = this.read(at, BLANK_BYTES);
      if (this.isBlank(head, at)) return to;
      if (header.read(head, 0, head.length) !== FOUND.incomplete || head.length < BLANK_BYTES) break;
      const bytes = this.read(at, Math.min(header.size, MAX_RECORD_BYTES, this.deps.commitLog.fileSize));
      if (this.deps.checksums.size(header, bytes, 0, bytes.length, at) <= 0) break;
      at += bytes.length;
    }
    return at;
  }

  private read(at: number, length: number): Buffer {
    const bytes = Buffer.alloc(length);
    return bytes.subarray(0, this.deps.commitLog.readInto(bytes, 0, length, at));
  }

  /**
   * Validates a fetched record and writes it. Both happen in one tick, because the log may have changed during the
   * fetch.
   * @returns whether the log now has a valid record at `at`
   */
  private put(record: Buffer, at: number, to: number): boolean {
    const { header } = this;
    const { commitLog: log, check, checksums } = this.deps;
    if (!this.ports.mayWrite() || !log.hasFile(at) || to > log.writtenEnd) return false;
    if (this.validUpTo(at, to) > at) return true;
    if (this.isBlank(record, at)) {
      if (to % log.fileSize !== 0) return false;
      // A Java broker sends the entire blank record; BatonMQ sends only its header.
      this.write(record.subarray(0, BLANK_BYTES), at);
      return true;
    }
    const size = check.size(header, record, 0, record.length, at);
    if (size <= 0 || size !== record.length || at + size > log.writtenEnd) return false;
    // The copy may extend past the range, because the search for the range's end can mistake bytes in the damaged
    // record's body for the next record. Accept such a copy only if a local checksum can prove it, since it might
    // overwrite valid records.
    if (at + size > to && !checksums.has(at)) return false;
    if (!checksums.crcMatches(header, record, 0) && !record.equals(this.read(at, size))) return false;
    this.write(record, at);
    return true;
  }

  private write(record: Buffer, at: number): void {
    const { commitLog, checksums } = this.deps;
    commitLog.series.write(record, 0, record.length, at);
    if (this.header.read(record, 0, record.length) > 0) checksums.set(this.header, record, 0);
  }

  private isBlank(record: Buffer, at: number): boolean {
    const { fileSize } = this.deps.commitLog;
    if (record.length < BLANK_BYTES || record.readInt32BE(4) !== MAGIC_BLANK) return false;
    return record.readInt32BE(0) === fileSize - (at % fileSize);
  }
}

function blank(size: number): Buffer {
  const head = Buffer.alloc(BLANK_BYTES);
  head.writeInt32BE(size, 0);
  head.writeInt32BE(MAGIC_BLANK, 4);
  return head;
}
