import type { Host } from '@batonmq/host';
import { javaHash } from '@batonmq/message';
import { SlotReader } from './slot-reader';
import {
  type CheckpointVersion,
  type TimerCheckpoint,
  TimerCheckpointFile,
  type TimerProgress,
} from './timer-checkpoint';
import { TimerLog } from './timer-log';
import { NODE_BIT } from './timer-node';
import { type WheelShape, assignSlot, slotTime } from './slot-assignment';
import { TimerWheel, type Slot } from './timer-wheel';
import { WheelFile } from './wheel-file';

/** Location and dimensions of the timer files. `mappedFileSizeTimerLog` is in bytes. */
export interface TimerStoreOptions {
  readonly storePathRootDir: string;
  readonly shape: WheelShape;
  readonly mappedFileSizeTimerLog: number;
}

/** A record of the timer topic to schedule. `phy` and `size` locate it in the commit log; times are epoch ms. */
export interface TimedRecord {
  readonly phy: number;
  readonly size: number;
  readonly storeTimestamp: number;
  /** TIMER_OUT_MS. */
  readonly dueMs: number;
  /** REAL_TOPIC. */
  readonly topic: string;
  /** Whether it is a delete marker (has TIMER_DEL_UNIQKEY). */
  readonly remove: boolean;
}

/**
 * Manages RocketMQ's timer files: the wheel (`timerwheel`), the slot lists (`timerlog/`) and the checkpoint
 * (`config/timercheck`). All are derived from the timer topic's queue, so a missing file is rebuilt from the others or
 * from the queue. Files are created with the first message.
 * @source TimerMessageStore
 */
export class TimerStore {
  readonly wheel: TimerWheel;
  readonly log: TimerLog;
  private readonly wheelFile: WheelFile;
  private readonly checkFile: TimerCheckpointFile;
  private version: CheckpointVersion = { stateVersion: 0, timestamp: 0, counter: 0 };
  private timerLogEnd = 0;
  private saving: Promise<void> | undefined;
  /** Slots below this time may have been dropped from memory. */
  private droppedBelow = 0;
  /** Lowest commit log offset linked into each slot since loading. A rebuilt slot has new nodes for old records. */
  private readonly lowestLinked = new WeakMap<Slot, number>();

  constructor(
    private readonly host: Pick<Host, 'files' | 'log' | 'clock'>,
    options: TimerStoreOptions,
  ) {
    const root = options.storePathRootDir;
    this.wheel = new TimerWheel(options.shape);
    this.wheelFile = new WheelFile(host.files, `${root}/timerwheel`, this.wheel);
    this.log = new TimerLog(host.files, `${root}/timerlog`, options.mappedFileSizeTimerLog);
    this.checkFile = new TimerCheckpointFile(host.files, `${root}/config/timercheck`);
  }

  /** The timer wheel's slot width (ms) and slot counts. */
  get shape(): WheelShape {
    return this.wheel.shape;
  }

  // ---- lifecycle ----

  /**
   * Loads and repairs the files.
   * @returns the saved progress, with `position` 0 if the wheel must be rebuilt from the queue; undefined if there is
   *   no checkpoint
   * @throws StoreError STORE_CORRUPT; HostError
   */
  load(): TimerProgress | undefined {
    const check = this.checkFile.load();
    const { log } = this;
    log.load(this.host.log);
    if (check === undefined) {
      this.resetFiles();
      return undefined;
    }
    this.version = check.version;
    this.droppedBelow = check.readTimeMs;
    const whole = !log.hasGap;
    if (log.series.first !== undefined) this.repair(check);
    if (log.end >= check.timerLogEnd && whole) {
      this.timerLogEnd = check.timerLogEnd;
      return check;
    }
    this.host.log.warn(
      { timerLogEnd: log.end, expected: check.timerLogEnd },
      'timer log is incomplete; rebuilding the wheel from the timer topic',
    );
    this.resetFiles();
    return { ...check, position: 0 };
  }

  private resetFiles(): void {
    this.wheel.clear();
    this.wheelFile.remove();
    this.log.truncate(this.log.series.first ?? 0);
    this.timerLogEnd = this.log.end;
  }

  /** Relinks nodes missing from the wheel file and truncates the timer log after its last valid node. */
  private repair(check: TimerCheckpoint): void {
    const { log, wheel } = this;
    const from = this.wheelFile.exists ? Math.max(0, check.timerLogEnd - log.series.fileSize) : 0;
    const link = (position: number, node: { slotMs: number; bits: number }): void => {
      if (node.slotMs < check.readTimeMs) return;
      wheel.revise(node.slotMs, position, (node.bits & NODE_BIT.remove) === 0 ? 1 : -1);
    };
    this.wheelFile.load(check.readTimeMs);
    const end = log.scan(from, link);
    log.truncate(end);
    const beyond = wheel.beyond(end);
    if (beyond.length > 0) {
      // The wheel was synced before the timer log. Relink the surviving nodes of the affected slots.
      this.host.log.warn(
        { slots: beyond.length, end },
        'repairing timer wheel slots that point past the end of the timer log',
      );
      for (const slot of beyond) wheel.drop(slot.tick * wheel.shape.precisionMs);
      log.scan(Math.min(...beyond.map((slot) => slot.first)), link, end);
    }
  }

  /** Closes the wheel file and the timer log. */
  close(): void {
    this.wheelFile.close();
    this.log.close();
  }

  // ---- linking ----

  /** The slot for a record; identical on all replicas. */
  assignSlot(record: TimedRecord): { readonly slotMs: number; readonly roll: boolean } {
    return assignSlot(record.dueMs, slotTime(record.storeTimestamp, this.shape.precisionMs), this.shape);
  }

  /** Adds a record to its slot. @throws HostError if the timer log write fails; the record is then not linked */
  link(record: TimedRecord): void {
    const { slotMs, roll } = this.assignSlot(record);
    const writeMs = slotTime(record.storeTimestamp, this.shape.precisionMs);
    const bits = NODE_BIT.always | (roll ? NODE_BIT.roll : 0) | (record.remove ? NODE_BIT.remove : 0);
    const previous = this.wheel.slot(slotMs)?.last ?? -1;
    const { phy, size, topic } = record;
    const position = this.log.append(previous, bits, writeMs, slotMs, phy, size, javaHash(topic));
    this.wheel.link(slotMs, position, record.remove ? -1 : 1);
    const slot = this.wheel.slot(slotMs) as Slot;
    if (phy < (this.lowestLinked.get(slot) ?? Infinity)) this.lowestLinked.set(slot, phy);
  }

  /** The lowest commit log offset that a pending slot refers to; Infinity if there is none. @throws HostError */
  lowestLogOffset(): number {
    const position = this.wheel.lowestPosition();
    if (position === undefined) return Infinity;
    this.log.write();
    // A slot with a missing node is rebuilt from the whole timer topic.
    const oldest = this.log.node(position)?.phy ?? 0;
    return this.wheel
      .beyond(0)
      .reduce((lowest, slot) => Math.min(lowest, this.lowestLinked.get(slot) ?? lowest), oldest);
  }

  /** The messages of a slot, undefined when it is empty. */
  readSlot(slotMs: number): SlotReader | undefined {
    const slot = this.wheel.slot(slotMs);
    if (slot === undefined) return undefined;
    this.log.write();
    return new SlotReader(this.log, slotMs, slot);
  }

  /** Drops a slot from memory once it and all earlier slots are delivered. */
  dropSlot(slotMs: number): void {
    this.wheel.drop(slotMs);
    this.droppedBelow = Math.max(this.droppedBelow, slotMs + this.shape.precisionMs);
  }

  /** Drops the delivered slots before `timeMs` from memory. */
  dropBelow(timeMs: number): void {
    this.wheel.dropBelow(timeMs);
    this.droppedBelow = Math.max(this.droppedBelow, timeMs);
  }

  /** Reloads the slots from `timeMs` on, if any of them may have been dropped. @throws HostError */
  rewindTo(timeMs: number): void {
    if (timeMs >= this.droppedBelow) return;
    this.wheel.restoreUnsaved(timeMs);
    this.wheelFile.load(timeMs);
    this.droppedBelow = timeMs;
  }

  /** Messages per topic hash in the slots from `fromMs` on, counted in the timer log. */
  countByTopic(fromMs: number): Map<number, number> {
    const counts = new Map<number, number>();
    const lowest = this.wheel.lowestPosition();
    if (lowest === undefined) return counts;
    this.log.write();
    this.log.scan(
      lowest,
      (position, node) => {
        if (node.slotMs < fromMs || position < lowest) return;
        const change = (node.bits & NODE_BIT.remove) === 0 ? 1 : -1;
        counts.set(node.topicHash, (counts.get(node.topicHash) ?? 0) + change);
      },
      this.log.end,
    );
    return counts;
  }

  // ---- disk ----

  /** Whether a `save` is in progress. */
  get isSaving(): boolean {
    return this.saving !== undefined;
  }

  /**
   * Syncs the timer log, wheel and checkpoint in that order, so that none refers to unsynced data. Waits for the
   * previous save.
   * @param progress the caller must first make the deliveries it covers durable
   * @throws HostError
   */
  async save(progress: TimerProgress, stateVersion: number): Promise<void> {
    while (this.saving !== undefined) await this.saving;
    this.saving = this.saveNow(progress, stateVersion).finally(() => (this.saving = undefined));
    await this.saving;
  }

  private async saveNow(progress: TimerProgress, stateVersion: number): Promise<void> {
    const { log, wheel } = this;
    log.write();
    const end = log.end;
    const runs = wheel.takeChanged();
    if (end !== this.timerLogEnd) await log.sync(Math.min(end, this.timerLogEnd));
    if (runs.length > 0) {
      this.wheelFile.write(runs);
      await this.wheelFile.sync();
    }
    wheel.markSaved();
    this.timerLogEnd = end;
    const { counter } = this.version;
    this.version = { stateVersion, timestamp: this.host.clock.wallMs(), counter: counter + 1 };
    await this.checkFile.save(this.check(progress));
  }

  /** Builds the checkpoint for `timercheck` and GET_TIMER_CHECK_POINT. */
  check(progress: TimerProgress): TimerCheckpoint {
    return { ...progress, timerLogEnd: this.timerLogEnd, version: this.version };
  }

  /** Deletes timer log files that are no longer referenced. @returns the number deleted */
  removeExpired(minPhy: number): number {
    return this.log.removeExpired(minPhy, this.wheel.lowestPosition() ?? this.log.end);
  }
}
