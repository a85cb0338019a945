import type { Connection, Host } from '@batonmq/host';
import { HaError } from '../errors';
import type { ReplicaLog } from '../replica-log';
import type { FlowControlOptions } from '../replication/catch-up-limit';
import { LogPump } from '../replication/log-pump';
import { Rate } from '../replication/rate';
import { ClassicReportReader, encodeClassicHeader, MAX_CLASSIC_BODY } from './packets';

/** What one slave's connection needs from its master. */
export interface ClassicContext {
  readonly host: Pick<Host, 'network' | 'clock' | 'timers' | 'log'>;
  readonly log: ReplicaLog;
  readonly batchBytes: number;
  readonly flowControl: FlowControlOptions;
  /** Whether sends depend on this slave. */
  isNeeded(slave: ClassicSlave): boolean;
  /** End of the written log; nothing beyond it is sent. */
  written(): number;
  reported(slave: ClassicSlave): void;
  closed(slave: ClassicSlave, reason: Error | undefined): void;
}

/** First field of a handshake in controller mode, read as the upper half of an offset. */
const OTHER_PROTOCOL = 1;

/** Master side of one classic slave connection. The first report sets the start offset; later ones are acks. */
export class ClassicSlave {
  /** Last report; -1: none yet, nothing is sent before. */
  ack = -1;
  /** Next offset to send. */
  next = -1;
  lastReadMs: number;
  lastWriteMs: number;
  readonly rate: Rate;
  private readonly logPump: LogPump;
  private readonly reports = new ClassicReportReader();

  constructor(
    private readonly connection: Connection,
    private readonly context: ClassicContext,
  ) {
    this.rate = new Rate(context.host.clock);
    this.logPump = new LogPump(context, connection, {
      next: () => this.next,
      isNeeded: () => context.isNeeded(this),
      sendChunk: (end) => this.sendChunk(end),
    });
    this.lastWriteMs = context.host.clock.monotonicMs();
    this.lastReadMs = this.lastWriteMs;
  }

  open(): void {
    this.connection.receive({
      data: (bytes) => {
        this.lastReadMs = this.context.host.clock.monotonicMs();
        const report = this.reports.push(bytes);
        if (report !== undefined) this.onReport(report);
      },
      drain: () => this.pump(),
      close: (reason) => {
        this.logPump.stop();
        this.context.closed(this, reason);
      },
    });
  }

  get remote(): string {
    return this.connection.remote;
  }

  close(reason?: Error): void {
    this.connection.destroy(reason);
  }

  /** Sends pending log data, subject to backpressure and flow control. */
  pump(): void {
    if (this.ack >= 0) this.logPump.run();
  }

  heartbeat(): void {
    if (this.ack >= 0 && !this.connection.closed) this.write(encodeClassicHeader(this.next, 0));
  }

  private onReport(offset: number): void {
    if (this.ack < 0) {
      this.next = this.startFor(offset);
    } else if (offset < 0 || offset > this.next) {
      throw new HaError('HA_PROTOCOL', `a slave reported ${offset}, above the ${this.next} that it was sent`);
    }
    const first = this.ack < 0;
    this.ack = offset;
    this.context.reported(this);
    if (first) this.pump();
  }

  /** An empty slave receives the whole log; RocketMQ sends only the last file. */
  private startFor(offset: number): number {
    const { log, written } = this.context;
    const min = Math.max(0, log.minOffset());
    const end = written();
    if (offset === 0) return min;
    if (offset >= min && offset <= end) return offset;
    const text = `a slave requested offset ${offset}, but the log ranges from ${min} to ${end}`;
    const hint =
      Math.floor(offset / 2 ** 32) === OTHER_PROTOCOL
        ? 'perhaps it runs with enableControllerMode, which has another protocol on this port'
        : offset > end
          ? 'the slave is ahead of this master; if it was master before, start it as master, otherwise move its store directory aside'
          : 'move its store directory aside, and keep it until you know that none of its messages is needed';
    throw new HaError('HA_PROTOCOL', text, { hint });
  }

  private sendChunk(end: number): number {
    const { log, batchBytes } = this.context;
    const maxBytes = Math.min(end - this.next, batchBytes, MAX_CLASSIC_BODY);
    const { bytes: body, release } = log.borrow(this.next, maxBytes) ?? {};
    if (body === undefined || body.length === 0) {
      this.close(new HaError('HA_PROTOCOL', `the log cannot be read at ${this.next}`));
      return 0;
    }
    this.write(encodeClassicHeader(this.next, body.length));
    this.connection.write(body, release);
    this.next += body.length;
    this.rate.add(body.length);
    return body.length;
  }

  private write(bytes: Buffer): void {
    this.connection.write(bytes);
    this.lastWriteMs = this.context.host.clock.monotonicMs();
  }
}
