import type { Principal } from '@batonmq/auth';
import type { NodeAccess } from '@batonmq/auth/internals';
import type { Clock } from '@batonmq/host';
import type { Peer, RemotingCommand } from '@batonmq/remoting';
import { MemoryBudget, entryBytes, type Payer } from '@batonmq/remoting/internals';
import { SharedTable, type SharedTableDefinition } from './shared-table';
import { TimerShares } from './timer-shares';

/** Bounds how long a revoked user receives messages. RocketMQ's clients and proxy wait no longer by default. */
const MAX_AUTHORIZED_WAIT_MS = 20_000;

/** A user's share must have room for the largest response. */
const MIN_UNCONFIRMED_BYTES = 64 << 20;
const ANYONE: Principal = { username: undefined, isStillAllowed: () => true };

/** An admitted request and its connection. */
export interface Sender {
  readonly request: RemotingCommand;
  readonly peer: Peer;
}

/** Ties what the broker keeps after a request, such as a long poll or a registration, to the sender of that request. */
export class Tenants {
  readonly memory: MemoryBudget;
  readonly timers: TimerShares;
  /** Set by access control, if it is enabled. */
  access: Pick<NodeAccess['authorizer'], 'principalOf' | 'originOf' | 'alsoAllows'> | undefined;
  private readonly unconfirmed: MemoryBudget;
  private readonly tables: SharedTable[] = [];

  constructor(
    maxClientStateBytes: number,
    private readonly clock: Pick<Clock, 'monotonicMs' | 'wallMs'>,
  ) {
    this.memory = new MemoryBudget(maxClientStateBytes);
    this.timers = new TimerShares(clock);
    this.unconfirmed = new MemoryBudget(Math.max(maxClientStateBytes, MIN_UNCONFIRMED_BYTES));
  }

  /** Rejections by the memory budgets, the timer shares and all shared tables. */
  get rejections(): number {
    return this.tables.reduce(
      (sum, table) => sum + table.rejections,
      this.memory.rejections + this.unconfirmed.rejections + this.timers.rejections,
    );
  }

  /** Limits each user's part of a table, if access control is enabled. */
  share(definition: SharedTableDefinition): SharedTable {
    const table = new SharedTable(this.clock, () => this.access !== undefined, definition);
    this.tables.push(table);
    return table;
  }

  /** The sender of an admitted request. Verifies its signature again, so keep it off the path of a plain send. */
  principalOf(request: RemotingCommand, peer: Peer): Principal {
    return this.access?.principalOf(request, peer.remote) ?? ANYONE;
  }

  /** The user for whom an admitted request was sent; undefined without access control. */
  userOf(request: RemotingCommand): string | undefined {
    return this.access?.originOf(request);
  }

  /** Who is charged for what an admitted request leaves in memory. */
  payerOf(request: RemotingCommand, peer: Peer): Payer {
    return this.memory.payer(this.userOf(request), peer.id);
  }

  /**
   * Who is charged for what a request holds while it waits for replicas or clients, such as messages. Such a request is small and has
   * no response yet, so its connection applies no backpressure. The budget is separate, so that a full `memory` stops no consumer.
   */
  holderOf(request: RemotingCommand, peer: Peer): Payer {
    return this.unconfirmed.payer(this.userOf(request), peer.id);
  }

  /** Charges `holderOf` for the request and `extraBytes` until `work` ends. @throws RequestRejected SYSTEM_BUSY; what `work` throws */
  async holding<T>({ request, peer }: Sender, work: () => T | Promise<T>, extraBytes = 0): Promise<T> {
    const held = this.holderOf(request, peer).reserve(entryBytes(request) + extraBytes);
    try {
      return await work();
    } finally {
      held.release();
    }
  }

  /** How long a poll that asks for `wantedMs` may be suspended. It is authorized only on arrival. */
  waitMs(wantedMs: number): number {
    return this.access === undefined ? wantedMs : Math.min(wantedMs, MAX_AUTHORIZED_WAIT_MS);
  }
}
