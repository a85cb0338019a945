import { codeOf, type Clock, type Files } from '@batonmq/host';
import { HistogramRecorder, type Metric } from '@batonmq/metrics';
import { LATENCY_BUCKETS_US, type RequestStatus } from '../shell/counters';

/** Counts and times this controller's proposals. */
export class LogOperations {
  readonly totals: Record<RequestStatus, number> = { success: 0, failed: 0, timeout: 0 };
  readonly latency = new HistogramRecorder(LATENCY_BUCKETS_US, labelsOf('success'));

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  async append<T>(work: () => Promise<T>): Promise<T> {
    const startMs = this.clock.monotonicMs();
    try {
      const result = await work();
      this.totals.success += 1;
      this.latency.record((this.clock.monotonicMs() - startMs) * 1000);
      return result;
    } catch (error) {
      this.totals[codeOf(error) === 'TIMEOUT' ? 'timeout' : 'failed'] += 1;
      throw error;
    }
  }
}

/** The inconsistent capitalization is RocketMQ's. */
const labelsOf = (status: RequestStatus) => ({ dledger_operation: 'append', dLedger_operation_status: status });

/** Raft log metrics under RocketMQ's DLedger names (metrics.md 6). */
export function logMetrics({ totals, latency }: LogOperations, files: Files, path: string): readonly Metric[] {
  return [
    {
      name: 'dledger_disk_usage',
      kind: 'gauge',
      unit: 'bytes',
      help: 'size of the controller store',
      read: () => bytesBelow(files, path),
    },
    {
      name: 'dledger_op_total',
      kind: 'counter',
      help: 'commands proposed to the Raft log',
      *read() {
        for (const status of ['success', 'failed', 'timeout'] as const) {
          yield { labels: labelsOf(status), value: totals[status] };
        }
      },
    },
    {
      name: 'dledger_op_latency',
      kind: 'histogram',
      unit: 'microseconds',
      bounds: LATENCY_BUCKETS_US,
      help: 'time until a proposed command was applied',
      read: () => [latency],
    },
  ];
}

/** What this process has found wrong with its store. */
export interface StoreDamage {
  /** Describes the damage until the store has been replaced or opens again. */
  finding: string | undefined;
  replacements: number;
}

export function damageMetrics(damage: Readonly<StoreDamage>): readonly Metric[] {
  return [
    {
      name: 'batonmq_controller_store_damaged',
      kind: 'gauge',
      help: '1 while the Raft store is damaged',
      read: () => (damage.finding === undefined ? 0 : 1),
    },
    {
      name: 'batonmq_controller_store_replacements_total',
      kind: 'counter',
      help: 'damaged Raft stores that were set aside, to be copied from the leader',
      read: () => damage.replacements,
    },
  ];
}

function bytesBelow(files: Files, path: string): number {
  const found = files.stat(path);
  if (found?.kind !== 'directory') return found?.bytes ?? 0;
  return files.list(path).reduce((sum, name) => sum + bytesBelow(files, `${path}/${name}`), 0);
}
