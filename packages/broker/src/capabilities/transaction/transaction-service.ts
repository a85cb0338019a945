import { textOf, type Scope } from '@batonmq/host';
import { decodeMessage, HALF_TOPIC, OP_TOPIC, type StoredMessage } from '@batonmq/message';
import type { Reservation } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import { ensureTopic } from '../../core/topics/create-topic';
import { TRANSACTION_GROUP, halfOf, offsetsOf, opMessage } from './half-message';
import { TransactionTracker } from './transaction-tracker';

/** The transaction state for one period as master. */
export interface MasterState {
  readonly tracker: TransactionTracker;
  /** Half messages below this offset predate the period and may already be committed. */
  readonly logEnd: number;
}

const READ_MS = 200;
const BATCH = 32;
const BATCH_BYTES = 4 << 20;
const MESSAGES_PER_TICK = 1024;
/** Maximum number of END_TRANSACTION requests waiting for recovery. Later checks resolve the rejected ones. */
const MAX_WAITING = 10_000;
/** Maximum number of open transactions. */
const MAX_OPEN = 100_000;

/**
 * Consumes the half and op queues on the master and derives the open transactions from the log alone. Progress is
 * stored as consumer offsets, as in Java brokers, and never passes the durable part of the log.
 * @source TransactionalMessageServiceImpl, TransactionalOpBatchService
 */
export class TransactionService {
  private current: MasterState | undefined;
  private isLoaded = false;
  /** The next op queue offset to read. The tracker's offset covers only durable op messages. */
  private opPosition = 0;
  /** Op messages that are read but not yet durable. */
  private unsafe: { readonly end: number; readonly offset: number; readonly ended: readonly number[] }[] = [];
  /** Ended transactions whose op message could not be written yet. */
  private unwrittenOps: number[] = [];
  /** By half queue offset. The log does not name senders, so inherited transactions have none. */
  private readonly reservations = new Map<number, Reservation>();
  private waiting: (() => void)[] = [];

  constructor(private readonly deps: Pick<BrokerCore, 'host' | 'store' | 'topics' | 'offsets'>) {}

  /** Called on becoming master, after the consumer offsets have been clamped. */
  lead(scope: Scope): void {
    const { store, offsets } = this.deps;
    const progress = (topic: string): number =>
      Math.max(offsets.query(topic, TRANSACTION_GROUP, 0) ?? 0, store.minOffsetInQueue(topic, 0), 0);
    this.opPosition = progress(OP_TOPIC);
    const state = (this.current = {
      tracker: new TransactionTracker(progress(HALF_TOPIC), this.opPosition),
      logEnd: store.log.maxOffset(),
    });
    this.isLoaded = false;
    scope.timers.after(0, () => this.tick(state, scope));
    scope.onEnd(() => this.clear());
  }

  private clear(): void {
    this.current = undefined;
    for (const reservation of this.reservations.values()) reservation.release();
    this.reservations.clear();
    this.unsafe = [];
    this.unwrittenOps = [];
    for (const wake of this.waiting.splice(0)) wake();
  }

  /** Undefined while this broker is not master. */
  get masterState(): MasterState | undefined {
    return this.current;
  }

  /** Whether recovery from the log is complete. */
  get ready(): boolean {
    return this.current !== undefined && this.isLoaded;
  }

  get isFull(): boolean {
    return (this.current?.tracker.openCount ?? 0) >= MAX_OPEN;
  }

  /**
   * Resolves after recovery, on losing the master role, or immediately if too many callers wait. Check `ready` next.
   */
  whenReady(): Promise<void> {
    if (this.current === undefined || this.isLoaded || this.waiting.length >= MAX_WAITING) return Promise.resolve();
    return new Promise((resolve) => this.waiting.push(resolve));
  }

  /** The commit log offset of the oldest unsettled half message; Infinity if there is none. Valid on every replica. */
  lowestNeededOffset(): number {
    const { store, offsets } = this.deps;
    return store.logOffsetOf(HALF_TOPIC, 0, offsets.query(HALF_TOPIC, TRANSACTION_GROUP, 0) ?? 0);
  }

  /** Creates the half and op topics if they are missing. */
  makeTopics(): void {
    for (const topic of [HALF_TOPIC, OP_TOPIC]) ensureTopic(this.deps.topics, topic, 1);
  }

  /** Keeps the sender's reservation until the transaction at this half queue offset ends. */
  opened(offset: number, reservation: Reservation): void {
    this.reservations.get(offset)?.release();
    this.reservations.set(offset, reservation);
  }

  /**
   * Records a commit, rollback or discard. Call in the same tick that stored the real message, so that the two records
   * are adjacent.
   * @returns the op message's log end offset; undefined if the write will be retried
   */
  ended(offset: number): number | undefined {
    this.current?.tracker.end(offset);
    this.reservations.get(offset)?.release();
    this.reservations.delete(offset);
    const end = this.putOp([offset]);
    if (end === undefined) this.unwrittenOps.push(offset);
    return end;
  }

  private putOp(offsets: readonly number[]): number | undefined {
    const { store, host } = this.deps;
    const result = store.put(opMessage(offsets, { host: '127.0.0.1', port: 0 }, host.clock.wallMs()));
    return result.status === 'PUT_OK' ? result.endOffset : undefined;
  }

  private tick(state: MasterState, scope: Scope): void {
    let more = false;
    try {
      more = this.read(state);
    } catch (error) {
      this.deps.host.log.error({ error: textOf(error) }, 'failed to read transaction queues; retrying');
    }
    scope.timers.after(more ? 0 : READ_MS, () => this.tick(state, scope));
  }

  /** @returns whether there is more to read now */
  private read({ tracker, logEnd }: MasterState): boolean {
    const { store, offsets } = this.deps;
    if (this.unwrittenOps.length > 0 && this.putOp(this.unwrittenOps) !== undefined) this.unwrittenOps = [];
    // Read the queues in step, so that recovery buffers neither. Checks start only after both are read.
    const more =
      (tracker.awaitsHalves && this.readHalves(tracker)) || this.readOps(tracker) || this.readHalves(tracker);
    this.settle(tracker);
    offsets.commit(HALF_TOPIC, TRANSACTION_GROUP, 0, tracker.halfProgress);
    offsets.commit(OP_TOPIC, TRANSACTION_GROUP, 0, tracker.opProgress);
    if (!more && !this.isLoaded && store.dispatchedOffset() >= logEnd) {
      this.isLoaded = true;
      for (const wake of this.waiting.splice(0)) wake();
    }
    return more;
  }

  private readOps(tracker: TransactionTracker): boolean {
    const take = (op: StoredMessage): void => {
      const ended = offsetsOf(op);
      for (const half of ended) tracker.end(half);
      this.unsafe.push({ end: op.physicalOffset + op.totalSize, offset: op.queueOffset, ended });
      this.opPosition = op.queueOffset + 1;
    };
    return this.readQueue(OP_TOPIC, this.opPosition, take, (offset) => (this.opPosition = offset));
  }

  private readHalves(tracker: TransactionTracker): boolean {
    const nowMs = this.deps.host.clock.monotonicMs();
    const take = (message: StoredMessage): void => tracker.readHalf(message.queueOffset, halfOf(message), nowMs);
    return this.readQueue(HALF_TOPIC, tracker.nextHalf, take, (offset) => tracker.skipHalvesTo(offset));
  }

  /** Applies the op messages that have become durable. */
  private settle(tracker: TransactionTracker): void {
    const { store } = this.deps;
    const safeEnd = Math.min(store.status().flushedOffset, store.dispatchedOffset());
    let count = 0;
    for (const { end, offset, ended } of this.unsafe) {
      if (end > safeEnd) break;
      tracker.readOp(offset, ended);
      count++;
    }
    if (count > 0) this.unsafe = this.unsafe.slice(count);
    if (this.unsafe.length === 0) tracker.skipOpsTo(this.opPosition);
  }

  /**
   * @param take called for each message
   * @param skip called with the next valid offset after a gap
   * @returns whether more messages may remain
   */
  private readQueue(
    topic: string,
    from: number,
    take: (message: StoredMessage) => void,
    skip: (offset: number) => void,
  ): boolean {
    const { store } = this.deps;
    let next = from;
    for (let count = 0; count < MESSAGES_PER_TICK;) {
      if (next >= store.maxOffsetInQueue(topic, 0)) return false;
      const found = store.scan(topic, 0, next, BATCH, BATCH_BYTES);
      for (const bytes of found.messages) {
        for (let at = 0; at < bytes.length; count++) {
          const message = decodeMessage(bytes, at);
          take(message);
          at += message.totalSize;
          next = message.queueOffset + 1;
        }
      }
      if (found.messages.length === 0 && found.nextBeginOffset <= next) return false;
      if (found.nextBeginOffset > next) skip((next = found.nextBeginOffset));
    }
    return true;
  }
}
