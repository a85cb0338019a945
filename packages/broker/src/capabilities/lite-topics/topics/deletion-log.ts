import { errorFields, type Scope } from '@batonmq/host';
import { ChurnSet, TaskScheduler, type Steps } from '@batonmq/host/internals';
import { LITE_PREFIX, SYSTEM_PREFIX } from '@batonmq/message';
import type { BrokerCore } from '../../../core/core';
import { appendRecord, readRecord } from '../system-record';

export const DELETION_TOPIC = `${SYSTEM_PREFIX}BATON_LITE_DELETIONS`;

/** Deletes each of the LMQs, unless it has a record at or after the log offset `below`. */
interface Deletion {
  readonly below: number;
  readonly queues: readonly string[];
}

/** Crash recovery restores mostly what was deleted last, so these records are replayed before the broker serves. */
const REPLAYED_AT_START = 200;
const RETRY_MS = 5000;

/**
 * Replicates the deletion of LMQs through the commit log. Every replica applies a record when the store dispatches it,
 * in order with the messages around it. Applying one again has no effect.
 */
export class DeletionLog {
  /** On the master: the LMQs in records that are not applied yet. */
  private readonly pending = new ChurnSet<string>();
  /** The log end when this broker became master. Below it there may be records that are not applied yet. */
  private inheritedEnd = 0;
  private isRunning = false;
  private isReplayed = false;
  private cancelRetry = (): void => {};
  /** Later records are applied as they are dispatched. */
  private replayedBelow = 0;

  /** @param onDeleted called on every replica */
  constructor(
    private readonly core: Pick<BrokerCore, 'host' | 'store' | 'state'>,
    private readonly onDeleted: (queues: readonly string[]) => void,
  ) {
    core.state.addLongLived({
      name: 'lite-deletions',
      input: {
        topic: DELETION_TOPIC,
        from: () => (this.isRunning ? this.replayedBelow : undefined),
        apply: ({ body }) => this.apply(JSON.parse(String(body)) as Deletion),
        applied: () => {
          this.replayedBelow = core.store.dispatchedOffset();
        },
      },
      rewind: (offset) => {
        this.replayedBelow = Math.min(this.replayedBelow, offset);
      },
      digest: () => (this.isReplayed ? this.digest() : undefined),
    });
  }

  /** Replays the retained records, newest first: recovery, or a rebuild of the index, may have restored their LMQs. */
  start(): void {
    this.isRunning = true;
    this.replayedBelow = this.core.store.dispatchedOffset();
    void this.replayAll();
  }

  private async replayAll(): Promise<void> {
    const { host, store } = this.core;
    const end = store.maxOffsetInQueue(DELETION_TOPIC, 0);
    try {
      const lastAt =
        end > store.minOffsetInQueue(DELETION_TOPIC, 0) ? store.logOffsetOf(DELETION_TOPIC, 0, end - 1) : -1;
      // A rebuild of the LMQ index waits at a damaged record, although this topic's queue goes further.
      const isRebuilding = lastAt >= store.dispatchedOffset();
      await this.run(this.replay(end));
      if (isRebuilding) {
        await store.whenDispatched(lastAt + 1);
        await this.run(this.replay(store.maxOffsetInQueue(DELETION_TOPIC, 0)));
      }
      this.isReplayed = true;
    } catch (error) {
      if (!this.isRunning) return;
      host.log.warn({ ...errorFields(error) }, 'failed to replay deletions of lite topics; retrying');
      this.cancelRetry = host.timers.after(RETRY_MS, () => void this.replayAll());
    }
  }

  private async run(steps: Steps<void>): Promise<void> {
    for (let count = 0; count < REPLAYED_AT_START; count++) if (steps.next().done) return;
    await new TaskScheduler(this.core.host.timers).run(steps, () => this.isRunning);
  }

  stop(): void {
    this.isRunning = false;
    this.cancelRetry();
  }

  lead(scope: Scope): void {
    this.inheritedEnd = this.core.store.log.maxOffset();
    scope.onEnd(() => {
      this.pending.clear();
      this.inheritedEnd = 0;
    });
  }

  /** False if `isPending` is false for every LMQ. */
  get hasPending(): boolean {
    return this.pending.size > 0 || this.core.store.dispatchedOffset() < this.inheritedEnd;
  }

  /** Whether a deletion of the LMQ may be in the log without being applied. Its next offset is unknown until then. */
  isPending(queue: string): boolean {
    return this.pending.has(queue) || this.core.store.dispatchedOffset() < this.inheritedEnd;
  }

  /** Deletes the LMQs, except those with a record that is not visible yet. @throws RequestRejected SYSTEM_BUSY */
  append(queues: readonly string[]): void {
    const { store, host } = this.core;
    const deletion: Deletion = { below: store.dispatchedOffset(), queues };
    appendRecord(store, host.clock, { topic: DELETION_TOPIC }, deletion);
    for (const queue of queues) this.pending.add(queue);
  }

  private *replay(end: number): Steps<void> {
    for (const deletion of this.retained(end)) {
      this.delete(deletion);
      yield;
    }
  }

  /**
   * A hash of what the retained deletions have yet to delete. A replica may lack more: a truncation restores no LMQ.
   */
  private digest(): number {
    const { host, store } = this.core;
    const left = [...this.retained(store.maxOffsetInQueue(DELETION_TOPIC, 0))].flatMap((one) => this.affectedBy(one));
    return host.checksums.crc32(Buffer.from(left.join()));
  }

  /** Newest first. @throws StoreError RECORD_DAMAGED */
  private *retained(end: number): Generator<Deletion> {
    const { store } = this.core;
    for (let offset = end - 1; offset >= store.minOffsetInQueue(DELETION_TOPIC, 0); offset--) {
      const record = readRecord<Deletion>(store, DELETION_TOPIC, store.logOffsetOf(DELETION_TOPIC, 0, offset));
      if (record !== undefined) yield record.value;
    }
  }

  private apply(deletion: Deletion): void {
    this.delete(deletion);
    for (const queue of deletion.queues) this.pending.delete(queue);
  }

  private delete(deletion: Deletion): void {
    const deleted = this.affectedBy(deletion);
    for (const queue of deleted) this.core.store.forgetTopic(queue, deletion.below);
    if (deleted.length > 0) this.onDeleted(deleted);
  }

  private affectedBy({ below, queues }: Deletion): string[] {
    const { store } = this.core;
    return queues.filter((queue) => {
      const end = queue.startsWith(LITE_PREFIX) ? store.maxOffsetInQueue(queue, 0) : 0;
      return end > 0 && (store.minOffsetInQueue(queue, 0) >= end || store.logOffsetOf(queue, 0, end - 1) < below);
    });
  }
}
