import type { Metric } from './metric';
import { prometheusName, prometheusText, type PrometheusOptions } from './prometheus';
import { HistogramRecorder } from './histogram-recorder';

/** A host whose clock is advanced only by the test. */
class SlowMachine {
  nowMs = 0;
  /** Of the ticks that have ended. */
  longestMs = 0;
  private sinceMs = 0;
  readonly clock = { monotonicMs: () => this.nowMs };
  readonly timers = {
    endOfTick: (task: () => void): void => {
      setImmediate(() => {
        this.longestMs = Math.max(this.longestMs, this.nowMs - this.sinceMs);
        this.sinceMs = this.nowMs;
        task();
      });
    },
  };
}

async function textOf(
  metrics: readonly Metric[],
  options?: PrometheusOptions,
  machine = new SlowMachine(),
): Promise<string> {
  let text = '';
  for await (const piece of prometheusText(machine, metrics, options)) text += piece;
  return text;
}

describe('the labels of every series', () => {
  const gauge: Metric = {
    name: 'g',
    kind: 'gauge',
    help: 'h',
    read: () => [{ labels: { topic: 'own', group: undefined }, value: 1 }],
  };

  it.each([
    [{ 'instance-id': 'a', 'k8s.pod': 'b' }, 'instance_id="a",k8s_pod="b",topic="own"'],
    [{ '1st': 'a', __name__: 'b', 'x"} 1': 'c' }, '_1st="a",_name__="b",x___1="c",topic="own"'],
    [{ 'a-b': '1', a_b: '2', 机房: '3', 区域: '4' }, 'a_b="1;2",_="3;4",topic="own"'],
    [{ topic: 'a', group: 'b', constructor: 'c' }, 'group="b",constructor="c",topic="own"'],
  ])('get valid and distinct names: %j', async (labels, expected) => {
    expect(await textOf([gauge], { labels })).toContain(`\ng{${expected}} 1\n`);
  });

  it("give way to a histogram's own labels and to its bounds", async () => {
    const sizes = new HistogramRecorder([], { topic: 'own' });
    const histogram: Metric = { name: 'h', kind: 'histogram', help: 'h', bounds: [], read: () => [sizes] };
    expect(await textOf([histogram], { labels: { le: 'a', topic: 'b', zone: 'c' } })).toContain(
      'h_bucket{zone="c",topic="own",le="+Inf"} 0\nh_sum{zone="c",topic="own"} 0\n',
    );
  });
});

describe('prometheusText', () => {
  it('formats metrics as RocketMQ does', async () => {
    const sizes = new HistogramRecorder([1024, 4096], { topic: 'a' });
    for (const size of [10, 1024, 5000]) sizes.record(size);
    const metrics: Metric[] = [
      { name: 'rocketmq_topic_number', kind: 'gauge', help: 'topics', read: () => 3 },
      {
        name: 'rocketmq_consumer_lag_latency',
        kind: 'gauge',
        unit: 'milliseconds',
        help: 'two\nlines',
        read: () => [{ labels: { topic: 'a"b\\c\n', is_system: false, none: undefined }, value: 1.5 }],
      },
      { name: 'rocketmq_message_size', kind: 'histogram', help: 'bytes', bounds: [1024, 4096], read: () => [sizes] },
    ];
    expect(await textOf(metrics, { labels: { cluster: 'c' } })).toBe(`# HELP rocketmq_topic_number topics
# TYPE rocketmq_topic_number gauge
rocketmq_topic_number{cluster="c"} 3
# HELP rocketmq_consumer_lag_latency_milliseconds two\\nlines
# TYPE rocketmq_consumer_lag_latency_milliseconds gauge
rocketmq_consumer_lag_latency_milliseconds{cluster="c",topic="a\\"b\\\\c\\n",is_system="false"} 1.5
# HELP rocketmq_message_size bytes
# TYPE rocketmq_message_size histogram
rocketmq_message_size_bucket{cluster="c",topic="a",le="1024"} 2
rocketmq_message_size_bucket{cluster="c",topic="a",le="4096"} 2
rocketmq_message_size_bucket{cluster="c",topic="a",le="+Inf"} 3
rocketmq_message_size_sum{cluster="c",topic="a"} 6034
rocketmq_message_size_count{cluster="c",topic="a"} 3
`);
  });

  it.each([
    ['rocketmq_storage_size', 'bytes', 'rocketmq_storage_size_bytes'],
    ['rocketmq_storage_flush_behind_bytes', 'bytes', 'rocketmq_storage_flush_behind_bytes'],
    ['request_latency', 'microseconds', 'request_latency_microseconds'],
    ['batonmq_without_master_total', 'milliseconds', 'batonmq_without_master_milliseconds_total'],
    ['rocketmq_topic_number', undefined, 'rocketmq_topic_number'],
  ] as const)('%s in %s is %s', (name, unit, expected) =>
    expect(prometheusName(unit === undefined ? { name } : { name, unit })).toBe(expected),
  );

  it('yields to the event loop while reading many series', async () => {
    const machine = new SlowMachine();
    const metric: Metric = {
      name: 'many',
      kind: 'counter',
      help: '',
      *read() {
        for (let topic = 0; topic < 20_000; topic++) {
          machine.nowMs += 0.05;
          yield { labels: { topic }, value: topic };
        }
      },
    };
    const text = await textOf([metric], {}, machine);
    expect(text.split('\n')).toHaveLength(20_000 + 3);
    expect(machine.longestMs).toBeGreaterThan(0);
    expect(machine.longestMs).toBeLessThan(10);
  });

  it('bounds the size of output chunks', async () => {
    const buckets = new Array<number>(13).fill(1);
    const read = () => Array.from({ length: 10_000 }, (_, topic) => ({ labels: { topic }, buckets, sum: 1 }));
    const bounds = buckets.slice(1).map((_, index) => index);
    const lengths: number[] = [];
    const metric: Metric = { name: 'sizes', kind: 'histogram', help: '', bounds, read };
    for await (const piece of prometheusText(new SlowMachine(), [metric])) lengths.push(piece.length);
    expect(lengths.length).toBeGreaterThan(10);
    expect(Math.max(...lengths)).toBeLessThan(70_000);
  });

  it('sums series beyond the limit into an overflow series', async () => {
    const points = [1, 2, 3, 4].map((value) => ({ labels: { topic: value }, value }));
    const text = await textOf([{ name: 'n', kind: 'counter', help: '', read: () => points }], { maxSeries: 2 });
    expect(text.split('\n').slice(2, -1)).toEqual([
      'n{topic="1"} 1',
      'n{topic="2"} 2',
      'n{otel_metric_overflow="true"} 7',
    ]);
  });
});
