import { HostError, type Connection, type ConnectionHandlers } from '@batonmq/host';

/** Network partitions between the nodes of a live cluster. Client connections are never affected. */
export class Partitions {
  private readonly owners = new Map<number, string>();
  private readonly links = new Set<Link>();
  private splits: readonly (readonly [ReadonlySet<string>, ReadonlySet<string>])[] = [];

  /** Records which node listens on a port. */
  registerPort(port: number, node: string): void {
    this.owners.set(port, node);
  }

  /** Silently drops all traffic between the two sides. */
  partition(a: readonly string[], b: readonly string[]): void {
    this.splits = [...this.splits, [new Set(a), new Set(b)]];
  }

  /** Removes all partitions. Affected connections have lost bytes, so they are closed. */
  heal(): void {
    const broken = [...this.links].filter((link) => this.isPartitioned(link.from, link.port));
    this.splits = [];
    for (const link of broken) {
      link.destroy(new HostError('CONNECTION_CLOSED', 'connection closed after a network partition'));
    }
  }

  isPartitioned(from: string, port: number): boolean {
    const to = this.owners.get(port);
    if (to === undefined) return false;
    return this.splits.some(([a, b]) => (a.has(from) && b.has(to)) || (b.has(from) && a.has(to)));
  }

  link(connection: Connection, from: string, port: number): Connection {
    const link = new Link(connection, from, port, this, () => this.links.delete(link));
    this.links.add(link);
    return link;
  }
}

/** A connection between two nodes that drops data during a partition. */
class Link implements Connection {
  constructor(
    private readonly connection: Connection,
    readonly from: string,
    readonly port: number,
    private readonly partitions: Partitions,
    private readonly onClosed: () => void,
  ) {}

  get remote(): string {
    return this.connection.remote;
  }

  get local(): string {
    return this.connection.local;
  }

  get closed(): boolean {
    return this.connection.closed;
  }

  get bufferedBytes(): number {
    return this.connection.bufferedBytes;
  }

  receive(handlers: ConnectionHandlers): void {
    this.connection.receive({
      data: (bytes) => {
        if (!this.isPartitioned()) handlers.data(bytes);
      },
      drain: () => handlers.drain?.(),
      close: (reason) => {
        this.onClosed();
        handlers.close(reason);
      },
    });
  }

  unread(bytes: Buffer): void {
    this.connection.unread(bytes);
  }

  write(bytes: Buffer): void {
    if (!this.isPartitioned()) this.connection.write(bytes);
  }

  pause(): void {
    this.connection.pause();
  }

  resume(): void {
    this.connection.resume();
  }

  end(): void {
    this.connection.end();
  }

  destroy(reason?: Error, how?: 'reset'): void {
    this.connection.destroy(reason, how);
  }

  private isPartitioned(): boolean {
    return this.partitions.isPartitioned(this.from, this.port);
  }
}
