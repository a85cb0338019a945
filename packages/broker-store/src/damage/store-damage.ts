/**
 * Detection and repair of damage on the store's disk (docs/decisions/0034-damage.md).
 *
 * A disk can return wrong bytes without an error. If the store trusted them, one flipped bit could reach consumers, be
 * replicated to every slave, or make recovery cut the log there. If the store skipped the record, it would lose a
 * message that another replica still has. So whatever reads the log from disk verifies it, and stops at a damaged
 * record until that record is repaired or an operator gives it up. The log keeps its length meanwhile.
 *
 * Detection:
 *
 * - `RecordChecksums` keeps a checksum of each whole record, because RocketMQ's CRC covers only the body.
 * - `VerifiedReads` checks what the store sends to slaves and uploads. `AppendCheck` checks what a slave receives.
 * - `Scrubber` reads the log in the background, to find damage while other replicas still have the record.
 * - `maskBadSectors` turns unreadable sectors into zeros, which these checks then find.
 * - `LogDamage` lists the damaged ranges, and `RecordFinder` finds the record boundaries around them.
 *
 * Repair:
 *
 * - A record in the log is replaced with a copy from another replica (`RangeRepair`). The broker fetches that copy.
 * - A record that no replica has can be given up. It is replaced with a `filler`, which consumers skip.
 * - Queue units (a queue's pointers to its records), LMQs and the key index are derived from the log, and are rebuilt
 *   from it (`UnitRepair`, `LmqRepair`, `IndexRepair`).
 *
 * `StoreDamage`, in this file, is the part that the broker uses.
 */
import { errorFields } from '@batonmq/host';
import { decodeMessage } from '@batonmq/message';
import { StoreError } from '../errors';
import { unitPhy, unitSize } from '../format/queue-unit';
import type { QueueEnd } from '../queue/queue-ends';
import type { ReadService } from '../read/read-service';
import { backUpRange } from '../recovery/tail-backup';
import type { ReplicaLog } from '../replica-log';
import type { Housekeeping } from '../store/housekeeping';
import type { StoreComponents } from '../store/store-components';
import type { StoreState } from '../store/store-state';
import type { TickScheduler } from '../store/tick-scheduler';
import { MIN_FILLER_BYTES } from './filler';
import type { DamageListener, DamagedRange } from './log-damage';
import { RangeRepair, type RecordSource, type SizedPlace } from './range-repair';

/** The queue offsets `[from, to)` of the messages in a damaged range. */
export interface DamagedMessages {
  readonly topic: string;
  readonly queueId: number;
  readonly from: number;
  readonly to: number;
}

/** The damage in the commit log and its repair, available as `MessageStore.damage`. */
export class StoreDamage {
  private readonly rangeRepair: RangeRepair;

  /** @internal */
  constructor(
    private readonly deps: StoreComponents,
    private readonly state: StoreState,
    private readonly tickScheduler: TickScheduler,
    private readonly reads: ReadService,
    private readonly log: ReplicaLog,
    private readonly housekeeping: Pick<Housekeeping, 'clean' | 'syncAllQueues' | 'queuesLost'>,
  ) {
    this.rangeRepair = new RangeRepair(deps, {
      mayWrite: () => this.mayWrite,
      changed: () => {
        reads.reset();
        deps.dispatcher.resetCursor();
      },
    });
  }

  /** The corrupt ranges that recovery, reads or the scrubber have found since the start, and that are not repaired. */
  get ranges(): readonly DamagedRange[] {
    return this.deps.damage.ranges;
  }

  /** Subscribes to corrupt ranges, including those already known. @returns a function that unsubscribes */
  subscribe(listener: DamageListener): () => void {
    return this.deps.damage.subscribe(listener);
  }

  /**
   * Whether the record that contains this trusted offset is damaged. If so, its repair begins. @throws HostError
   * @internal
   */
  isAt(physicalOffset: number): boolean {
    return this.deps.damage.checkAround(physicalOffset) !== undefined;
  }

  /** The dispatched messages of a range, except those of LMQs. Searches every queue. @throws HostError */
  messagesIn(range: DamagedRange): DamagedMessages[] {
    return [...this.deps.table.all()]
      .map(({ topic, queueId }) => {
        const [from = 0, to = 0] = [range.from, range.to].map((at) => this.reads.queueOffsetAt(topic, queueId, at));
        return { topic, queueId, from, to };
      })
      .filter(({ from, to }) => from < to);
  }

  /**
   * Repairs a range with records from another replica. Invalid replacements are rejected.
   * @returns the offset up to which the range is now valid and synced
   * @throws HostError
   */
  async repair(range: DamagedRange, source: RecordSource): Promise<number> {
    // A message body can contain bytes that look like a record, so `range.from` may lie inside a valid message. Start
    // after that message, because no replica has a record at `range.from` then. A range at the start of a file needs no
    // such check, since no record spans two files. The check would also be slow if the previous file is missing.
    const isFileStart = range.from % this.deps.commitLog.fileSize === 0;
    const before = isFileStart ? undefined : this.deps.damage.finder.recordBefore(range.from);
    const start = before === undefined ? range.from : decodeMessage(before).physicalOffset;
    const from = Math.max(range.from, start + (before?.length ?? 0));
    // If the disk has returned an older version of the file, it can contain records from before a truncation. Recovery
    // may have left dispatch at the end of such a record, which is inside a valid record now. Move dispatch back to the
    // start of that record.
    const { dispatcher } = this.deps;
    if (dispatcher.position > start && dispatcher.position < from && from > range.from) dispatcher.truncateTo(start);
    const end = await this.rangeRepair.run({ from, to: range.to }, source);
    if (end >= range.to && this.resolve(range)) this.deps.damage.repairedCount++;
    return end;
  }

  /**
   * Gives up the corrupt records of a range for good: consumers skip them, and dispatch and replication continue. Their
   * bytes are first copied to `cut-tail/damaged/`.
   * @throws StoreError STORE_FAILED; HostError
   */
  async giveUp(range: DamagedRange): Promise<void> {
    const { host, options, commitLog, damage } = this.deps;
    const { removals } = commitLog.series;
    const path = await backUpRange(host.files, options.storePathRootDir, commitLog, range);
    if (removals !== commitLog.series.removals) {
      throw new StoreError('STORE_FAILED', `the log changed while the range ${range.from} to ${range.to} was copied`, {
        hint: 'try again',
      });
    }
    const before = damage.finder.recordBefore(range.from);
    const timestamp = before === undefined ? 0 : decodeMessage(before).storeTimestamp;
    if (!(await this.rangeRepair.fill(range, timestamp, this.placesIn(range))) || !this.mayWrite) {
      throw new StoreError('STORE_FAILED', `the range ${range.from} to ${range.to} cannot be rewritten now`, {
        hint: 'try again when the store is running and writable',
      });
    }
    // Ignore the result. A concurrent repair may have seen the fillers during the sync, and resolved the range already.
    this.resolve(range);
    host.log.warn({ ...range, path }, 'gave up a corrupt range of the commit log');
  }

  /**
   * Treats the missing oldest files below `offset` as expired. Files with content are not affected.
   * @param ends what other replicas report of the queues without a record from `offset` on
   * @returns whether the log starts later now
   * @throws HostError
   * @internal
   */
  async expireMissing(offset: number, ends: readonly QueueEnd[] = []): Promise<boolean> {
    const { host, commitLog, cleaner, damage, dispatcher, unreachedEnds } = this.deps;
    const from = commitLog.min;
    const to = commitLog.series.startOf(Math.min(offset, damage.firstPresentOffset()));
    if (!this.mayWrite || to <= from) return false;
    host.log.warn({ from, to }, 'the oldest commit log files are missing on all members; treating them as expired');
    if (ends.length > 0) {
      unreachedEnds.add(ends, to);
      await unreachedEnds.save();
    }
    cleaner.expireBelow(to);
    await this.housekeeping.clean();
    if (!this.mayWrite) return false;
    dispatcher.position = Math.max(dispatcher.position, commitLog.min);
    this.resume();
    return commitLog.min > from;
  }

  /** Whether dispatch waits at damage, so that the queues may lack offsets that are in use. @internal */
  get hidesQueueOffsets(): boolean {
    return this.deps.damage.hidesQueueOffsets;
  }

  private placesIn(range: DamagedRange): Map<number, SizedPlace> {
    const { table, commitLog } = this.deps;
    const view = table.unitView;
    const places = new Map<number, SizedPlace>();
    for (const { topic, queueId, from, to } of this.messagesIn(range)) {
      for (let queueOffset = from; queueOffset < to; queueOffset++) {
        if (table.find(topic, queueId)?.view(queueOffset, 1, view) !== 1) continue;
        const phy = unitPhy(view.units, view.at);
        const size = unitSize(view.units, view.at);
        const fits =
          size > MIN_FILLER_BYTES + Buffer.byteLength(topic) && (phy % commitLog.fileSize) + size < commitLog.fileSize;
        if (fits && phy >= range.from) places.set(phy, { topic, queueId, queueOffset, size });
      }
    }
    return places;
  }

  /** Called by the store after a truncation. @internal */
  truncated(): void {
    this.rangeRepair.truncated();
    this.deps.unreachedEnds.limitToLog();
  }

  /** Called by the store when it stops. @internal */
  whenIdle(): Promise<void> {
    return this.rangeRepair.whenIdle();
  }

  private get mayWrite(): boolean {
    return this.state.phase === 'started' && !this.state.truncating && this.deps.commitLog.failed === undefined;
  }

  /** @returns whether the range was known, and is no longer */
  private resolve(range: DamagedRange): boolean {
    if (!this.mayWrite || !this.deps.damage.remove(range)) return false;
    this.resume();
    return true;
  }

  /** Lets reads and dispatch continue where they waited at damage. */
  private resume(): void {
    const { damage, dispatcher } = this.deps;
    dispatcher.resetCursor();
    if (damage.hidesQueueOffsets) this.log.rebuildQueueOffsets();
    if (!damage.hidesQueueOffsets && !this.deps.unreachedEnds.isEmpty) void this.restoreIdleQueues();
    this.tickScheduler.schedule();
  }

  /**
   * Restores the end offsets of the queues that recovery could not rebuild, and whose records have expired since. Such
   * a queue would otherwise restart at a lower offset, and consumers that are past that offset would skip its new
   * messages.
   */
  private async restoreIdleQueues(): Promise<void> {
    const { housekeeping } = this;
    const { unreachedEnds, host } = this.deps;
    try {
      unreachedEnds.restore();
      if ((await housekeeping.syncAllQueues()) && !housekeeping.queuesLost && this.mayWrite) unreachedEnds.clear();
    } catch (error) {
      host.log.error({ ...errorFields(error) }, 'failed to restore the offsets of idle queues; the next start retries');
    }
  }
}
