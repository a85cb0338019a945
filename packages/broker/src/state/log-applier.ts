import { StoreError, type MessageStore } from '@batonmq/broker-store';
import { HostError, errorFields, type Host } from '@batonmq/host';
import { jsonSlices, runToCompletion, type Steps } from '@batonmq/host/internals';
import { SYSTEM_PREFIX, type StoredMessage } from '@batonmq/message';
import { isSystemRecord } from '../core/records/record-marks';
import { LogReader, endOf, readQueue, tryReadQueue } from './log-reader';
import type { Position, SavedState } from './snapshot-file';
import type { StateMachine } from './state-machine';

const RECORDS_PER_TICK = 512;
const BYTES_PER_TICK = 4 << 20;

const progressTopicOf = (name: string): string =>
  `${SYSTEM_PREFIX}BATON_PROGRESS_${name.toUpperCase().replaceAll('-', '_')}`;

export interface LogApplierDeps {
  readonly host: Pick<Host, 'log' | 'checksums'>;
  readonly store: MessageStore;
}

/** Feeds a state machine with the confirmed records of its inputs and its progress topic, and tracks its position. */
export class LogApplier<Progress, Snapshot> implements Position<Progress> {
  appliedTo = 0;
  progress: Progress | undefined;
  progressAt = 0;
  isImported = false;
  /** The commit log offset of the last record that the state reflects. */
  lastRecord: number | undefined;
  /**
   * Set if a progress record differs from the progress that this replica polled from a Java master. The polled progress
   * may have discarded inputs that the record still counts as pending, so the state must be rebuilt from the log.
   */
  hasDiverged = false;
  readonly progressTopic: string;
  readonly topics: readonly string[];
  readonly systemTopics: ReadonlySet<string>;
  private openReader: LogReader | undefined;

  /** @param beforeChange called with the commit log offset from which the state is about to differ */
  constructor(
    private readonly deps: LogApplierDeps,
    private readonly machine: StateMachine<Progress, Snapshot>,
    private readonly beforeChange: (offset: number) => void,
  ) {
    const { inputs = [], name } = machine;
    this.progressTopic = progressTopicOf(name);
    this.topics = [this.progressTopic, ...inputs.map(({ topic }) => topic)];
    this.systemTopics = new Set([this.progressTopic, ...inputs.flatMap((one) => (one.isSystem ? [one.topic] : []))]);
  }

  /** The state reflects the log below this offset. A truncation to a lower offset makes the state invalid. */
  get dependsOn(): number {
    return Math.max(this.appliedTo, this.progressAt);
  }

  /** All inputs below this commit log offset are applied. Unlike `appliedTo`, it also grows with other records. */
  get appliedOffset(): number {
    return Math.min(this.deps.store.dispatchedOffset(), this.reader.nextOffset);
  }

  get reader(): LogReader {
    this.openReader ??= new LogReader(this.deps.store, this.topics, this.appliedTo, tryReadQueue);
    return this.openReader;
  }

  /** Call before the log is truncated to `offset`. Restore or rebuild afterwards if `dependsOn` was higher. */
  truncate(offset: number): void {
    this.openReader = undefined;
    if (this.progressAt > offset) this.setProgress(undefined, 0, false);
  }

  /** @throws StoreError STORE_CORRUPT if the machine's files do not match the snapshot; HostError */
  restore(saved: SavedState<Progress, Snapshot>): void {
    this.setProgress(saved.progress, saved.progressAt, saved.isImported);
    this.startAt(saved.appliedTo, saved.point?.offset);
    this.machine.restore?.(saved.snapshot, saved.progress);
    const digest = this.digest(saved.snapshot);
    if (digest !== saved.digest) {
      throw new StoreError('STORE_CORRUPT', `expected a state with the digest ${saved.digest}, found ${digest}`);
    }
  }

  /**
   * Empties the state and prepares a replay. A progress record replaces all earlier ones, so the replay can skip the
   * inputs that the last record covers. Imported progress is used instead if it is newer.
   * @throws HostError
   */
  rebuild(): void {
    const { machine } = this;
    if (!this.isImported) this.setProgress(undefined, 0, false);
    const last = this.lastProgressRecord();
    if (last !== undefined) this.setProgress(last.progress, endOf(last.record), false);
    const { progress, progressAt } = this;
    const from = progress === undefined ? 0 : (machine.replayFrom?.(progress) ?? (machine.inputs ? 0 : Infinity));
    this.startAt(Math.min(from, progressAt, this.deps.store.dispatchedOffset()), last?.record.physicalOffset);
    machine.restore?.(undefined, progress);
  }

  /**
   * Takes over a Java broker's progress. All outputs that `progress` covers lie below `logEnd`.
   * @throws HostError
   */
  import(progress: Progress, logEnd: number): void {
    if (logEnd < this.progressAt || isEqual(progress, this.progress)) return;
    this.beforeChange(logEnd);
    this.machine.advance?.(progress, this.progress);
    this.setProgress(progress, logEnd, true);
  }

  setProgress(progress: Progress | undefined, progressAt: number, isImported: boolean): void {
    this.progress = progress;
    this.progressAt = progressAt;
    this.isImported = isImported;
  }

  /** Applies a bounded number of records. @returns whether more remain @throws NotCached, HostError, StoreError */
  catchUp(): boolean {
    let bytes = 0;
    const apply = (record: StoredMessage): void => {
      bytes += record.totalSize;
      this.apply(record);
    };
    for (let count = 0; count < RECORDS_PER_TICK && bytes < BYTES_PER_TICK && !this.hasDiverged; count++) {
      if (!this.reader.take(apply)) return false;
    }
    return true;
  }

  /** Equal on replicas that have applied the same log. @throws HostError */
  digest(snapshot?: unknown): number {
    return runToCompletion(this.digestInSteps(snapshot));
  }

  /** Like `digest`. It is of the state at the time of the call, whenever the steps run. */
  digestInSteps(snapshot?: unknown): Steps<number> {
    const state = this.machine.files?.digest(this.progress) ?? snapshot ?? this.machine.snapshot?.();
    return this.crcOf([this.progress, state]);
  }

  private *crcOf(value: object): Steps<number> {
    let crc: number | undefined;
    for (const slice of jsonSlices(value)) {
      if (crc !== undefined) yield;
      crc = this.deps.host.checksums.crc32(slice, crc);
    }
    return crc ?? 0;
  }

  private startAt(appliedTo: number, lastRecord: number | undefined): void {
    this.appliedTo = appliedTo;
    this.lastRecord = lastRecord;
    this.hasDiverged = false;
    this.openReader = undefined;
  }

  private apply(record: StoredMessage): void {
    const { topic, physicalOffset: offset } = record;
    if (offset < this.appliedTo) return;
    this.deps.store.reads.attempt(() => this.beforeChange(offset));
    if (this.systemTopics.has(topic) && !isSystemRecord(record)) {
      this.deps.host.log.warn({ topic, offset }, 'ignoring a record that a client wrote to a system topic');
    } else if (topic === this.progressTopic) {
      this.reporting(record, () => this.advance(record));
    } else {
      this.reporting(record, () => this.machine.apply?.(record, this.progress));
    }
    this.appliedTo = endOf(record);
    this.lastRecord = Math.max(this.lastRecord ?? 0, offset);
  }

  private advance(record: StoredMessage): void {
    if (endOf(record) <= this.progressAt) return;
    const progress = JSON.parse(String(record.body)) as Progress;
    // The record comes from the first BatonMQ master after a Java master. This replica may have polled the Java master
    // later than that broker did, and `advance` cannot bring back the state that the later progress has discarded.
    if (this.isImported && this.machine.advance !== undefined && !isEqual(progress, this.progress)) {
      this.hasDiverged = true;
    } else {
      this.machine.advance?.(progress, this.progress);
    }
    this.setProgress(progress, endOf(record), false);
  }

  /**
   * Runs `use`, and skips the record if it fails. Applying is deterministic, so the record fails on every replica, and
   * retrying would stop this feature in the whole group. Errors of the disk or the store are rethrown instead: they
   * concern only this replica, whose state would differ from the others' if it skipped the record.
   */
  private reporting({ topic, physicalOffset: offset }: StoredMessage, use: () => void): void {
    try {
      use();
    } catch (error) {
      if (error instanceof HostError || error instanceof StoreError) throw error;
      this.deps.host.log.error({ topic, offset, ...errorFields(error) }, 'skipping a record that cannot be applied');
    }
  }

  private lastProgressRecord(): { readonly record: StoredMessage; readonly progress: Progress } | undefined {
    const { store } = this.deps;
    const first = store.queueOffsetAt(this.progressTopic, 0, this.progressAt);
    for (let offset = store.maxOffsetInQueue(this.progressTopic, 0) - 1; offset >= first; offset--) {
      const [record] = readQueue(store, this.progressTopic, 0, offset, 1).records;
      if (record === undefined || !isSystemRecord(record)) continue;
      let progress: Progress | undefined;
      this.reporting(record, () => {
        progress = JSON.parse(String(record.body)) as Progress;
      });
      if (progress !== undefined) return { record, progress };
    }
    return undefined;
  }
}

const isEqual = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);
