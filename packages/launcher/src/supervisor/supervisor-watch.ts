import type { Lifecycle, Logger } from '@batonmq/host';
import { HEARTBEAT_MS } from './supervised';

/** Intervals are counted rather than timed, so that a pause of this process does not look like silence. */
const MAX_SILENT_INTERVALS = 10;

const SILENT = 'the supervisor passes no connections to this process';

/**
 * Notices in a child that no new connection can reach it. The supervisor's heartbeats wait in the same queue as the
 * sockets, so they stop if that queue is stuck, and if the supervisor hangs.
 */
export class SupervisorWatch implements Lifecycle {
  private silentIntervals = 0;
  private timer: NodeJS.Timeout | undefined;

  /** @param channel emits the supervisor's messages */
  constructor(
    private readonly log: Logger,
    private readonly channel: NodeJS.EventEmitter = process,
  ) {}

  /** Why clients cannot connect; undefined if they can. */
  readonly problem = (): string | undefined => (this.silentIntervals >= MAX_SILENT_INTERVALS ? SILENT : undefined);

  async start(): Promise<void> {
    this.channel.on('message', this.onMessage);
    this.timer = setInterval(() => this.onInterval(), HEARTBEAT_MS).unref();
  }

  async stop(): Promise<void> {
    this.channel.off('message', this.onMessage);
    clearInterval(this.timer);
  }

  private readonly onMessage = (): void => {
    if (this.problem() !== undefined) this.log.info({}, 'the supervisor passes connections again');
    this.silentIntervals = 0;
  };

  private onInterval(): void {
    this.silentIntervals += 1;
    if (this.silentIntervals !== MAX_SILENT_INTERVALS) return;
    this.log.error({ supervisorPid: process.ppid, hint: 'new clients cannot connect; restart the server' }, SILENT);
  }
}
