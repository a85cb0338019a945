import type { Clock } from '@batonmq/host';
import { HistogramRecorder, type Distribution, type Metric } from '@batonmq/metrics';
import { LATENCY_BOUNDS_MS } from '@batonmq/remoting/internals';
import { Code } from '../proto/messaging.gen';

/** Called with the response status when a call completes. */
export type Stopwatch = (code: number) => void;

/** Latency histograms of unary RPCs and of the remoting port's sends, in ms, by method and response status. */
export class CallLatencies {
  private readonly histograms = new Map<string, Map<number, HistogramRecorder>>();
  private readonly sources: (() => Iterable<Distribution>)[] = [];

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  /**
   * Starts timing a call.
   * @param method the RPC name, such as `SendMessage`
   */
  start(method: string): Stopwatch {
    const startMs = this.clock.monotonicMs();
    return (code) => this.histogram(method, code).record(this.clock.monotonicMs() - startMs);
  }

  /** Adds series that are counted elsewhere, with the same buckets. */
  include(source: () => Iterable<Distribution>): void {
    this.sources.push(source);
  }

  /** Uses RocketMQ's metric name for remoting requests; its own proxy records no latency (metrics.md 7). */
  metric(): Metric {
    return {
      name: 'rocketmq_rpc_latency',
      kind: 'histogram',
      unit: 'milliseconds',
      bounds: LATENCY_BOUNDS_MS,
      help: 'latency of unary gRPC calls, and of sends through the remoting port',
      read: () => [
        ...[...this.histograms.values()].flatMap((byCode) => [...byCode.values()]),
        ...this.sources.flatMap((source) => [...source()]),
      ],
    };
  }

  private histogram(method: string, code: number): HistogramRecorder {
    let byCode = this.histograms.get(method);
    if (byCode === undefined) {
      byCode = new Map();
      this.histograms.set(method, byCode);
    }
    let histogram = byCode.get(code);
    if (histogram === undefined) {
      const labels = { protocol_type: 'grpc', request_code: snake(method), response_code: nameOf(code) };
      histogram = new HistogramRecorder(LATENCY_BOUNDS_MS, labels);
      byCode.set(code, histogram);
    }
    return histogram;
  }
}

const snake = (name: string): string => name.replace(/(?<!^)[A-Z]/g, '_$&').toLowerCase();

const nameOf = (code: number): string =>
  (Object.entries(Code).find(([, value]) => value === code)?.[0] ?? String(code)).toLowerCase();
