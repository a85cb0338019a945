import type { Host } from '@batonmq/host';
import { TimeSlice } from '@batonmq/host/internals';
import {
  COLLECTION_SLICE_MS,
  histogramSeries,
  labelText,
  scalarSeries,
  type Metric,
  type Labels,
} from '@batonmq/metrics';
import type { Resource } from '@opentelemetry/resources';
import {
  AggregationTemporality,
  DataPointType,
  type MetricData,
  type ResourceMetrics,
} from '@opentelemetry/sdk-metrics';
import { DeltaTracker, type Reading } from './delta-tracker';
import { resourceOf } from './resource';

/** The metrics to export. */
export interface MetricSource {
  readonly metrics: Iterable<Metric>;
  /** Labels added to every series. */
  readonly labels: Labels;
  /** Maximum series per metric. The rest are summed into one overflow series. */
  readonly maxSeries: number;
}

/** Series per export request. The SDK serializes a request synchronously, blocking the event loop. */
const BATCH = 500;
const SCOPE = { name: 'batonmq' };

/** One export request in the SDK's data model. */
export class Batch {
  readonly exported: [series: string, reading: Reading][] = [];
  private readonly metrics = new Map<Metric, MetricData>();
  private size = 0;

  get isFull(): boolean {
    return this.size >= BATCH;
  }

  get isEmpty(): boolean {
    return this.size === 0;
  }

  /** Like RocketMQ, puts all labels on the series. */
  content(resource: Resource): ResourceMetrics {
    return { resource, scopeMetrics: [{ scope: SCOPE, metrics: [...this.metrics.values()] }] };
  }

  add(metric: Metric, temporality: AggregationTemporality, point: object): void {
    const data = this.metrics.getOrInsertComputed(metric, () => emptyMetric(metric, temporality));
    (data.dataPoints as object[]).push(point);
    this.size += 1;
  }
}

const TYPES = { counter: DataPointType.SUM, gauge: DataPointType.GAUGE, histogram: DataPointType.HISTOGRAM };

function emptyMetric({ name, help, unit, kind }: Metric, aggregationTemporality: AggregationTemporality) {
  const descriptor = { name, description: help, unit: unit ?? '', valueType: 1 };
  const isMonotonic = kind === 'counter';
  return { descriptor, aggregationTemporality, dataPointType: TYPES[kind], isMonotonic, dataPoints: [] } as MetricData;
}

/** Collects metrics in batches for OpenTelemetry exporters. */
export class Batches {
  private readonly startMs: number;
  private readonly resource: Resource;
  private readonly deltas: DeltaTracker | undefined;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'machine' | 'random' | 'log'>,
    private readonly source: MetricSource,
    inDelta: boolean,
  ) {
    this.startMs = host.clock.wallMs();
    this.resource = resourceOf(host, source.labels);
    if (inDelta) this.deltas = new DeltaTracker(this.startMs);
  }

  /** Sends batches sequentially. A failure ends this export; unsent deltas are included in the next one. */
  async deliver(send: (metrics: ResourceMetrics) => Promise<void>): Promise<void> {
    const atMs = this.host.clock.wallMs();
    for await (const batch of this.read(atMs)) {
      await send(batch.content(this.resource));
      for (const [series, reading] of batch.exported) this.deltas?.markExported(series, reading);
    }
    this.deltas?.evictBefore(atMs);
  }

  private async *read(atMs: number): AsyncGenerator<Batch, void> {
    const slice = new TimeSlice(this.host, COLLECTION_SLICE_MS);
    let batch = new Batch();
    for (const metric of this.source.metrics) {
      if (metric.prepare !== undefined) await metric.prepare();
      for (const series of seriesOf(metric, this.source.maxSeries)) {
        if (series !== undefined) this.add(batch, metric, series, atMs);
        if (batch.isFull) {
          yield batch;
          batch = new Batch();
        }
        if (slice.isUsedUp()) await slice.next();
      }
    }
    if (!batch.isEmpty) yield batch;
  }

  private add(batch: Batch, metric: Metric, { labels, numbers }: Series, atMs: number): void {
    let reading: Reading = { atMs: this.startMs, numbers };
    const deltas = metric.kind === 'gauge' ? undefined : this.deltas;
    if (deltas !== undefined) {
      const series = `${metric.name}{${labelText(labels)}}`;
      reading = deltas.since(series, numbers);
      batch.exported.push([series, { atMs, numbers }]);
    }
    const { DELTA, CUMULATIVE } = AggregationTemporality;
    batch.add(metric, deltas === undefined ? CUMULATIVE : DELTA, {
      startTime: hrTime(reading.atMs),
      endTime: hrTime(atMs),
      attributes: { ...this.source.labels, ...(this.deltas && { aggregation: 'delta' }), ...labels },
      value: valueOf(metric, reading.numbers),
    });
  }
}

interface Series {
  readonly labels?: Labels;
  readonly numbers: readonly number[];
}

function* seriesOf(metric: Metric, maxSeries: number): Generator<Series | undefined, void> {
  if (metric.kind === 'histogram') {
    for (const one of histogramSeries(metric, maxSeries)) yield one && { ...one, numbers: [...one.buckets, one.sum] };
  } else {
    for (const one of scalarSeries(metric, maxSeries)) yield one && { ...one, numbers: [one.value] };
  }
}

function valueOf(metric: Metric, numbers: readonly number[]): unknown {
  if (metric.kind !== 'histogram') return numbers[0];
  const counts = numbers.slice(0, -1);
  const count = counts.reduce((all, one) => all + one, 0);
  return { buckets: { boundaries: metric.bounds, counts }, sum: numbers.at(-1), count };
}

const hrTime = (ms: number): [number, number] => [Math.floor(ms / 1000), (ms % 1000) * 1_000_000];
