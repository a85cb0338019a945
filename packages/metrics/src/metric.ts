/** Label names and values of a series. Undefined values are omitted from the Prometheus output. */
export type Labels = Readonly<Record<string, string | number | boolean | undefined>>;

/** The current value of one counter or gauge series. */
export interface Point {
  readonly labels?: Labels;
  readonly value: number;
}

/** One series of a histogram. */
export interface Distribution {
  readonly labels?: Labels;
  /** Non-cumulative bucket counts: one per bound, plus one for values above the last bound. */
  readonly buckets: readonly number[];
  readonly sum: number;
}

/** The unit of a metric, appended to its Prometheus name. */
export type Unit = 'bytes' | 'microseconds' | 'milliseconds' | 'seconds';

/** What every kind of metric declares. */
export interface MetricDescriptor {
  /** The OpenTelemetry name, without the unit suffix: `rocketmq_consumer_lag_latency`. */
  readonly name: string;
  readonly help: string;
  readonly unit?: Unit;
  /** Awaited before each `read`, for a metric that must first load something from a disk. */
  readonly prepare?: (() => Promise<void>) | undefined;
}

/** A counter (never decreases) or a gauge. */
export interface ScalarMetric extends MetricDescriptor {
  readonly kind: 'counter' | 'gauge';
  /**
   * Called on every scrape; returns a number for a metric without labels. An iterable is consumed over several ticks,
   * so its source may change during iteration.
   */
  read(): number | Iterable<Point>;
}

/** A histogram with fixed buckets. `read` is called on every scrape. */
export interface Histogram extends MetricDescriptor {
  readonly kind: 'histogram';
  /** Inclusive upper bounds of the buckets, ascending. */
  readonly bounds: readonly number[];
  read(): Iterable<Distribution>;
}

/** A metric definition with a callback that reads its current values. */
export type Metric = ScalarMetric | Histogram;

/**
 * The metrics of a process. Components count in plain fields and register callbacks that read them.
 * @example
 * registry.add({ name: 'shop_orders_total', kind: 'counter', help: 'orders received', read: () => orderCount });
 */
export class MetricRegistry implements Iterable<Metric> {
  private readonly byName = new Map<string, Metric>();

  /** Registers metrics. @throws Error on a duplicate name, which would make Prometheus reject the entire scrape */
  add(...metrics: readonly Metric[]): void {
    for (const metric of metrics) {
      if (this.byName.has(metric.name)) throw new Error(`duplicate metric name ${metric.name}`);
      this.byName.set(metric.name, metric);
    }
  }

  /** Iterates over the metrics in registration order. */
  [Symbol.iterator](): IterableIterator<Metric> {
    return this.byName.values();
  }
}
