import { textOf } from '@batonmq/host';
import { StoreError } from '../errors';
import { Listeners } from '../dispatch/dispatcher';
import { formatOfMark } from '../format/system-mark';
import { LogFlusher } from '../log/log-flusher';
import { OffsetWaiters } from '../log/offset-waiters';
import { type StoreComponents, lastTimestamp } from '../store/store-components';
import type { SpaceClass, StoreState } from '../store/store-state';
import type { TickScheduler } from '../store/tick-scheduler';
import { type BatchInput, type MessageInput, type PutResult, putFailure } from './messages';

/** Handles puts, writes them once per tick, and tracks their durability. */
export class PutService {
  /** Notified with the log end once per tick in which the log grew. */
  readonly appended: Listeners<[maxOffset: number]>;
  readonly flusher: LogFlusher;
  putCount = 0;
  putBytes = 0;
  putRejected = 0;
  /** The log end last reported to listeners. */
  notifiedEnd = 0;
  /** Called after each sync, with SYNC_FLUSH only. */
  readonly synced: Listeners<[]>;
  private readonly durable = new OffsetWaiters();
  private readonly sync: boolean;

  constructor(
    private readonly deps: StoreComponents,
    private readonly state: StoreState,
    private readonly tickScheduler: TickScheduler,
    private readonly onFailedSync: () => void,
  ) {
    const { host, options, commitLog } = deps;
    this.sync = options.flushDiskType === 'SYNC_FLUSH';
    this.appended = new Listeners(host.log);
    this.synced = new Listeners(host.log);
    this.flusher = new LogFlusher(
      host,
      commitLog,
      options,
      () => lastTimestamp(deps),
      () => this.onFlushed(),
    );
  }

  put(message: MessageInput, maxBodyBytes: number, space: SpaceClass): PutResult {
    const unavailable = this.state.notWritableReason(space);
    return this.counted(
      unavailable === undefined ? this.append(message, maxBodyBytes) : putFailure('SERVICE_NOT_AVAILABLE', unavailable),
    );
  }

  /** Not counted in the message statistics. */
  putReserved(message: MessageInput): PutResult {
    const unavailable = this.state.notWritableReason('reserved');
    if (unavailable !== undefined) return putFailure('SERVICE_NOT_AVAILABLE', unavailable);
    if (!this.tickScheduler.pending) this.tickScheduler.schedule();
    return this.append(message, Infinity);
  }

  putBatch(batch: BatchInput): PutResult {
    const unavailable = this.state.notWritableReason();
    return this.counted(
      unavailable === undefined ? this.deps.appender.putBatch(batch) : putFailure('SERVICE_NOT_AVAILABLE', unavailable),
    );
  }

  private append(message: MessageInput, maxBodyBytes: number): PutResult {
    const { format, appender } = this.deps;
    try {
      format.raiseTo(formatOfMark(message.preparedTransactionOffset));
    } catch (error) {
      return putFailure('SERVICE_NOT_AVAILABLE', `cannot record the store's new format: ${textOf(error)}`);
    }
    return appender.put(message, maxBodyBytes);
  }

  private counted(result: PutResult): PutResult {
    if (result.status === 'PUT_OK') {
      this.putCount += result.count;
      this.putBytes += result.endOffset - result.physicalOffset;
      if (!this.tickScheduler.pending) this.tickScheduler.schedule();
    } else {
      this.putRejected++;
      // The previous file was completed with a blank record, which the slaves need before one of them can take over.
      if (result.status === 'CREATE_MAPPED_FILE_FAILED') this.tickScheduler.schedule();
    }
    return result;
  }

  /** Writes this tick's appends and notifies waiters and listeners. */
  endTick(): void {
    const { commitLog } = this.deps;
    try {
      commitLog.writeUnlessHeld();
    } catch (error) {
      this.durable.fail(error as Error);
      return;
    }
    const written = commitLog.writtenEnd;
    this.flusher.written();
    if (!this.sync) this.durable.reach(written);
    if (written !== this.notifiedEnd) {
      this.notifiedEnd = written;
      this.appended.call(written);
    }
  }

  private onFlushed(): void {
    const { commitLog, checkpoint, options } = this.deps;
    if (commitLog.failed !== undefined) {
      this.onFailedSync();
      this.durable.fail(commitLog.failed);
      return;
    }
    checkpoint.logTimestamp = this.flusher.flushedTimestamp;
    if (!this.sync) return;
    this.durable.reach(this.flusher.flushed);
    this.synced.call();
    // Listeners have yet to hear of the appends that this sync has held back.
    if (!options.enableControllerMode || commitLog.end !== this.notifiedEnd) this.tickScheduler.schedule();
  }

  /** The offset up to which `whenDurable` resolves immediately. */
  get durableEnd(): number {
    return this.sync ? this.flusher.flushed : this.deps.commitLog.writtenEnd;
  }

  whenDurable(endOffset: number): Promise<void> {
    const { commitLog } = this.deps;
    if (commitLog.failed !== undefined) return Promise.reject(commitLog.failed);
    if (endOffset <= this.durableEnd) return Promise.resolve();
    if (this.state.phase !== 'started') {
      return Promise.reject(new StoreError('STORE_STOPPED', 'the store is not started'));
    }
    if (this.sync && endOffset <= commitLog.writtenEnd) this.flusher.written();
    return this.durable.wait(endOffset);
  }

  /** Rejects the waiters above `offset` after a truncation. */
  truncateTo(offset: number, timestamp: number): void {
    this.durable.failAbove(offset, new StoreError('STORE_STOPPED', `the log was truncated to ${offset}`));
    this.flusher.resetTo(offset, timestamp);
    this.notifiedEnd = offset;
  }

  /** Rejects all waiters on shutdown. */
  end(error: Error): void {
    this.durable.fail(error);
  }
}
