import { HistogramRecorder, type Metric } from '@batonmq/metrics';
import type { TransactionService } from './transaction-service';

/** @source metrics.md 3.4 */
const BOUNDS_S = [5, 60, 600, 3600, 43_200, 86_400];

/** Transaction outcomes, by topic. */
export class TransactionCounts {
  readonly committed = new Map<string, number>();
  readonly rolledBack = new Map<string, number>();
  /** Seconds from born timestamp to commit. */
  readonly latencies = new Map<string, HistogramRecorder>();

  commit(topic: string, tookMs: number): void {
    this.committed.set(topic, (this.committed.get(topic) ?? 0) + 1);
    let histogram = this.latencies.get(topic);
    if (histogram === undefined) {
      histogram = new HistogramRecorder(BOUNDS_S, { topic });
      this.latencies.set(topic, histogram);
    }
    histogram.record(Math.max(0, tookMs) / 1000);
  }

  rollBack(topic: string): void {
    this.rolledBack.set(topic, (this.rolledBack.get(topic) ?? 0) + 1);
  }

  forget(topic: string): void {
    for (const table of [this.committed, this.rolledBack, this.latencies]) table.delete(topic);
  }
}

/** RocketMQ's transaction metrics. */
export function transactionMetrics(service: TransactionService, counts: TransactionCounts): readonly Metric[] {
  const byTopic = (name: string, help: string, table: ReadonlyMap<string, number>): Metric => ({
    name,
    kind: 'counter',
    help,
    *read() {
      for (const [topic, value] of table) yield { labels: { topic }, value };
    },
  });
  return [
    {
      name: 'rocketmq_half_messages',
      kind: 'gauge',
      help: 'unresolved half messages',
      *read() {
        const open = new Map<string, number>();
        for (const { realTopic } of service.leader?.open() ?? []) open.set(realTopic, (open.get(realTopic) ?? 0) + 1);
        for (const [topic, value] of open) yield { labels: { topic }, value };
      },
    },
    byTopic('rocketmq_commit_messages_total', 'half messages that were committed', counts.committed),
    byTopic('rocketmq_rollback_messages_total', 'half messages that were rolled back', counts.rolledBack),
    {
      name: 'rocketmq_finish_message_latency',
      kind: 'histogram',
      unit: 'milliseconds',
      bounds: BOUNDS_S,
      help: 'time from send to commit (in seconds despite the unit, as in RocketMQ)',
      read: () => counts.latencies.values(),
    },
  ];
}
