import { errorFields, textOf } from '@batonmq/host';
import { OffsetWaiters } from '../log/offset-waiters';
import type { PutService } from '../put/put-service';
import type { StoreComponents } from '../store/store-components';
import type { StoreState } from '../store/store-state';
import type { TickScheduler } from '../store/tick-scheduler';
import { DISPATCH_PER_TICK } from './dispatch-cost';

/** Tracks the confirm offset and dispatches records up to it. */
export class DispatchService {
  /** Whether the last run used up its budget. */
  isBehind = false;
  private confirm = 0;
  private readonly waiters = new OffsetWaiters();

  constructor(
    private readonly deps: StoreComponents,
    private readonly state: StoreState,
    private readonly tickScheduler: TickScheduler,
    private readonly putService: PutService,
  ) {
    deps.table.unsyncedDeletions.onSynced = () => state.phase === 'started' && this.retry();
  }

  /** In controller mode, the value last set. Otherwise the written (ASYNC_FLUSH) or synced (SYNC_FLUSH) offset. */
  confirmOffset(): number {
    return this.deps.options.enableControllerMode ? this.confirm : this.putService.durableEnd;
  }

  setConfirmOffset(offset: number): void {
    const { commitLog, host } = this.deps;
    if (offset > commitLog.end) host.halt(`the confirm offset ${offset} is beyond the log end ${commitLog.end}`);
    this.confirm = offset;
    if (offset > this.deps.dispatcher.position) this.tickScheduler.schedule();
  }

  /** Sets the initial confirm offset after recovery. */
  beginAt(confirmOffset: number): void {
    this.confirm = confirmOffset;
  }

  /** Dispatches one tick's batch of records. */
  run(): void {
    const { state } = this;
    const { dispatcher, host, options } = this.deps;
    this.isBehind = false;
    if (state.truncating) return;
    // A failed truncation can leave the position above the confirm offset, but it must not advance there.
    const limit = Math.max(this.confirmOffset(), dispatcher.position, this.deps.commitLog.min);
    try {
      this.isBehind = dispatcher.run(this.confirmOffset(), DISPATCH_PER_TICK);
      state.queueFailure = undefined;
      if (this.isBehind) this.tickScheduler.schedule();
    } catch (error) {
      // The record stays undispatched and is retried, so no unit is skipped.
      if (state.queueFailure === undefined) host.log.error({ ...errorFields(error) }, 'dispatch failed; retrying');
      state.queueFailure = `queues cannot be written: ${textOf(error)}`;
    }
    if (dispatcher.position > limit) {
      host.halt(`dispatch reached ${dispatcher.position}, beyond the confirmed ${limit}`);
    }
    this.waiters.reach(dispatcher.position);
    if (options.enableControllerMode) this.writeConfirmOffset();
  }

  retry(): void {
    if (this.deps.dispatcher.position < this.confirmOffset()) this.tickScheduler.schedule();
  }

  private writeConfirmOffset(): void {
    const { checkpoint, host } = this.deps;
    try {
      checkpoint.writeConfirmOffset(this.confirm);
    } catch (error) {
      host.log.error({ ...errorFields(error) }, 'writing the checkpoint failed');
    }
  }

  when(offset: number): Promise<void> {
    return offset <= this.deps.dispatcher.position ? Promise.resolve() : this.waiters.wait(offset);
  }

  /**
   * Durably lowers the checkpoint before a truncation to `offset`. Timestamps are lowered too, because the replacement
   * records may be older than the truncated ones.
   * @param timestamp storeTimestamp of a retained record
   * @throws HostError
   */
  async lowerCheckpoint(offset: number, timestamp: number): Promise<void> {
    const { checkpoint, dispatcher, appender } = this.deps;
    const tooHigh = checkpoint.mayExceed(offset);
    this.confirm = Math.min(this.confirm, offset);
    if (tooHigh) checkpoint.confirmOffset = this.confirmOffset();
    // New records must not get an earlier timestamp than any retained record.
    appender.lastTimestamp = Math.max(appender.lastTimestamp, dispatcher.lastTimestamp);
    dispatcher.lastTimestamp = Math.min(dispatcher.lastTimestamp, timestamp);
    const lowered = [checkpoint.lowerTimestamps(timestamp), checkpoint.lowerDurableEnd(offset)];
    if (lowered.includes(true) || tooHigh) await checkpoint.save();
  }

  truncateTo(offset: number): void {
    this.confirm = Math.min(this.confirm, offset);
    if (this.deps.options.enableControllerMode) this.writeConfirmOffset();
  }

  end(error: Error): void {
    this.waiters.fail(error);
  }
}
