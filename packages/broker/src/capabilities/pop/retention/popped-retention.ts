import { NotCached } from '@batonmq/broker-store/internals';
import { errorFields } from '@batonmq/host';
import { TIMER_TOPIC } from '@batonmq/message';
import type { BrokerCore } from '../../../core/core';
import type { LongLivedState } from '../../../state/long-lived-state';
import type { PopDeps, PopService } from '../pop-service';
import { POINT_TAG } from '../records/revive-message';
import { CheckpointScanner } from './checkpoint-scanner';

export const POPPED_STATE = 'popped-messages';

/** Batches per queue that are read in one tick. */
const BATCHES_PER_TICK = 8;
/** More than the slot of a timer message can lie behind its time. */
const SLOT_MARGIN_MS = 5000;

/**
 * Keeps popped messages in the commit log until their checkpoint is processed or their FIFO lock is released.
 *
 * A checkpoint has only the offsets of its messages. If retention deleted an old message while a consumer was
 * processing it, the message could not be redelivered. Checkpoints and locks are read from the log, so this works on
 * every replica and after a restart. Nothing is read until retention asks.
 */
export class PoppedRetention implements LongLivedState {
  readonly name = POPPED_STATE;
  /**
   * A nearly full disk may delete popped messages anyway. A group that lags always has an old message in flight, so
   * keeping those messages unconditionally would let that group fill the disk.
   */
  readonly yieldsToForcedCleaning = true;
  private timed: CheckpointScanner | undefined;
  private delivered: CheckpointScanner[] = [];

  constructor(
    private readonly deps: Pick<PopDeps, 'host' | 'store' | 'topics' | 'compile'>,
    private readonly service: PopService,
    private readonly core: Pick<BrokerCore, 'pendingTimers' | 'kept'>,
  ) {}

  readonly refresh = (): boolean | Promise<boolean> => {
    const stepsBefore = this.finishedSteps();
    try {
      return !this.readSome(this.pendingScanners());
    } catch (error) {
      // `neededFrom` meets any other error too, and reports it.
      if (!(error instanceof NotCached)) return false;
      // A reader that keeps passing on this error counts as stuck, and then blocks the event loop until it is done.
      if (this.finishedSteps() === stepsBefore) throw error;
      return error.loaded.then(() => true);
    }
  };

  neededFrom(): number {
    return Math.max(this.core.kept.savedBelow, this.oldestPopped());
  }

  /** Claims the whole log while more checkpoints are unread than one tick can take. */
  private oldestPopped(): number {
    const { store, host } = this.deps;
    const { orderInfo, inFlightBatches } = this.service;
    try {
      const scanners = this.pendingScanners();
      if (!this.readSome(scanners)) return 0;
      const lowest = Math.min(orderInfo.lowestLogOffset(), ...scanners.map(({ needed }) => needed));
      // These checkpoints are still buffered, or not dispatched yet.
      const uncommitted = store.reads.map([...inFlightBatches.uncommitted()], ({ topic, queueId, committed = 0 }) =>
        store.logOffsetOf(topic, queueId, committed),
      );
      return uncommitted.reduce((a, b) => Math.min(a, b), lowest);
    } catch (error) {
      if (error instanceof NotCached) throw error;
      host.log.error({ ...errorFields(error) }, 'failed to read pop checkpoints; keeping expired log files');
      return 0;
    }
  }

  rewind(): void {
    this.timed = undefined;
    this.delivered = [];
  }

  private finishedSteps(): number {
    return this.delivered.reduce((sum, scanner) => sum + scanner.finishedSteps, this.timed?.finishedSteps ?? 0);
  }

  /** A checkpoint waits in the timer topic, and then in its revive queue. */
  private pendingScanners(): CheckpointScanner[] {
    const { store, topics } = this.deps;
    const { reviveTopic } = this.service;
    this.timed ??= new CheckpointScanner(store, TIMER_TOPIC, 0, reviveTopic);
    const { pendingTimers } = this.core;
    this.timed.skipTo(pendingTimers.oldestOffset());
    // Otherwise one long timer would keep the messages of all later checkpoints, and could not be moved itself.
    this.timed.forget(
      ({ writtenAt, dueMs }) => (pendingTimers.earliestSlotMs(writtenAt + 1) ?? -Infinity) > dueMs + SLOT_MARGIN_MS,
    );
    for (let queueId = this.delivered.length; queueId < (topics.get(reviveTopic)?.readQueueNums ?? 0); queueId++) {
      this.delivered.push(new CheckpointScanner(store, reviveTopic, queueId, reviveTopic));
    }
    const unprocessed = this.service.oldestUnprocessed();
    for (const scanner of this.delivered) scanner.skipTo(unprocessed);
    return [this.timed, ...this.delivered];
  }

  /** @returns whether all scanners have reached their ends */
  private readSome(scanners: readonly CheckpointScanner[]): boolean {
    const onlyPoints = this.deps.compile('TAG', POINT_TAG);
    for (let batch = 0; batch < BATCHES_PER_TICK; batch++) {
      if (scanners.map((scanner) => scanner.read(onlyPoints)).every(Boolean)) return true;
    }
    return false;
  }
}
