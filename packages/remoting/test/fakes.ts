import { codeOf, silentLog, type ConnectAddress, type Connection, type Network, type Timers } from '@batonmq/host';
import { silentLimits, type TimeOwner, type TimeShares } from '@batonmq/host/internals';
import { VirtualTime } from '@batonmq/simulator';
import { FLAG_RESPONSE, type RemotingCommand } from '../src/command';
import { FrameReader, encodeFrame, type OutgoingFrame } from '../src/frame';

export const KIB = 1024;
export const MIB = 1024 * KIB;

/** Resolves when all promise callbacks that are due have run. */
export const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Returns a function that tells a promise's state: `pending`, `resolved`, or the code of its error. */
export function stateOf(promise: Promise<unknown> | undefined): () => Promise<string | undefined> {
  const outcome = promise?.then(() => 'resolved', codeOf);
  return () => Promise.race([outcome, settle().then(() => 'pending')]);
}

export function frameOf(frame: Partial<OutgoingFrame> = {}): Buffer {
  const parts: Buffer[] = [];
  encodeFrame({ code: 1, opaque: 1, flag: 0, ...frame }, (part) => parts.push(part));
  return Buffer.concat(parts);
}

type Handlers = Parameters<Connection['receive']>[0];

/** A connection whose other end is the test. Output stays buffered, and delays a graceful close, until `drain`. */
export class FakeConnection implements Connection {
  readonly local = '10.0.0.9:5000';
  readonly sent: RemotingCommand[] = [];
  readonly unread = jest.fn();
  state: 'open' | 'ending' | 'ended' | 'destroyed' = 'open';
  isReset = false;
  isPaused = false;
  bufferedBytes = 0;
  handlers: Handlers | undefined;
  private readonly reader = new FrameReader();

  constructor(readonly remote = '10.0.0.1:1') {}

  get closed(): boolean {
    return this.state === 'ended' || this.state === 'destroyed';
  }

  receive(handlers: Handlers): void {
    this.handlers = handlers;
  }

  write(bytes: Buffer): void {
    this.bufferedBytes += bytes.length;
    this.reader.push(bytes, (command) => this.sent.push(command));
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
  }

  end(how?: 'reset'): void {
    if (this.closed) return;
    this.isReset = how === 'reset';
    this.state = this.bufferedBytes > 0 ? 'ending' : 'ended';
    if (this.state === 'ended') this.handlers?.close(undefined);
  }

  destroy(reason?: Error, how?: 'reset'): void {
    if (this.closed) return;
    this.isReset = how === 'reset';
    this.state = 'destroyed';
    this.handlers?.close(reason);
  }

  /** The other end reads all output. */
  drain(): void {
    this.bufferedBytes = 0;
    this.handlers?.drain?.();
    if (this.state === 'ending') this.end();
  }

  /** The other end sends a frame. */
  deliver(frame?: Partial<OutgoingFrame>): void {
    this.handlers?.data(frameOf(frame));
  }

  /** The other end responds to `sent[index]`. */
  answer(index = 0, code = 0): void {
    const { opaque } = this.sent[index] as RemotingCommand;
    this.deliver({ code, opaque, flag: FLAG_RESPONSE });
  }
}

/** Keeps the tasks of all owners until `runAll`. */
export class FakeShares implements TimeShares {
  readonly tasks: { owner: TimeOwner; task: () => boolean | void }[] = [];
  readonly turn = jest.fn(async () => {});
  readonly charge = jest.fn();
  readonly requestTick = jest.fn();

  run(owner: TimeOwner, task: () => boolean | void): void {
    this.tasks.push({ owner, task });
  }

  runAll(): void {
    for (const { task } of this.tasks.splice(0)) while (task() === true);
  }
}

/** A host in virtual time, whose network connects at once. Each memory part has 32 MiB. */
export class FakeHost extends VirtualTime {
  readonly log = { ...silentLog };
  readonly limits = silentLimits(0);
  readonly clock = this.host.clock;
  readonly timers: Timers = {
    ...this.host.timers,
    // A tick lasts one millisecond.
    endOfTick: (task) => void this.host.timers.after(1, task),
  };
  /** The outbound connections, oldest first. */
  readonly dialed: FakeConnection[] = [];
  readonly closeListener = jest.fn(async () => {});
  readonly network: { -readonly [K in keyof Network]: Network[K] } = {
    connect: async (address) => this.dial(address),
    resolve: async (name) => [name],
    listen: async ({ host, port }, onConnection) => {
      this.onConnection = onConnection;
      return { host, port, close: this.closeListener };
    },
  };
  private onConnection: ((connection: Connection) => void) | undefined;

  /** Of all memory parts together. */
  get usedBytes(): number {
    return this.limits.usage().reduce((sum, part) => sum + part.usedBytes, 0);
  }

  /** Opens a connection to the listener. */
  accept(): FakeConnection {
    const connection = new FakeConnection();
    this.onConnection?.(connection);
    return connection;
  }

  dial({ host, port }: ConnectAddress): FakeConnection {
    const connection = new FakeConnection(`${host}:${port}`);
    this.dialed.push(connection);
    return connection;
  }
}
