import { textOf, type Cancel, type Host } from '@batonmq/host';
import { Backoff } from '@batonmq/host/internals';
import type { Message } from '../core/message';
import type { NodeId } from '../core/types';

/** An established connection to a peer. */
export interface Channel {
  /** False under backpressure. The channel calls the link's `flush` when it drains. */
  readonly ready: boolean;
  readonly closed: boolean;
  send(messages: readonly Message[]): void;
  close(): void;
}

export interface LinkOptions {
  readonly peer: NodeId;
  /** Resolves after the handshake. Must call `link.lost` when the channel closes. */
  readonly connect: (link: PeerLink) => Promise<Channel>;
  readonly onDropped: () => void;
}

/** Queue limits. Further messages are dropped; Raft retransmits. */
const MAX_WAITING_MESSAGES = 4096;
const MAX_WAITING_BYTES = 32 << 20;
/** Maximum batch size; a larger message is sent alone. */
const BATCH_BYTES = 1 << 20;
/** With jitter, up to 50 ms and 2 s. */
const BACKOFF_MS = { min: 40, max: 1600 };

/**
 * Sends messages to one peer. Reconnects on demand with backoff, and drops messages when its queue is full.
 */
export class PeerLink {
  private channel: Channel | undefined;
  private connecting = false;
  private stopped = false;
  private readonly backoff: Backoff;
  private cancelBackoff: Cancel | undefined;
  private waiting: Message[] = [];
  private waitingBytes = 0;
  private announcement: Message | undefined;
  private scheduled = false;
  private lastFailure = '';

  constructor(
    private readonly host: Pick<Host, 'timers' | 'random' | 'log'>,
    private readonly options: LinkOptions,
  ) {
    this.backoff = new Backoff(BACKOFF_MS, host.random);
  }

  send(message: Message): void {
    if (this.stopped) return;
    if (this.channel === undefined && !this.connecting) {
      if (this.cancelBackoff !== undefined) return this.options.onDropped();
      this.open();
    }
    if (this.waiting.length >= MAX_WAITING_MESSAGES || this.waitingBytes >= MAX_WAITING_BYTES) {
      return this.options.onDropped();
    }
    if (message.kind === 'append') {
      if (message.entries.length === 0) return this.announce(message);
      this.announcement = undefined;
    }
    this.push(message);
  }

  private push(message: Message): void {
    if (this.waiting.length === 0 && this.channel?.ready === true) return this.channel.send([message]);
    this.waiting.push(message);
    this.waitingBytes += bytesOf(message);
  }

  /** Defers an empty append to the end of the tick, because a later append would make it redundant. */
  private announce(message: Message): void {
    this.announcement = message;
    if (this.scheduled) return;
    this.scheduled = true;
    this.host.timers.endOfTick(() => {
      this.scheduled = false;
      const { announcement } = this;
      this.announcement = undefined;
      if (announcement !== undefined && !this.stopped) this.push(announcement);
    });
  }

  /** Sends queued messages while the channel is ready. */
  flush(): void {
    while (this.channel?.ready === true && this.waiting.length > 0) {
      let bytes = 0;
      let count = 0;
      while (count < this.waiting.length) {
        bytes += bytesOf(this.waiting[count] as Message);
        if (count > 0 && bytes > BATCH_BYTES) break;
        count++;
      }
      const batch = this.waiting.splice(0, count);
      for (const message of batch) this.waitingBytes -= bytesOf(message);
      this.channel.send(batch);
    }
  }

  /** @param isEarly no message needs the connection yet, so a failure must not delay the first that does */
  private open(isEarly = false): void {
    this.connecting = true;
    this.options.connect(this).then(
      (channel) => {
        this.connecting = false;
        if (this.stopped) return channel.close();
        this.channel = channel;
        if (channel.closed) return this.lost(channel, 'closed by the peer');
        this.backoff.reset();
        this.lastFailure = '';
        this.host.log.debug({ peer: this.options.peer }, 'connected to raft peer');
        this.flush();
      },
      (error: unknown) => {
        this.connecting = false;
        if (isEarly) return this.waiting.length > 0 ? this.open() : undefined;
        this.logFailure(textOf(error));
        this.backOff();
      },
    );
  }

  /** The channel closed; in-flight messages may be lost. */
  lost(channel: Channel, reason: string): void {
    if (this.channel !== channel) return;
    this.channel = undefined;
    this.logFailure(reason);
    this.backOff();
  }

  /** Suppresses repeats of the same reason. */
  private logFailure(reason: string): void {
    if (this.stopped || reason === this.lastFailure) return;
    this.lastFailure = reason;
    this.host.log.warn({ peer: this.options.peer, reason }, 'no connection to raft peer; retrying');
  }

  private backOff(): void {
    if (this.stopped) return;
    this.waiting = [];
    this.waitingBytes = 0;
    this.options.onDropped();
    const delayMs = this.backoff.next();
    this.cancelBackoff = this.host.timers.after(delayMs, () => {
      this.cancelBackoff = undefined;
    });
  }

  /**
   * Call when the peer may have become reachable. Even followers stay connected, so that an election needs no new
   * connection.
   */
  connectNow(): void {
    this.cancelBackoff?.();
    this.cancelBackoff = undefined;
    this.backoff.reset();
    if (this.channel === undefined && !this.connecting) this.open(true);
  }

  stop(): void {
    this.stopped = true;
    this.cancelBackoff?.();
    this.waiting = [];
    this.channel?.close();
    this.channel = undefined;
  }
}

function bytesOf(message: Message): number {
  if (message.kind === 'snapshot') return message.data.length + 64;
  if (message.kind !== 'append') return 64;
  let bytes = 64;
  for (const entry of message.entries) bytes += entry.data.length + 16;
  return bytes;
}
