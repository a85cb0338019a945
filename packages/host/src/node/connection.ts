import type { Socket } from 'node:net';
import { HostError, errorFields, textOf } from '../errors';
import type { Connection, ConnectionHandlers, InputTurns, Logger, TimeOwner } from '../host';
import { scheduleFlush } from './end-of-tick';
import { setImmediate } from './real-timers';
import { SmallWrites } from './small-writes';
import { SocketReader } from './socket-reader';
import type { WaitingInput } from './waiting-input';
import { withoutIpv4Mapping } from '../ip-address';

const LARGE_OUTPUT_BYTES = 64 << 10;
/** Per tick. Further small ones are joined, as are those that wait for earlier output. */
const MAX_UNCOPIED_WRITES = 128;
/** Node.js reads and decrypts input outside the turns. This much takes about as long as one. */
const INPUT_BYTES_PER_TURN = 2 << 20;
/** So much waiting input is not counted, so that small requests never close a connection. */
const FREE_INPUT_BYTES = 8 << 10;
/** What a paused socket can still read into its own buffer. */
const READ_AHEAD_BYTES = 64 << 10;
/** Shared, because thousands of connections can get it in one tick. */
const NO_ROOM = new HostError(
  'CONNECTION_CLOSED',
  '[LIMIT memory.anonymous] too much unauthenticated input is waiting',
);

/**
 * Adapts a Node.js socket to Connection. `pending` buffers undelivered data: bytes received before handlers were set,
 * bytes pushed back or waiting for their turn, and anything after them. A graceful close is reported only after it is
 * drained.
 */
export class NodeConnection implements Connection {
  refusal: string | undefined = undefined;
  readonly remote: string;
  readonly local: string;
  /** For an outbound connection: the socket below TLS, or else the socket itself. Only that can send a reset. */
  tcpSocket: Socket | undefined;
  private readonly reader: SocketReader;
  private handlers: ConnectionHandlers | undefined;
  /** The current handlers have received nothing yet, so `unread` bytes go to them. */
  private fresh = false;
  /** `unread` was called; delivery is suspended until new handlers are set. */
  private held = false;
  private paused = false;
  private pending: Buffer[] = [];
  private pumpScheduled = false;
  /** Whose turn `pending` waits for. */
  private owner: TimeOwner | undefined;
  private corked = false;
  private corkedWrites = 0;
  private readonly smallWrites = new SmallWrites((bytes, taken) => this.send(bytes, taken));
  /** The output of an earlier tick is still unsent. */
  private isBackedUp = false;
  private drainPending = false;
  private ending = false;
  private peerEnded = false;
  /** The socket has emitted `close`. */
  private gone = false;
  private closeReported = false;
  private reason: Error | undefined;

  constructor(
    private readonly socket: Socket,
    private readonly log: Logger,
    /** The client address from a trusted PROXY header. */
    announced?: string,
    /** For an inbound connection. */
    private readonly budget?: WaitingInput,
  ) {
    this.remote = announced ?? addressOf(socket.remoteAddress, socket.remotePort);
    this.local = addressOf(socket.localAddress, socket.localPort);
    socket.setNoDelay(true);
    socket.pause();
    socket.on('error', (cause) => {
      const text = `the connection to ${this.remote} failed: ${textOf(cause)}`;
      this.reason ??= new HostError('CONNECTION_CLOSED', text, { cause });
      // After a TLS error, Node.js leaves the socket open and buffers all further input.
      socket.destroy();
    });
    this.reader = new SocketReader(socket, (bytes) => this.arrived(bytes));
    socket.on('end', () => {
      this.peerEnded = true;
      this.handlePeerEnd();
    });
    socket.on('close', () => this.socketClosed());
  }

  get closed(): boolean {
    return this.gone || this.socket.destroyed;
  }

  get bufferedBytes(): number {
    return this.closed ? 0 : this.socket.writableLength + this.smallWrites.length;
  }

  receive(handlers: ConnectionHandlers): void {
    this.handlers = handlers;
    this.fresh = true;
    this.held = false;
    this.schedulePump();
  }

  unread(bytes: Buffer): void {
    if (bytes.length === 0 || this.socket.destroyed) return;
    this.pending.unshift(Buffer.from(bytes));
    if (this.fresh) return this.schedulePump();
    this.held = true;
    this.socket.pause();
  }

  write(bytes: Buffer, taken?: () => void): void {
    if (this.ending || !this.socket.writable || bytes.length === 0) return;
    if (!this.corked) {
      this.corked = true;
      this.corkedWrites = 0;
      this.isBackedUp = this.socket.writableLength > 0;
      this.socket.cork();
      scheduleFlush(this.uncork);
    }
    this.drainPending = true;
    const mayCopy = this.isBackedUp || ++this.corkedWrites > MAX_UNCOPIED_WRITES;
    if (!mayCopy || !this.smallWrites.add(bytes, taken)) {
      this.smallWrites.flush();
      this.send(bytes, taken);
    }
    // At the end of the tick, encrypting and sending it would be in no user's turn.
    if (this.handlers?.turns !== undefined && this.socket.writableLength >= LARGE_OUTPUT_BYTES) this.uncork();
  }

  pause(): void {
    this.paused = true;
    this.pauseSocket();
  }

  resume(): void {
    if (!this.paused) return;
    this.paused = false;
    if (this.pending.length > 0 || this.peerEnded) this.schedulePump();
    else if (this.handlers !== undefined && !this.held) this.socket.resume();
  }

  end(how?: 'reset'): void {
    if (this.ending || this.closed) return;
    this.ending = true;
    this.smallWrites.flush();
    this.uncork();
    const { socket } = this;
    if (how === undefined || 'encrypted' in socket) socket.end();
    else socket.write('', () => socket.destroyed || socket.resetAndDestroy());
    // Without handlers, discard incoming data; otherwise the peer's FIN would never be read.
    if (this.handlers === undefined) this.socket.resume();
  }

  destroy(reason?: Error, how?: 'reset'): void {
    if (!this.closed) this.reason ??= reason;
    // Also after the socket has closed: the input of a paused connection holds back the report.
    this.pending = [];
    if (how === 'reset' && this.tcpSocket?.destroyed === false && !this.ending) this.tcpSocket.resetAndDestroy();
    if (this.gone) this.schedulePump();
    else this.socket.destroy();
  }

  /** For `WaitingInput`. */
  evict(): void {
    this.destroy(NO_ROOM);
  }

  private pauseSocket(): void {
    if (this.isFromUser) this.reader.pause();
    else this.socket.pause();
  }

  private get isFromUser(): boolean {
    return this.budget !== undefined && this.handlers?.turns !== undefined;
  }

  private send(bytes: Uint8Array, taken?: () => void): void {
    if (!this.socket.writable) return;
    if (taken === undefined) {
      this.socket.write(bytes, this.written);
    } else {
      this.socket.write(bytes, (error) => {
        if (!error) taken();
        this.written(error);
      });
    }
  }

  private readonly uncork = (): void => {
    if (!this.corked) return;
    this.corked = false;
    // Otherwise `written` does it.
    if (!this.isBackedUp || this.socket.writableLength === 0) this.smallWrites.flush();
    this.socket.uncork();
  };

  /** Writes in one tick complete together, so the first callback already sees an empty buffer. */
  private readonly written = (error?: Error | null): void => {
    if (error || this.closed || !this.drainPending || this.socket.writableLength > 0) return;
    if (this.smallWrites.length > 0) return this.smallWrites.flush();
    this.drainPending = false;
    if (!this.ending) this.guard(() => this.handlers?.drain?.());
  };

  private get deliverable(): boolean {
    return this.handlers !== undefined && !this.paused && !this.held;
  }

  /** Receives data from a socket with the `onread` option. `bytes` is valid only during the call. */
  arrivedInReadBuffer(bytes: Buffer): void {
    this.arrived(this.deliverable && this.pending.length === 0 ? bytes : Buffer.from(bytes));
  }

  private arrived(bytes: Buffer): void {
    if (this.handlers?.turns !== undefined) {
      // Takes all that the socket has buffered, because each resume can add many TLS records.
      if (this.pending.push(bytes) > 1 && this.socket.readableLength === 0) this.pauseSocket();
      if (this.deliverable) this.schedulePump();
      this.chargeInput();
    } else if (this.handlers !== undefined && this.deliverable && this.pending.length === 0) {
      this.deliver(this.handlers, bytes);
    } else if (this.handlers !== undefined || !this.ending) {
      this.pending.push(bytes);
    }
  }

  /** Can close the connection. */
  private chargeInput(): void {
    const { owner, pending } = this;
    const bytes = pending.reduce((sum, { length }) => sum + length, 0);
    if (bytes <= FREE_INPUT_BYTES || typeof owner !== 'symbol') this.budget?.release(this);
    else this.budget?.hold(this, owner, bytes + (pending.length > 1 ? READ_AHEAD_BYTES : 0));
  }

  private deliver(handlers: ConnectionHandlers, bytes: Buffer): void {
    this.fresh = false;
    this.guard(() => handlers.data(bytes));
  }

  private schedulePump(): void {
    if (this.pumpScheduled) return;
    this.pumpScheduled = true;
    const turns = this.handlers?.turns;
    const [next] = this.pending;
    if (turns === undefined || next === undefined) return void setImmediate(this.pump);
    const owner = turns.ownerOf(next);
    this.owner = owner;
    this.chargeInput();
    turns.shares.run(owner, () => this.takeTurn(turns, owner));
  }

  /**
   * @returns whether to keep the turn. An anonymous connection never does, because it shares it with unknown clients
   */
  private takeTurn(turns: InputTurns, owner: TimeOwner): boolean {
    const { handlers, pending } = this;
    const [next] = pending;
    if (handlers?.turns === turns && this.deliverable && next !== undefined) {
      const length = turns.lengthOf(next);
      turns.shares.charge(Math.min(length, next.length) / INPUT_BYTES_PER_TURN);
      if (length < next.length) pending[0] = next.subarray(length);
      else pending.shift();
      this.deliver(handlers, length < next.length ? next.subarray(0, length) : next);
      if (typeof owner === 'string' && this.pending.length > 0) return true;
    }
    this.pump();
    return false;
  }

  /** Delivers pending data, then resumes reading or completes the close. */
  private readonly pump = (): void => {
    this.pumpScheduled = false;
    while (this.handlers !== undefined && this.deliverable && this.pending.length > 0) {
      if (this.handlers.turns !== undefined) return this.schedulePump();
      this.deliver(this.handlers, this.pending.shift() as Buffer);
    }
    // The delivery that paused this connection may have identified its user.
    if (this.pending[0] !== undefined) this.owner = this.handlers?.turns?.ownerOf(this.pending[0]);
    this.chargeInput();
    if (this.gone) this.report();
    else if (this.peerEnded) this.handlePeerEnd();
    else if (this.deliverable && !this.socket.destroyed) this.socket.resume();
  };

  /** After the peer's FIN, ends this side once the handlers have received all data and could respond. */
  private handlePeerEnd(): void {
    if (this.pending.length > 0) return;
    if (!this.ending) this.end();
  }

  private socketClosed(): void {
    this.gone = true;
    this.smallWrites.clear();
    // Frees the unread input: a suspended request can keep the socket alive.
    this.socket.removeAllListeners('data').read();
    // Nothing could answer such input, and the connection limit would not count it while it waits.
    const isUnwanted = this.ending && this.isFromUser;
    if (this.reason !== undefined || !this.peerEnded || isUnwanted) this.pending = [];
    this.chargeInput();
    this.report();
  }

  private report(): void {
    if (this.closeReported || this.handlers === undefined || this.pending.length > 0) return;
    this.closeReported = true;
    // An error can hold the input that caused it, and tables of clients keep closed connections.
    const { reason } = this;
    this.reason = undefined;
    try {
      this.handlers.close(reason);
    } catch (error) {
      this.log.error({ remote: this.remote, ...errorFields(error) }, 'a close handler failed');
    }
  }

  private guard(task: () => void): void {
    try {
      task();
    } catch (error) {
      this.destroy(error instanceof Error ? error : new Error(String(error)));
    }
  }
}

/** Formats an address as RocketMQ does, converting IPv4-mapped IPv6 addresses to IPv4. */
function addressOf(host: string | undefined, port: number | undefined): string {
  return withoutIpv4Mapping(`${host ?? '?'}:${port ?? 0}`);
}
