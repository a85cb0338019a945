import type { BrokerCore, ReadCache } from '@batonmq/broker/internals';
import type { Metric } from '@batonmq/metrics';
import type { Bucket } from './bucket';
import type { Catalog } from './catalog';
import { ACTIVITIES, type Health } from './health';
import { nextUpload } from './upload/uploader';

interface Monitored {
  readonly bucket: Bucket;
  readonly catalog: Catalog;
  readonly cache: ReadCache;
  readonly health: Health;
}

/** Adds the metrics of tiered storage, and its entries of `mqadmin brokerStatus`. */
export function monitor(
  core: Pick<BrokerCore, 'host' | 'store' | 'metrics' | 'runtimeInfo'>,
  { bucket, catalog, cache, health }: Monitored,
): void {
  const { host, store } = core;
  const behindBytes = (): number => {
    const next = nextUpload(core, catalog);
    const sealedEnd = store.dispatchedOffset() - (store.dispatchedOffset() % store.log.fileSize);
    return next === undefined ? 0 : sealedEnd - next.start;
  };

  /** A file was sealed when the first record of the next one was stored. */
  const behindMs = (): number => {
    const next = nextUpload(core, catalog);
    const sealedMs = next === undefined ? -1 : store.timeOfRecord(next.fileEnd);
    return sealedMs < 0 ? 0 : Math.max(0, host.clock.wallMs() - sealedMs);
  };

  const metric = (kind: 'gauge' | 'counter', name: string, help: string, read: () => number, unit?: Metric['unit']) =>
    ({ name: `batonmq_tiered_${name}`, kind, help, read, ...(unit && { unit }) }) satisfies Metric;
  const { counts } = bucket;
  core.metrics.add(
    metric('gauge', 'upload_behind', 'sealed commit log that is not uploaded yet', behindBytes, 'bytes'),
    metric('gauge', 'upload_delay', 'time since the oldest such file was sealed', behindMs, 'milliseconds'),
    metric('gauge', 'stored', 'commit log in the object store', () => catalog.end - catalog.start, 'bytes'),
    metric('gauge', 'cache', 'memory of the read cache', () => cache.bytes, 'bytes'),
    metric('counter', 'requests_total', 'requests to the object store', () => counts.requests),
    metric('counter', 'request_failures_total', 'requests that failed or timed out', () => counts.failures),
    metric('counter', 'uploaded_bytes_total', 'bytes sent to the object store', () => counts.uploadedBytes),
    metric('counter', 'downloaded_bytes_total', 'bytes received, including verification', () => counts.downloadedBytes),
    {
      name: 'batonmq_tiered_failing',
      kind: 'gauge',
      help: '1 while an activity of tiered storage fails',
      read: () => ACTIVITIES.map((activity) => ({ labels: { activity }, value: Number(health.isFailing(activity)) })),
    },
  );

  core.runtimeInfo.add(() => ({
    tieredHistory: catalog.state.history,
    tieredMinOffset: String(catalog.start),
    tieredMaxOffset: String(catalog.end),
    tieredBehindBytes: String(behindBytes()),
    tieredBehindMs: String(Math.round(behindMs())),
    tieredCacheBytes: String(cache.bytes),
    tieredProblem: health.problem,
  }));
}
