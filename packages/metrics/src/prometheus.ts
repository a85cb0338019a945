import type { Clock, Timers } from '@batonmq/host';
import { TimeSlice } from '@batonmq/host/internals';
import { CommonLabels } from './label-text';
import type { Distribution, Metric, Labels } from './metric';
import { COLLECTION_SLICE_MS, histogramSeries, scalarSeries } from './series';

/** Options for {@link prometheusText}. */
export interface PrometheusOptions {
  /** Labels added to every series that has none of the same name. Invalid characters in a name become `_`. */
  readonly labels?: Labels;
  /**
   * Maximum series per metric (metricsOtelCardinalityLimit); default 50,000. The rest are summed into one series with
   * `otel_metric_overflow="true"`.
   */
  readonly maxSeries?: number;
}

const MAX_SERIES = 50_000;
/** Bounds the chunk size, since writing a chunk blocks about as long as building it. */
const CHUNK_CHARACTERS = 64 * 1024;

/** The name in RocketMQ's Prometheus output: adds the unit unless already present, keeping `_total` last. */
export function prometheusName({ name, unit }: Pick<Metric, 'name' | 'unit'>): string {
  if (unit === undefined || name.includes(unit)) return name;
  return name.endsWith('_total') ? `${name.slice(0, -'_total'.length)}_${unit}_total` : `${name}_${unit}`;
}

/**
 * Renders metrics in the Prometheus exposition format 0.0.4, in chunks of about 64 KiB at most. Yields to the event
 * loop regularly, because 10,000 topics produce several megabytes.
 * @example
 * for await (const chunk of prometheusText(host, registry)) response.write(chunk);
 */
export async function* prometheusText(
  host: { readonly clock: Pick<Clock, 'monotonicMs'>; readonly timers: Pick<Timers, 'endOfTick'> },
  metrics: Iterable<Metric>,
  options: PrometheusOptions = {},
): AsyncGenerator<string, void> {
  const slice = new TimeSlice(host, COLLECTION_SLICE_MS);
  // Yield first: handling the request may already have taken milliseconds, especially with cold code.
  await slice.next();
  const scalarLabels = new CommonLabels(options.labels);
  const histogramLabels = new CommonLabels(options.labels, 'le');
  let text = '';
  for (const metric of metrics) {
    if (metric.prepare !== undefined) await metric.prepare();
    const name = prometheusName(metric);
    text += `# HELP ${name} ${escapeHelp(metric.help)}\n# TYPE ${name} ${metric.kind}\n`;
    const common = metric.kind === 'histogram' ? histogramLabels : scalarLabels;
    for (const line of linesOf(metric, name, common, options.maxSeries ?? MAX_SERIES)) {
      text += line;
      if (!slice.isUsedUp() && text.length < CHUNK_CHARACTERS) continue;
      yield text;
      text = '';
      if (slice.isUsedUp()) await slice.next();
    }
  }
  if (text !== '') yield text;
}

function* linesOf(metric: Metric, name: string, common: CommonLabels, maxSeries: number): Generator<string, void> {
  if (metric.kind === 'histogram') {
    for (const one of histogramSeries(metric, maxSeries)) {
      yield one === undefined ? '' : histogramText(one, metric.bounds, name, common);
    }
    return;
  }
  for (const one of scalarSeries(metric, maxSeries)) {
    yield one === undefined ? '' : `${name}${braces(common.with(one.labels))} ${numberText(one.value)}\n`;
  }
}

function histogramText(point: Distribution, bounds: readonly number[], name: string, common: CommonLabels): string {
  const base = common.with(point.labels);
  const before = base === '' ? '' : `${base},`;
  let total = 0;
  let text = '';
  for (let index = 0; index <= bounds.length; index++) {
    total += point.buckets[index] ?? 0;
    const bound = bounds[index];
    text += `${name}_bucket{${before}le="${bound === undefined ? '+Inf' : numberText(bound)}"} ${total}\n`;
  }
  const end = braces(base);
  return `${text}${name}_sum${end} ${numberText(point.sum)}\n${name}_count${end} ${total}\n`;
}

const braces = (labels: string): string => (labels === '' ? '' : `{${labels}}`);

const escapeHelp = (text: string): string => text.replace(/\\/g, '\\\\').replace(/\n/g, '\\n');

const numberText = (value: number): string =>
  Number.isFinite(value) ? String(value) : Number.isNaN(value) ? 'NaN' : value > 0 ? '+Inf' : '-Inf';
