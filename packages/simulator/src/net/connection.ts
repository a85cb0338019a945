import { HostError, type Connection, type ConnectionHandlers } from '@batonmq/host';
import type { InputTurns } from '@batonmq/host/internals';
import type { ExitKind, ProcessResource, SimProcess } from '../process';
import type { Pipe, PipeEnd, PipeSource } from './pipe';
import type { Wire } from './wire';

// Cached because a global lookup costs about a microsecond inside the Jest sandbox.
const { min } = Math;
const { allocUnsafe } = Buffer;

/** Maximum bytes per `data` call, as in libuv. */
const MAX_READ_BYTES = 64 * 1024;

/** One end of a connection: the process's socket and its kernel's half of the TCP state. */
export class SimConnection implements Connection, PipeEnd, PipeSource, ProcessResource {
  private handlers: ConnectionHandlers | undefined;
  /** The current handlers have received nothing yet, so `unread` bytes go to them. */
  private fresh = false;
  /** `unread` was called; delivery is suspended until new handlers are set. */
  private held = false;
  private paused = false;
  private pumping = false;
  private awaitsTurn = false;
  private inbox: Buffer[] = [];
  /** Leading inbox bytes that were already acknowledged and then pushed back. */
  private acknowledged = 0;
  private outbox: Buffer[] = [];
  /** The `taken` callback of each buffer in `outbox`. */
  private onTaken: ((() => void) | undefined)[] = [];
  private outboxBytes = 0;
  private flushScheduled = false;
  private ending = false;
  private finishSent = false;
  private finishReceived = false;
  private resetSent = false;
  private isClosed = false;
  private closeReported = false;
  private reason: Error | undefined;

  constructor(
    private readonly wire: Wire,
    private readonly process: SimProcess,
    private readonly incoming: Pipe,
    private readonly outgoing: Pipe,
    readonly local: string,
    readonly remote: string,
    /** Overwrites delivered bytes, to expose a receiver that retains them despite `readBufferBytes`. */
    private readonly reusesReadBuffer = false,
  ) {
    incoming.target = this;
    outgoing.source = this;
    process.resources.add(this);
  }

  /** The name of the machine at the other end. */
  get peerName(): string {
    return this.outgoing.to.name;
  }

  get closed(): boolean {
    return this.isClosed;
  }

  get bufferedBytes(): number {
    return this.outboxBytes;
  }

  receive(handlers: ConnectionHandlers): void {
    this.handlers = handlers;
    this.fresh = true;
    this.held = false;
    this.later(() => {
      this.pump();
      if (this.isClosed) this.reportClose();
    });
  }

  unread(bytes: Buffer): void {
    if (bytes.length === 0 || this.isClosed) return;
    this.inbox.unshift(Buffer.from(bytes));
    this.acknowledged += bytes.length;
    if (!this.fresh) this.held = true;
  }

  write(bytes: Buffer, taken?: () => void): void {
    if (this.isClosed || this.ending || bytes.length === 0) return;
    this.outbox.push(bytes);
    this.onTaken.push(taken);
    this.outboxBytes += bytes.length;
    if (this.flushScheduled) return;
    this.flushScheduled = true;
    this.wire.loop.endOfTick(this.process, () => {
      this.flushScheduled = false;
      if (!this.isClosed) this.flush();
    });
  }

  pause(): void {
    this.paused = true;
  }

  resume(): void {
    if (!this.paused) return;
    this.paused = false;
    this.later(() => this.pump());
  }

  end(): void {
    if (this.ending || this.isClosed) return;
    this.ending = true;
    if (this.handlers === undefined) this.inbox = [];
    this.flush();
  }

  destroy(reason?: Error, how?: 'reset'): void {
    if (this.isClosed) return;
    if (how === 'reset') this.outgoing.dropStalled();
    this.leave(how === 'reset' || this.inbox.length > 0);
    this.settle(reason);
  }

  // Kernel-side events.

  arrived(bytes: Buffer): void {
    if (this.isClosed) return this.sendReset();
    // Discard data that arrives after `end` if there are no handlers.
    if (this.handlers === undefined && this.ending) return this.incoming.acknowledge(bytes.length);
    this.inbox.push(bytes);
    this.pump();
  }

  finished(): void {
    this.finishReceived = true;
    this.pump();
  }

  reset(): void {
    if (this.isClosed) return;
    this.drop();
    this.settle(new HostError('CONNECTION_CLOSED', `the connection to ${this.remote} was reset by the other end`));
  }

  onWindowOpen(): void {
    this.later(() => {
      if (!this.isClosed) this.flush();
    });
  }

  onAckTimeout(): void {
    if (this.isClosed) return;
    this.drop();
    this.settle(new HostError('CONNECTION_CLOSED', `the connection to ${this.remote} timed out: no acknowledgement`));
  }

  /**
   * A killed process closes with a FIN, or with a reset if data is unread (as on Linux) or at random. A crashed machine
   * cannot retransmit, so data in flight may be lost.
   */
  processDied(how: ExitKind): void {
    if (this.isClosed) return;
    this.closeReported = true;
    if (how === 'vanished') {
      this.outgoing.truncate();
      this.drop();
    } else {
      this.leave(how === 'crashed' || this.inbox.length > 0 || this.wire.prng.chance(0.5));
    }
  }

  private leave(withReset: boolean): void {
    if (withReset) {
      this.outgoing.truncate();
      this.sendReset();
    } else if (!this.finishSent) {
      this.outgoing.send('finish');
    }
    this.drop();
  }

  /** Sends a reset, at most once. */
  private sendReset(): void {
    if (!this.resetSent) this.outgoing.send('reset');
    this.resetSent = true;
  }

  private drop(): void {
    this.isClosed = true;
    this.inbox = [];
    this.outbox = [];
    this.onTaken = [];
    this.outboxBytes = 0;
  }

  /** Closes this side and notifies the handlers in the next tick. */
  private settle(reason: Error | undefined): void {
    this.isClosed = true;
    this.reason = reason;
    this.process.resources.delete(this);
    this.later(() => this.reportClose());
  }

  private reportClose(): void {
    if (this.closeReported || this.handlers === undefined) return;
    this.closeReported = true;
    this.handlers.close(this.reason);
  }

  private later(task: () => void): void {
    this.wire.loop.after(0, this.process, task);
  }

  private flush(): void {
    const { outgoing } = this;
    const before = this.outboxBytes;
    while (this.outboxBytes > 0) {
      const room = outgoing.room();
      if (room <= 0) {
        outgoing.wanted = true;
        return;
      }
      outgoing.send(this.takeSegment(min(room, MAX_READ_BYTES)));
    }
    if (this.ending && !this.finishSent) {
      this.finishSent = true;
      outgoing.send('finish');
    }
    if (before > 0 && !this.ending) this.guard(() => this.handlers?.drain?.());
    this.closeIfDone();
  }

  /** Removes up to `maxBytes` from the outbox as one segment, sometimes split at a random position. */
  private takeSegment(maxBytes: number): Buffer {
    const { prng, faults } = this.wire;
    let length = min(maxBytes, this.outboxBytes);
    if (length > 1 && prng.chance(faults.splitRate)) length = 1 + prng.int(length - 1);
    const segment = allocUnsafe(length);
    let at = 0;
    let whole = 0;
    while (at < length) {
      const chunk = this.outbox[whole] as Buffer;
      const taken = min(chunk.length, length - at);
      chunk.copy(segment, at, 0, taken);
      at += taken;
      if (taken === chunk.length) whole++;
      else this.outbox[whole] = chunk.subarray(taken);
    }
    this.outbox.splice(0, whole);
    this.outboxBytes -= length;
    for (const taken of this.onTaken.splice(0, whole)) taken?.();
    return segment;
  }

  /** Delivers buffered data, then the close. */
  private pump(): void {
    if (this.pumping) return;
    if (this.process.frozenUntil > this.wire.loop.now()) return this.later(() => this.pump());
    this.pumping = true;
    while (this.handlers !== undefined && this.isDeliverable && !this.awaitsTurn) {
      if (this.handlers.turns === undefined) this.deliver(this.handlers, this.takeRead());
      else this.awaitTurn(this.handlers.turns);
    }
    this.pumping = false;
    if (this.inbox.length > 0 || !this.finishReceived || this.isClosed) return;
    // Like a socket without allowHalfOpen, end this side after the peer's FIN.
    if (!this.ending) this.end();
    this.closeIfDone();
  }

  private get isDeliverable(): boolean {
    return !this.paused && !this.held && !this.isClosed && this.inbox.length > 0;
  }

  /** Delivers one frame per task, as a connection of Node.js does. Only a user's connection keeps its turn. */
  private awaitTurn(turns: InputTurns): void {
    const owner = turns.ownerOf(this.inbox[0] as Buffer);
    this.awaitsTurn = true;
    turns.shares.run(owner, () => {
      if (this.handlers?.turns === turns && this.isDeliverable) {
        const next = this.takeRead();
        const length = turns.lengthOf(next);
        if (length < next.length) this.inbox.unshift(next.subarray(length));
        this.deliver(this.handlers, next.subarray(0, length));
        if (typeof owner === 'string' && this.isDeliverable) return true;
      }
      this.awaitsTurn = false;
      this.pump();
      return false;
    });
  }

  /** Returns the next chunk, at random merged with the following ones. */
  private takeRead(): Buffer {
    const { inbox } = this;
    const first = inbox.shift() as Buffer;
    if (inbox.length === 0 || first.length + (inbox[0] as Buffer).length > MAX_READ_BYTES) return first;
    if (this.wire.prng.chance(0.5)) return first;
    const chunks = [first];
    let bytes = first.length;
    for (let next = inbox[0]; next !== undefined && bytes + next.length <= MAX_READ_BYTES; next = inbox[0]) {
      chunks.push(next);
      bytes += next.length;
      inbox.shift();
    }
    return Buffer.concat(chunks, bytes);
  }

  private deliver(handlers: ConnectionHandlers, bytes: Buffer): void {
    const { length } = bytes;
    this.fresh = false;
    const known = min(this.acknowledged, length);
    this.acknowledged -= known;
    if (length > known) this.incoming.acknowledge(length - known);
    this.guard(() => handlers.data(bytes));
    if (this.reusesReadBuffer) bytes.fill(0xff);
  }

  private closeIfDone(): void {
    if (this.isClosed || !this.finishSent || !this.finishReceived || this.inbox.length > 0) return;
    this.settle(undefined);
  }

  private guard(task: () => void): void {
    try {
      task();
    } catch (error) {
      this.destroy(error instanceof Error ? error : new Error(String(error)));
    }
  }
}
