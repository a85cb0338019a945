import { storePaths } from '@batonmq/config';
import type { Metric } from '@batonmq/metrics';
import type { BrokerCore } from '../core';

const LOCAL = { storage_type: 'local', storage_medium: 'disk' };

/** Commit log and disk metrics (metrics.md 4). */
export function storeMetrics(core: BrokerCore): Metric[] {
  const { store, host, config } = core;
  const one = (name: string, help: string, read: () => number): Metric => ({
    name,
    kind: 'gauge',
    unit: 'bytes',
    help,
    read: () => [{ labels: LOCAL, value: read() }],
  });
  return [
    one('rocketmq_storage_size', 'used space on the file system of the store', () => {
      const { totalBytes, availableBytes } = host.files.diskUsage(storePaths(config).root);
      return totalBytes - availableBytes;
    }),
    one('batonmq_storage_free', 'free space on the file system of the store', () => {
      return host.files.diskUsage(storePaths(config).root).availableBytes;
    }),
    one('rocketmq_storage_flush_behind_bytes', 'bytes written but not yet flushed', () => {
      const { writtenOffset, flushedOffset } = store.status();
      return Math.max(0, writtenOffset - flushedOffset);
    }),
    {
      name: 'rocketmq_storage_message_reserve_time',
      kind: 'gauge',
      unit: 'milliseconds',
      help: 'age of the oldest message',
      read: () => {
        const firstMs = store.timeOfRecord(store.log.minOffset());
        const ageMs = firstMs < 0 ? 0 : host.clock.wallMs() - firstMs;
        return [{ labels: LOCAL, value: Math.max(0, ageMs) }];
      },
    },
    {
      name: 'batonmq_storage_damaged_ranges',
      kind: 'gauge',
      help: 'corrupt commit log ranges and compacted queues that are not repaired',
      read: () => [{ labels: LOCAL, value: store.status().damagedRanges + core.damagedQueues.list().length }],
    },
    {
      name: 'batonmq_storage_repairs_total',
      kind: 'counter',
      help: 'repaired commit log ranges and queue units',
      read: () => {
        const { repairedRanges, rebuiltUnits } = store.status();
        return [{ labels: LOCAL, value: repairedRanges + rebuiltUnits }];
      },
    },
    {
      name: 'batonmq_storage_held_files_deleted_total',
      kind: 'counter',
      help: 'commit log files that a full disk deleted although pending messages or a copying replica needed them',
      read: () => [{ labels: LOCAL, value: store.status().heldFilesDeleted }],
    },
    {
      name: 'batonmq_storage_unexpired_files_deleted_total',
      kind: 'counter',
      help: 'unexpired commit log files that a full disk deleted with cleanFileForciblyEnable=true',
      read: () => [{ labels: LOCAL, value: store.status().unexpiredFilesDeleted }],
    },
    {
      name: 'batonmq_storage_stuck_reads_total',
      kind: 'counter',
      help: 'reads that blocked the broker, because the page cache did not keep what they had loaded',
      read: () => [{ labels: LOCAL, value: store.status().stuckReads }],
    },
    one('rocketmq_storage_dispatch_behind_bytes', 'bytes not yet dispatched to consume queues', () =>
      Math.max(0, store.log.confirmOffset() - store.dispatchedOffset()),
    ),
  ];
}
