import type { MessageStore } from '@batonmq/broker-store';
import type { TimerStore } from './files/timer-store';
import type { Clock } from '@batonmq/host';
import { HistogramRecorder, type Metric } from '@batonmq/metrics';
import { TIMER_TOPIC } from '@batonmq/message';
import type { TimerMetrics } from './timer-metrics';
import type { TimerStatus } from './timer-status';

/** @source metrics.md 4 */
const DELAY_BOUNDS_S = [60, 600, 3600, 43_200, 86_400, 259_200];
const DUE_BOUNDS_S = [5, 60, 300, 900, 3600, 14_400, 28_800, 86_400];
const LOCAL = { storage_type: 'local', storage_medium: 'disk' };

/** Histograms of requested delays, by topic. */
export class TimerDelays {
  readonly histograms = new Map<string, HistogramRecorder>();

  record(topic: string, delayMs: number): void {
    let histogram = this.histograms.get(topic);
    if (histogram === undefined) {
      histogram = new HistogramRecorder(DELAY_BOUNDS_S, { ...LOCAL, topic });
      this.histograms.set(topic, histogram);
    }
    histogram.record(delayMs / 1000);
  }
}

export interface TimerView {
  status(): TimerStatus;
  readonly metrics: TimerMetrics;
}

/** RocketMQ's timer metrics (metrics.md 4). */
export function timerInstruments(
  clock: Pick<Clock, 'wallMs'>,
  store: Pick<MessageStore, 'maxOffsetInQueue' | 'timeAt'>,
  timer: TimerView,
  { wheel }: Pick<TimerStore, 'wheel'>,
  delays: TimerDelays,
): readonly Metric[] {
  const one = (name: string, help: string, read: () => number): Metric => ({
    name,
    kind: 'gauge',
    help,
    ...(name.endsWith('latency') ? { unit: 'milliseconds' as const } : {}),
    read: () => [{ labels: LOCAL, value: read() }],
  });
  const byTopic = (
    name: string,
    kind: 'counter' | 'gauge',
    help: string,
    table: Iterable<[string, number]>,
  ): Metric => ({
    name,
    kind,
    help,
    *read() {
      for (const [topic, value] of table) yield { labels: { ...LOCAL, topic }, value };
    },
  });
  const { metrics } = timer;
  return [
    one('rocketmq_timer_enqueue_lag', 'timer messages not yet in the wheel', () => timer.status().offsetBehind),
    one('rocketmq_timer_enqueue_latency', 'age of the oldest message not yet in the wheel', () => {
      const { offsetBehind } = timer.status();
      const first = store.maxOffsetInQueue(TIMER_TOPIC, 0) - offsetBehind;
      return offsetBehind === 0 ? 0 : Math.max(0, clock.wallMs() - store.timeAt(TIMER_TOPIC, 0, first));
    }),
    one(
      'rocketmq_timer_dequeue_lag',
      'timer messages due but not delivered',
      () => wheel.countByDistance(clock.wallMs(), [0])[0] ?? 0,
    ),
    one(
      'rocketmq_timer_dequeue_latency',
      'delivery delay of the oldest due message',
      () => timer.status().readBehindMs,
    ),
    byTopic('rocketmq_timing_messages', 'gauge', 'pending timer messages', {
      [Symbol.iterator]: () => metrics.waiting(),
    }),
    byTopic('rocketmq_timer_enqueue_total', 'counter', 'messages added to the wheel', metrics.enqueued),
    byTopic('rocketmq_timer_dequeue_total', 'counter', 'messages removed from the wheel', metrics.dequeued),
    {
      name: 'rocketmq_timer_message_snapshot',
      kind: 'gauge',
      help: 'pending messages by seconds until due',
      read: () => {
        const borders = DUE_BOUNDS_S.map((seconds) => seconds * 1000);
        const [, ...counts] = wheel.countByDistance(clock.wallMs(), [0, ...borders]);
        return counts.map((value, at) => ({ labels: { ...LOCAL, timer_bound_s: DUE_BOUNDS_S[at] }, value }));
      },
    },
    {
      name: 'rocketmq_delay_message_latency',
      kind: 'histogram',
      unit: 'seconds',
      bounds: DELAY_BOUNDS_S,
      help: 'requested delay of timer messages',
      read: () => delays.histograms.values(),
    },
  ];
}
