import type { MessageStore } from '@batonmq/broker-store';
import { HALF_TOPIC } from '@batonmq/message';
import { LRUCache } from '@batonmq/host/lru-cache';
import { Countdown } from '../../state/countdown';
import type { Leader, LeaderLog } from '../../state/state-machine';
import { opMessage, type Half } from './half-message';
import type { OpenTransactions, ResolvedBelow } from './open-transactions';
import type { Outcome } from './outcome';

const STEP_MS = 200;
const OPS_PER_STEP = 1000;
/** Far more than can be replaced while one search of the log waits for the disk. */
const MAX_REPLACED_OUTCOMES = 100_000;
/** A rebuild replays about this many resolved transactions. */
const HALVES_PER_PROGRESS = 10_000;

/** What this master knows about an unresolved half message. */
export interface Checks {
  /** The number of transaction checks sent. */
  count: number;
  /** The round of the last one. */
  lastRound?: number;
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
  /** Ended transactions whose op message could not be written yet, by half queue offset. */
  private readonly unwritten = new Map<number, { readonly half: Half; readonly outcome: Outcome }>();
  /** The outcomes that have replaced earlier ones, by half queue offset. A search that is running would miss them. */
  private readonly replaced = new LRUCache<number, Outcome>({
    maxSize: MAX_REPLACED_OUTCOMES,
    sizeCalculation: () => 1,
  });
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
    let opsLeft = OPS_PER_STEP;
    for (const { half, outcome } of this.unwritten.values()) {
      if (opsLeft-- === 0 || this.end(half, outcome) === undefined) break;
    }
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

  /** Whether the transaction was committed, rolled back, discarded or moved. */
  hasEnded({ offset, physicalOffset }: Half): boolean {
    if (this.isEnding(offset)) return true;
    return !this.state.halves.has(offset) && physicalOffset < this.log.appliedOffset;
  }

  /** The open transactions, oldest first. */
  *open(): IterableIterator<Half> {
    for (const half of this.state.halves.values()) if (!this.isEnding(half.offset)) yield half;
  }

  /** The number of checks of an open transaction. Unlike `checksOf`, it does not start to track it. */
  countOf(half: Half): number {
    return this.checks.get(half)?.count ?? 0;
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
   * Records an outcome. Call in the tick that stored the real message, so that the two records are adjacent.
   * @returns the op message's log end offset; undefined if the write will be retried
   */
  end(half: Half, outcome: Outcome): number | undefined {
    if (this.hasEnded(half)) this.replaced.set(half.offset, outcome);
    const result = this.deps.store.putReserved(opMessage(half, outcome, this.log.now().wallMs));
    if (result.status !== 'PUT_OK') {
      this.unwritten.set(half.offset, { half, outcome });
      return undefined;
    }
    this.unwritten.delete(half.offset);
    // An entry for an earlier outcome would keep its place in the order.
    this.unapplied.delete(half.offset);
    this.unapplied.set(half.offset, result.endOffset);
    return result.endOffset;
  }

  /** The latest outcome of a transaction, if a search of the log might not find it. */
  knownOutcomeOf({ offset }: Half): Outcome | undefined {
    return this.unwritten.get(offset)?.outcome ?? this.replaced.get(offset);
  }

  private isEnding(offset: number): boolean {
    return this.unapplied.has(offset) || this.unwritten.has(offset);
  }
}
