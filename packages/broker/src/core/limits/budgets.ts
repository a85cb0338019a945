import type { Host } from '@batonmq/host';
import { type RequestCatalog, standardRequests } from '@batonmq/protocol';
import type { RemotingCommand } from '@batonmq/remoting';
import { clientMemoryOf, entryBytes, type Payer } from '@batonmq/remoting/internals';
import { SharedTable, type SharedTableDefinition } from './shared-table';
import type { Tenants } from './tenants';

type CopyListener = (request: RemotingCommand, bytes: number) => void;

/** Charges the sender of a request for what the broker holds because of it, such as a long poll or a row of a table. */
export class Budgets {
  private readonly copyListeners: CopyListener[] = [];
  private readonly memory: ReturnType<typeof clientMemoryOf>;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'limits'>,
    private readonly tenants: Pick<Tenants, 'hasAccessControl' | 'userOf'>,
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
    return new SharedTable(this.host, () => this.tenants.hasAccessControl, definition);
  }

  /** Who is charged for what an admitted request leaves in memory. */
  payerOf(request: RemotingCommand): Payer {
    return this.memory.state.payer(this.tenants.userOf(request), this.isControl(request));
  }

  /**
   * Who is charged for what a request holds while it waits for replicas or clients, such as messages. Such a request is
   * small and has no response yet, so its connection applies no backpressure. The budget is separate, so that a full
   * `memory.state` stops no consumer.
   */
  waitPayerOf(request: RemotingCommand): Payer {
    return this.memory.requests.payer(this.tenants.userOf(request), this.isControl(request));
  }

  /**
   * Charges `waitPayerOf` for the request and `extraBytes` until `work` ends.
   * @throws RequestRejected SYSTEM_BUSY; what `work` throws
   */
  async holding<T>(request: RemotingCommand, work: () => T | Promise<T>, extraBytes = 0): Promise<T> {
    const held = this.waitPayerOf(request).reserve(entryBytes(request) + extraBytes);
    try {
      return await work();
    } finally {
      held.release();
    }
  }

  private isControl({ code }: RemotingCommand): boolean {
    return this.catalog.get(code)?.kind === 'control';
  }
}
