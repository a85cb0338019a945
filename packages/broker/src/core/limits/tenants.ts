import type { Principal } from '@batonmq/auth';
import type { NodeAccess } from '@batonmq/auth/internals';
import type { Host } from '@batonmq/host';
import { type RequestCatalog, standardRequests } from '@batonmq/protocol';
import type { Peer, RemotingCommand } from '@batonmq/remoting';
import { clientMemoryOf, entryBytes, type Payer } from '@batonmq/remoting/internals';
import { SharedTable, type SharedTableDefinition } from './shared-table';

/** Bounds how long a revoked user receives messages. RocketMQ's clients and proxy wait no longer by default. */
const MAX_AUTHORIZED_WAIT_MS = 20_000;

type CopyListener = (request: RemotingCommand, bytes: number) => void;

const ANYONE: Principal = { username: undefined, isStillAllowed: () => true };

/** Ties what the broker keeps after a request, such as a long poll or a registration, to the sender of that request. */
export class Tenants {
  /** Set by access control, if it is enabled. */
  access: Pick<NodeAccess['authorizer'], 'principalOf' | 'originOf' | 'alsoAllows' | 'hasUser'> | undefined;
  private readonly copyListeners: CopyListener[] = [];
  private readonly memory: ReturnType<typeof clientMemoryOf>;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'limits'>,
    private readonly catalog: RequestCatalog = standardRequests,
  ) {
    this.memory = clientMemoryOf(host);
  }

  /** Adds a listener for the bytes that a request makes the broker copy, as a send-back does. */
  onCopied(listener: CopyListener): void {
    this.copyListeners.push(listener);
  }

  copied(request: RemotingCommand, bytes: number): void {
    for (const listener of this.copyListeners) listener(request, bytes);
  }

  /** Limits each user's part of a table, if access control is enabled. */
  share(definition: SharedTableDefinition): SharedTable {
    return new SharedTable(this.host, () => this.access !== undefined, definition);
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
  payerOf(request: RemotingCommand): Payer {
    return this.memory.state.payer(this.userOf(request), this.isControl(request));
  }

  /**
   * Who is charged for what a request holds while it waits for replicas or clients, such as messages. Such a request is
   * small and has no response yet, so its connection applies no backpressure. The budget is separate, so that a full
   * `memory.state` stops no consumer.
   */
  holderOf(request: RemotingCommand): Payer {
    return this.memory.requests.payer(this.userOf(request), this.isControl(request));
  }

  /**
   * Charges `holderOf` for the request and `extraBytes` until `work` ends.
   * @throws RequestRejected SYSTEM_BUSY; what `work` throws
   */
  async holding<T>(request: RemotingCommand, work: () => T | Promise<T>, extraBytes = 0): Promise<T> {
    const held = this.holderOf(request).reserve(entryBytes(request) + extraBytes);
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

  private isControl({ code }: RemotingCommand): boolean {
    return this.catalog.get(code)?.kind === 'control';
  }
}
