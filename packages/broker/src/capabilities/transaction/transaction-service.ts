import { declareLimit, type Scope } from '@batonmq/host';
import { HALF_TOPIC, OP_TOPIC } from '@batonmq/message';
import { Pool, type Reservation } from '@batonmq/remoting/internals';
import type { BrokerCore } from '../../core/core';
import { ensureTopic } from '../../core/topics/create-topic';
import type { StateHandle } from '../../state/derived-state';
import type { Half } from './half-message';
import { OpenTransactions, type ResolvedBelow } from './open-transactions';
import type { Outcome } from './outcome';
import { TransactionLeader } from './transaction-leader';

/** Maximum number of open transactions. */
const MAX_OPEN = 100_000;

/** Gives request handlers access to the transactions, also while a new master is still applying the log. */
export class TransactionService {
  private readonly open: OpenTransactions<TransactionLeader>;
  private readonly state: StateHandle<ResolvedBelow, TransactionLeader>;
  /** By half queue offset. Inherited transactions have none. */
  private readonly reservations = new Map<number, Reservation>();
  private readonly charged: Pool;
  /** The half queue offsets of the transactions that have given their room to new ones, in that order. */
  private readonly displaced = new Set<number>();
  private readonly waiting: (() => void)[] = [];

  constructor(private readonly deps: Pick<BrokerCore, 'host' | 'store' | 'topics' | 'offsets' | 'role' | 'state'>) {
    this.charged = new Pool(deps.host.limits, declareLimit('openTransactions'), MAX_OPEN);
    this.open = new OpenTransactions(deps, (log, progress) => {
      this.wakeAll();
      return new TransactionLeader(deps, this.open, log, progress);
    });
    this.state = deps.state.add(this.open);
  }

  lead(scope: Scope): void {
    scope.onEnd(() => {
      for (const offset of this.reservations.keys()) this.release(offset);
      this.displaced.clear();
      this.wakeAll();
    });
  }

  /** Undefined unless this broker is master and knows the transactions of all earlier masters. */
  get leader(): TransactionLeader | undefined {
    return this.state.leader;
  }

  /** Inherited transactions are charged to no user, but take room. */
  hasRoomFor(user: string | undefined): boolean {
    const { charged, displaced, open } = this;
    for (const offset of displaced) {
      if (open.halves.has(offset)) break;
      displaced.delete(offset);
    }
    charged.capacity = MAX_OPEN - Math.max(0, open.halves.size - displaced.size - charged.used);
    return charged.hasRoom(user);
  }

  /** @throws RequestRejected SYSTEM_BUSY */
  requireRoomFor(user: string | undefined): void {
    if (!this.hasRoomFor(user)) this.charged.requireRoom(user);
  }

  /** Frees the room of a transaction at once, because its discard may have to wait for the disk. */
  displace({ offset }: Half): void {
    this.release(offset);
    this.displaced.add(offset);
  }

  isDisplaced({ offset }: Half): boolean {
    return this.displaced.has(offset);
  }

  /** Applies the records that are dispatched, so that the transactions that they end hold no log. */
  catchUp(): void {
    this.state.catchUp();
  }

  /**
   * Resolves after recovery or on losing the master role; check `leader` next. The caller charges its user for the
   * wait.
   */
  whenReady(): Promise<void> {
    if (!this.deps.role.isMaster || this.leader !== undefined) return Promise.resolve();
    return new Promise((resolve) => this.waiting.push(resolve));
  }

  /** Creates the half and op topics if they are missing. */
  makeTopics(): void {
    for (const topic of [HALF_TOPIC, OP_TOPIC]) ensureTopic(this.deps.topics, topic, 1);
  }

  /** Keeps the sender's reservation until the transaction at this half queue offset ends. */
  opened(offset: number, reservation: Reservation): void {
    this.release(offset);
    this.reservations.set(offset, reservation);
    this.charged.add(reservation.user, 1);
  }

  /** See `TransactionLeader.end`. */
  ended(half: Half, outcome: Outcome): number | undefined {
    this.release(half.offset);
    return this.leader?.end(half, outcome);
  }

  private release(offset: number): void {
    const reservation = this.reservations.get(offset);
    if (reservation === undefined) return;
    this.reservations.delete(offset);
    this.charged.add(reservation.user, -1);
    reservation.release();
  }

  private wakeAll(): void {
    for (const wake of this.waiting.splice(0)) wake();
  }
}
