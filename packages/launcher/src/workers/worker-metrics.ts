import type { Distribution, Histogram, Labels, Metric, Point, ScalarMetric } from '@batonmq/metrics';

/** A metric with its current series, as plain data. */
export type MetricSnapshot = (Omit<ScalarMetric, 'read'> | Omit<Histogram, 'read'>) & {
  readonly series: readonly (Point | Distribution)[];
};

const valuesOf = (one: Point | Distribution) =>
  'value' in one ? { value: one.value } : { buckets: [...one.buckets], sum: one.sum };

/** Reads all metrics. @param labels added to every series */
export const snapshotOf = (metrics: Iterable<Metric>, labels: Labels = {}): MetricSnapshot[] =>
  Array.from(metrics, (metric) => {
    const { read: _read, ...descriptor } = metric;
    const values = metric.read();
    const series: (Point | Distribution)[] = typeof values === 'number' ? [{ value: values }] : [...values];
    return { ...descriptor, series: series.map((one) => ({ ...valuesOf(one), labels: { ...one.labels, ...labels } })) };
  });

/** Joins the series of equally named metrics, because Prometheus rejects a scrape that describes a metric twice. */
export function mergeSnapshots(snapshots: readonly MetricSnapshot[]): Metric[] {
  const byName = new Map<string, MetricSnapshot>();
  for (const one of snapshots) {
    byName.set(one.name, { ...one, series: [...(byName.get(one.name)?.series ?? []), ...one.series] });
  }
  return [...byName.values()].map(({ series, ...descriptor }) => ({ ...descriptor, read: () => series }) as Metric);
}
