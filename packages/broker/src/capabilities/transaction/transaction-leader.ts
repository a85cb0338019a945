import type { MessageStore } from '@batonmq/broker-store';
import { HALF_TOPIC } from '@batonmq/message';
import { Countdown } from '../../state/countdown';
import type { Leader, LeaderLog } from '../../state/state-machine';
import { opMessage, type Half } from './half-message';
import type { OpenTransactions, ResolvedBelow } from './open-transactions';

const STEP_MS = 200;
const MAX_OFFSETS_PER_OP = 1000;
/** A rebuild replays about this many resolved transactions. */
const HALVES_PER_PROGRESS = 10_000;

/** What this master knows about an unresolved half message. */
export interface Checks {
  /** The number of transaction checks sent. */
  count: number;
  /** The id of the connection that was chosen for the last one. */
  lastPeerId?: number;
  /** The monotonic time at which it first considered a check. */
  readonly seenMs: number;
  /** Until the first check. */
  readonly countdown: Countdown;
}

/**
 * Ends transactions on the master. One counts as ended at once, which prevents a second commit, and leaves
 * `OpenTransactions` when its op message is confirmed.
 * @source TransactionalOpBatchService
 */
export class TransactionLeader implements Leader<ResolvedBelow> {
  /** The log end offsets of the op messages that are not applied yet, ascending, by half queue offset. */
  private readonly unapplied = new Map<number, number>();
  /** Ended transactions whose op message could not be written yet. */
  private readonly unwritten = new Set<number>();
  private readonly checks = new WeakMap<Half, Checks>();
  private halvesAtProgress: number;

  constructor(
    private readonly deps: { readonly store: MessageStore },
    private readonly state: OpenTransactions,
    readonly log: LeaderLog,
    public progress: ResolvedBelow | undefined,
  ) {
    this.halvesAtProgress = deps.store.queueOffsetAt(HALF_TOPIC, 0, progress ?? 0);
  }

  step(): number {
    const { appliedOffset } = this.log;
    if (this.unwritten.size > 0) this.writeOp();
    for (const [offset, end] of this.unapplied) {
      if (end > appliedOffset) break;
      this.unapplied.delete(offset);
    }
    const halves = this.deps.store.maxOffsetInQueue(HALF_TOPIC, 0);
    if (halves >= this.halvesAtProgress + HALVES_PER_PROGRESS) {
      this.halvesAtProgress = halves;
      this.progress = Math.min(this.state.neededFrom(), appliedOffset);
    }
    return STEP_MS;
  }

  /** Whether the transaction was committed, rolled back or discarded. */
  hasEnded({ offset, physicalOffset }: Half): boolean {
    if (this.isEnding(offset)) return true;
    return !this.state.halves.has(offset) && physicalOffset < this.log.appliedOffset;
  }

  /** The open transactions, oldest first. */
  *open(): IterableIterator<Half> {
    for (const half of this.state.halves.values()) if (!this.isEnding(half.offset)) yield half;
  }

  checksOf(half: Half): Checks {
    const known = this.state.halves.get(half.offset) ?? half;
    const checks = this.checks.get(known) ?? {
      count: 0,
      seenMs: this.log.now().monotonicMs,
      countdown: new Countdown(),
    };
    this.checks.set(known, checks);
    return checks;
  }

  /**
   * Records a commit, rollback or discard. Call in the tick that stored the real message, so that the two records are
   * adjacent.
   * @returns the op message's log end offset; undefined if the write will be retried
   */
  end(offset: number): number | undefined {
    this.unwritten.add(offset);
    return this.writeOp();
  }

  private isEnding(offset: number): boolean {
    return this.unapplied.has(offset) || this.unwritten.has(offset);
  }

  private writeOp(): number | undefined {
    const { store } = this.deps;
    const offsets = [...this.unwritten].slice(0, MAX_OFFSETS_PER_OP);
    const result = store.putReserved(opMessage(offsets, { host: '127.0.0.1', port: 0 }, this.log.now().wallMs));
    if (result.status !== 'PUT_OK') return undefined;
    for (const offset of offsets) {
      this.unwritten.delete(offset);
      this.unapplied.set(offset, result.endOffset);
    }
    return this.unwritten.size === 0 ? result.endOffset : undefined;
  }
}
