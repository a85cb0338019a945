import type { Cancel, Host } from '@batonmq/host';
import { Backoff } from '@batonmq/host/internals';
import { OncePerMinute } from '../replication/once-per-minute';

export interface DiskHealthPorts {
  /** The error that currently prevents writes, if any. */
  failure(): Error | undefined;
  /** How long pending messages have been waiting for the disk. */
  diskWaitMs(): number;
  isMaster(): boolean;
  /** Whether enough members keep up with this master to replace it. */
  hasHealthySuccessor(): boolean;
  /** Others have everything that this broker has acknowledged, so that one of them can take over. */
  isReplaceable(): boolean;
  /** Makes the controller treat this broker as dead. */
  suspendHeartbeats(): void;
  resumeHeartbeats(): void;
}

const CHECK_INTERVAL_MS = 200;
/** A check delayed by more than this indicates a process stall; disk completions may still be unprocessed. */
const STALL_MS = 200;
/** A master steps down after messages have waited this long for the disk, which they do only with SYNC_FLUSH. */
const DISK_TIMEOUT_MS = 1000;
/** The timeout doubles after each step-down, because failing over does not help if all disks are slow. */
const TIMEOUT_BACKOFF_MS = { min: DISK_TIMEOUT_MS, max: 60_000, halfLifeMs: 600_000 };
/** The occasional sync under ASYNC_FLUSH may have much to write, so its timeout is this many times as long. */
const OCCASIONAL_SYNC_FACTOR = 5;

/**
 * Suspends heartbeats while the log is not writable or the disk hangs, so that another member is elected
 * (`disk-dead-master`). A master without a possible successor keeps its role, since it can still serve reads.
 */
export class DiskHealthMonitor {
  private unhealthy = false;
  private readonly timeoutMs = new Backoff(TIMEOUT_BACKOFF_MS);
  private lastCheckMs = Number.POSITIVE_INFINITY;
  /** End of the last process stall; earlier waiting is not attributed to the disk. */
  private lastStallMs = Number.NEGATIVE_INFINITY;
  /** The syncs in progress that acknowledgements wait for, oldest first. They outlive the master role. */
  private readonly syncs = new Set<{ readonly sinceMs: number }>();
  private readonly logLimiter: OncePerMinute;
  private cancel: Cancel = () => {};

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'log'>,
    private readonly ports: DiskHealthPorts,
  ) {
    this.logLimiter = new OncePerMinute(host.clock);
  }

  /** Whether this broker has stepped down for a disk that still does not respond. */
  get isHung(): boolean {
    return this.unhealthy && this.ports.failure() === undefined;
  }

  /** Counts the duration of a sync that acknowledgements wait for. */
  watch(sync: Promise<void>): Promise<void> {
    const entry = { sinceMs: this.host.clock.monotonicMs() };
    this.syncs.add(entry);
    return sync.finally(() => this.syncs.delete(entry));
  }

  start(): void {
    this.cancel = this.host.timers.every(CHECK_INTERVAL_MS, () => this.check());
  }

  stop(): void {
    this.cancel();
  }

  private check(): void {
    const { ports } = this;
    const nowMs = this.host.clock.monotonicMs();
    const stalled = nowMs - this.lastCheckMs > CHECK_INTERVAL_MS + STALL_MS;
    this.lastCheckMs = nowMs;
    if (stalled) this.lastStallMs = nowMs;
    if (stalled) return;
    const reason = this.reason(nowMs);
    const unhealthy = reason !== undefined && (this.unhealthy || ports.isReplaceable());
    if (unhealthy === this.unhealthy) return;
    this.unhealthy = unhealthy;
    if (unhealthy) {
      this.host.log.error({ reason }, 'commit log not writable; stepping down and suspending heartbeats');
      ports.suspendHeartbeats();
    } else {
      this.host.log.info({}, 'commit log writable again; resuming heartbeats');
      ports.resumeHeartbeats();
    }
  }

  private reason(nowMs: number): string | undefined {
    const { ports } = this;
    const failure = ports.failure();
    if (failure !== undefined) return failure.message;
    const flushMs = ports.diskWaitMs();
    const [oldest] = this.syncs;
    const waitedMs = Math.max(flushMs, nowMs - (oldest?.sinceMs ?? nowMs));
    const reason = `the disk has not responded for ${Math.round(waitedMs)} ms`;
    if (this.unhealthy) return waitedMs >= DISK_TIMEOUT_MS ? reason : undefined;
    const runningMs = nowMs - this.lastStallMs;
    const timeoutMs = this.timeoutMs.valueAt(nowMs);
    const syncTimeoutMs = Math.min(OCCASIONAL_SYNC_FACTOR * timeoutMs, TIMEOUT_BACKOFF_MS.max);
    const isOverdue = Math.min(flushMs, runningMs) >= timeoutMs || Math.min(waitedMs, runningMs) >= syncTimeoutMs;
    if (!isOverdue || !ports.isMaster()) return undefined;
    if (ports.hasHealthySuccessor()) {
      this.timeoutMs.raise(nowMs);
      return reason;
    }
    if (this.logLimiter.due('no successor')) {
      this.host.log.warn({ reason }, 'sends wait for a sync of the commit log, and no healthy member can take over');
    }
    return undefined;
  }
}
