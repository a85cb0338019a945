import type { Clock } from '@batonmq/host';
import { HistogramRecorder } from '@batonmq/metrics';
import type { ReplicaGroupState, ReplicaGroups } from '../core/replica-group-state';
import type { ElectionHistory } from '../core/election-history';
import type { ElectionCause } from '../core/election-record';
import type { Event } from '../core/event';

/** Histogram bounds in seconds; a normal failover takes less than one. */
export const FAILOVER_BUCKETS_S: readonly number[] = [0.05, 0.1, 0.25, 0.5, 1, 2, 5, 10, 30, 60, 300];

/**
 * Counts elections by cause, and measures the time from the leader detecting a lost master until the next one serves.
 */
export class FailoverStats {
  readonly durations = new HistogramRecorder(FAILOVER_BUCKETS_S);
  readonly elections = new Map<ElectionCause, number>();
  /** When each group lost its master. */
  private readonly since = new Map<string, number>();

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  lost(brokers: readonly { readonly brokerName: string; readonly brokerId: number }[], groups: ReplicaGroups): void {
    for (const { brokerName, brokerId } of brokers) {
      const isMaster = groups.get(brokerName)?.masterBrokerId === brokerId;
      if (isMaster && !this.since.has(brokerName)) this.since.set(brokerName, this.clock.monotonicMs());
    }
  }

  applied(event: Event, group: ReplicaGroupState | undefined, history: Pick<ElectionHistory, 'newest'>): void {
    if (group === undefined) {
      this.since.delete(event.brokerName);
      return;
    }
    if (event.kind === 'masterElected') {
      const cause = history.newest(group.clusterName)?.cause;
      if (cause !== undefined) this.elections.set(cause, (this.elections.get(cause) ?? 0) + 1);
    }
    // Java's masters do not accept their elections.
    const hasTaken = event.kind === 'masterElected' && event.acceptance === 'none';
    if (event.kind === 'electionAccepted' || hasTaken) this.ended(group);
  }

  /** Discards running measurements; only the leader records them. */
  forget(): void {
    this.since.clear();
  }

  private ended({ brokerName }: ReplicaGroupState): void {
    const lostMs = this.since.get(brokerName);
    this.since.delete(brokerName);
    if (lostMs !== undefined) this.durations.record((this.clock.monotonicMs() - lostMs) / 1000);
  }
}
