import type { Connection, ConnectionHandlers, Network } from '@batonmq/host';

/** A connection whose other end is the test. */
export class StubConnection implements Connection {
  readonly local = '10.0.0.1:10912';
  readonly written: Buffer[] = [];
  closed = false;
  closeReason: Error | undefined;
  isPaused = false;
  bufferedBytes = 0;
  private handlers: ConnectionHandlers | undefined;
  private readonly whenTaken: (() => void)[] = [];

  constructor(readonly remote = '10.0.0.2:40000') {}

  /** Bytes arrive from the other end. */
  deliver(bytes: Buffer): void {
    try {
      if (!this.closed) this.handlers?.data(bytes);
    } catch (error) {
      this.destroy(error as Error);
    }
  }

  /** The kernel takes all that was written. */
  drain(): void {
    this.bufferedBytes = 0;
    for (const taken of this.whenTaken.splice(0)) taken();
    this.handlers?.drain?.();
  }

  receive(handlers: ConnectionHandlers): void {
    this.handlers = handlers;
  }

  write(bytes: Buffer, taken?: () => void): void {
    if (this.closed) return;
    this.written.push(bytes);
    if (taken !== undefined) this.whenTaken.push(taken);
  }

  unread(): void {
    throw new Error('not supported by this stub');
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
  }

  end(): void {
    this.destroy();
  }

  destroy(reason?: Error): void {
    if (this.closed) return;
    this.closed = true;
    this.closeReason = reason;
    queueMicrotask(() => this.handlers?.close(reason));
  }
}

/** Replaces `connect` and `listen` of a network. */
export function stubNetwork(base: Network) {
  const outgoing: StubConnection[] = [];
  let accept: ((connection: Connection) => void) | undefined;
  return {
    ...base,
    connect: jest.fn(async ({ host, port }: { host: string; port: number }) => {
      const connection = new StubConnection(`${host}:${port}`);
      outgoing.push(connection);
      return connection;
    }),
    async listen({ host, port }: Parameters<Network['listen']>[0], onConnection: (connection: Connection) => void) {
      accept = onConnection;
      const close = async (): Promise<void> => {
        accept = undefined;
      };
      return { host, port, close };
    },

    outgoing,
    isListening: () => accept !== undefined,
    /** A peer connects to the listener. */
    incoming(remote?: string): StubConnection {
      const connection = new StubConnection(remote);
      accept!(connection);
      return connection;
    },
  };
}
