import type { Distribution, Histogram, Labels, ScalarMetric, Point } from './metric';

/** How long metrics are collected in one event-loop tick. Check after each series: one can sum thousands of queues. */
export const COLLECTION_SLICE_MS = 1;

const OVERFLOW: Labels = { otel_metric_overflow: true };

/**
 * Yields up to `maxSeries` series of a metric, then the sum of the rest as an OpenTelemetry overflow series. Yields
 * undefined for each summed series, so that the caller can check its time slice.
 */
export function* scalarSeries(metric: ScalarMetric, maxSeries: number): Generator<Point | undefined, void> {
  const value = metric.read();
  if (typeof value === 'number') return yield { value };
  const overflow = { labels: OVERFLOW, value: 0 };
  let count = 0;
  for (const point of value) {
    if (++count <= maxSeries) {
      yield point;
    } else {
      overflow.value += point.value;
      yield void overflow.value;
    }
  }
  if (count > maxSeries) yield overflow;
}

/** Like `scalarSeries`, for a histogram. */
export function* histogramSeries(metric: Histogram, maxSeries: number): Generator<Distribution | undefined, void> {
  const overflow = { labels: OVERFLOW, buckets: new Array<number>(metric.bounds.length + 1).fill(0), sum: 0 };
  let count = 0;
  for (const point of metric.read()) {
    if (++count <= maxSeries) {
      yield point;
    } else {
      overflow.sum += point.sum;
      point.buckets.forEach((one, index) => {
        overflow.buckets[index] = (overflow.buckets[index] as number) + one;
      });
      yield undefined;
    }
  }
  if (count > maxSeries) yield overflow;
}
