import type { ReplicaGroup } from '@batonmq/broker-ha';
import type { MessageStore } from '@batonmq/broker-store';
import type { Cancel, Host } from '@batonmq/host';
import { Requests, sendRequests } from '@batonmq/protocol';
import { ResponseCode, type RequestRouter } from '@batonmq/remoting';
import { SlowSends, type SendSample, type SendWait } from './slow-sends';

const SEND_CODES = new Set(sendRequests.map(({ code }) => code));
/** The probe moves through the second in these steps, so that it does not keep missing periodic sends or pauses. */
const PROBE_STEP_MS = 337;
const PROBE_RANGE_MS = 900;
/** A healthy disk is also syncing at most moments, but not for this long. */
const SLOW_SYNC_MS = 20;

export interface SendLatencyDeps {
  readonly host: Pick<Host, 'clock' | 'timers'>;
  readonly requests: Pick<RequestRouter, 'counts'>;
  readonly store: MessageStore;
  readonly group: Pick<ReplicaGroup, 'state' | 'runtimeInfo'>;
}

/**
 * Measures the latency of sends from the response counters, so that the send path does nothing for it. Those counters
 * start when a request is read, and miss the time that it spends in the socket while the process is throttled. So a
 * timer probes one moment of each second: it is as late as a send would have been read.
 */
export class SendLatency {
  readonly slow = new SlowSends();
  private totals = { count: 0, totalMs: 0 };
  private probed: Pick<SendSample, 'unreadMs' | 'wait'> = { unreadMs: 0, wait: undefined };
  private probeDelayMs = 0;
  private cancelProbe: Cancel | undefined;

  constructor(private readonly deps: SendLatencyDeps) {}

  /** Call once a second. */
  sample(): void {
    const before = this.totals;
    this.totals = this.readTotals();
    const count = this.totals.count - before.count;
    const totalMs = this.totals.totalMs - before.totalMs;
    this.slow.add(this.deps.host.clock.monotonicMs(), { count, totalMs, ...this.probed });
    this.probed = { unreadMs: 0, wait: undefined };
    if (count > 0 || this.slow.isSuspected) this.cancelProbe ??= this.scheduleProbe();
  }

  stop(): void {
    this.cancelProbe?.();
  }

  private scheduleProbe(): Cancel {
    const { clock, timers } = this.deps.host;
    this.probeDelayMs = (this.probeDelayMs + PROBE_STEP_MS) % PROBE_RANGE_MS;
    const dueMs = clock.monotonicMs() + this.probeDelayMs;
    return timers.after(this.probeDelayMs, () => {
      this.cancelProbe = undefined;
      const unreadMs = Math.max(0, clock.monotonicMs() - dueMs);
      this.probed = { unreadMs, wait: this.slow.isSuspected ? this.presentWait() : undefined };
    });
  }

  private presentWait(): SendWait | undefined {
    const { store, group } = this.deps;
    if (store.log.diskWaitMs() >= SLOW_SYNC_MS) return { cause: 'disk' };
    if (group.state().waiting === 0) return undefined;
    const { haConnectionInfo } = Requests.GetBrokerHaStatus.response.body.of({ body: group.runtimeInfo() });
    const [last] = haConnectionInfo.filter(({ inSync, diff }) => inSync && diff > 0).sort((a, b) => b.diff - a.diff);
    return last && { cause: 'replica', slaveAddress: last.addr, slaveId: last.slaveId };
  }

  private readTotals(): { count: number; totalMs: number } {
    const totals = { count: 0, totalMs: 0 };
    for (const { requestCode, responseCode, responses } of this.deps.requests.counts.entries()) {
      if (responseCode !== ResponseCode.SUCCESS || !SEND_CODES.has(requestCode)) continue;
      totals.count += responses.count;
      totals.totalMs += responses.totalMs;
    }
    return totals;
  }
}
