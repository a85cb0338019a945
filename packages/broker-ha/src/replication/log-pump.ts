import type { Connection, Host } from '@batonmq/host';
import type { ReplicaLog } from '../replica-log';
import { CatchUpLimit, type FlowControlOptions } from './catch-up-limit';

/** Sending pauses while this many bytes are buffered on the socket. */
const HIGH_WATER_BYTES = 2 * 1024 * 1024;
/** Per-slave limit, so that a slave that is catching up does not delay the others. */
const MAX_BYTES_PER_TICK = 4 * 1024 * 1024;
/**
 * What a slave that sends do not depend on gets at a time, besides new writes. Every request waits while it is read and
 * verified.
 */
const BACKLOG_STEP_BYTES = 128 * 1024;
/** Further unsent writes, as after a stall of the slave, count as backlog. */
const MAX_NEW_BYTES = 64 * 1024 * 1024;

interface Source {
  readonly host: Pick<Host, 'clock' | 'timers' | 'network'>;
  readonly log: Pick<ReplicaLog, 'load'>;
  readonly flowControl: FlowControlOptions;
  /** End of the written log. */
  written(): number;
}

interface Target {
  /** The next offset to send. */
  next(): number;
  /** Whether sends depend on this slave. */
  isNeeded(): boolean;
  /** Sends one packet that ends at or below `end`. @returns its log bytes; 0 if it failed */
  sendChunk(end: number): number;
}

/** Paces the transfer of the log to one slave: backpressure, flow control, and a share of each event-loop tick. */
export class LogPump {
  private readonly limit: CatchUpLimit;
  /** The smallest distance from the log end so far. What exceeds it are new writes. */
  private leastBacklog = Infinity;
  /** The budget of this tick is used up, or the next bytes are being loaded. */
  private isYielding = false;

  constructor(
    private readonly source: Source,
    private readonly connection: Pick<Connection, 'closed' | 'bufferedBytes'>,
    private readonly target: Target,
  ) {
    this.limit = new CatchUpLimit(
      source.host,
      source.flowControl,
      () => target.isNeeded(),
      () => this.run(),
    );
  }

  /** Sends what may be sent now. Call after a write to the log, and when the connection has drained. */
  run(): void {
    const { source, connection, target } = this;
    if (this.isYielding || connection.closed) return;
    const end = this.limit.sendableEnd(target.next(), source.written());
    const pause = target.next() + this.budget();
    while (target.next() < end && connection.bufferedBytes < HIGH_WATER_BYTES) {
      if (target.next() >= pause) return this.runLater();
      const loading = source.log.load?.(target.next());
      if (loading !== undefined) return this.runAfter(loading);
      if (target.sendChunk(Math.min(end, pause)) === 0) return;
      this.leastBacklog = Math.min(this.leastBacklog, this.backlog());
    }
  }

  /** Call when the connection has closed. */
  stop(): void {
    this.limit.stop();
  }

  private backlog(): number {
    return this.source.written() - this.target.next();
  }

  private budget(): number {
    this.leastBacklog = Math.max(this.leastBacklog, this.backlog() - MAX_NEW_BYTES);
    const newBytes = Math.max(0, this.backlog() - this.leastBacklog);
    return this.target.isNeeded() ? MAX_BYTES_PER_TICK : Math.min(MAX_BYTES_PER_TICK, newBytes + BACKLOG_STEP_BYTES);
  }

  private runAfter(loading: Promise<unknown>): void {
    this.isYielding = true;
    void loading.then(() => this.runLater());
  }

  private runLater(): void {
    this.isYielding = true;
    this.source.host.network.timeShares?.requestTick();
    this.source.host.timers.endOfTick(() => {
      this.isYielding = false;
      this.run();
    });
  }
}
