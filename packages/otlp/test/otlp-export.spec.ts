import { monitoringConfig, readConfig } from '@batonmq/config';
import { nodeHost, silentLog, type Fields, type Host } from '@batonmq/host';
import { MetricRegistry, HistogramRecorder } from '@batonmq/metrics';
import { OtlpExport } from '../src';
import { Batches } from '../src/batches';
import { Collector, type Received } from './collector';

/** Metrics for 600 topics, of which only the first has traffic. */
function shop() {
  const sold = { orders: 3 };
  const latency = new HistogramRecorder([1, 3], { request_code: 'send_message_v2' });
  for (const ms of [2, 2, 9]) latency.record(ms);
  const metrics = new MetricRegistry();
  metrics.add(
    {
      name: 'rocketmq_messages_in_total',
      kind: 'counter',
      help: 'h',
      *read() {
        for (let topic = 0; topic < 600; topic++) {
          yield { labels: { topic: `topic-${topic}`, is_system: false }, value: topic === 0 ? sold.orders : 0 };
        }
      },
    },
    { name: 'rocketmq_topic_number', kind: 'gauge', help: 'h', read: () => 600 },
    {
      name: 'rocketmq_rpc_latency',
      kind: 'histogram',
      unit: 'milliseconds',
      help: 'h',
      bounds: [1, 3],
      read: () => [latency],
    },
  );
  const labels = { node_type: 'broker', zone: 'a' };
  return { sold, program: { metrics, labels, maxSeries: 50_000, hasStarted: () => true } };
}

const keysOf = (keys: Readonly<Record<string, string>>) =>
  readConfig(monitoringConfig, new Map(Object.entries(keys)), 'the spec').values;

/** Lets the test trigger each export. */
class Rounds {
  private tick = (): void => {};
  readonly lines: { fields: Fields; text: string }[] = [];
  readonly host: Host;

  constructor() {
    const real = nodeHost(silentLog);
    const note = (fields: Fields, text: string): void => void this.lines.push({ fields, text });
    const every = (_: number, task: () => void) => {
      this.tick = task;
      return () => {};
    };
    this.host = {
      ...real,
      log: { ...silentLog, info: note, warn: note },
      timers: Object.create(real.timers, { every: { value: every } }),
    };
  }

  /** Fires the timer and waits for the export that it starts: a timer's task returns nothing to await. */
  async run(): Promise<void> {
    const deliver = jest.spyOn(Batches.prototype, 'deliver');
    this.tick();
    const deliveries = deliver.mock.results.map(({ value }) => value);
    deliver.mockRestore();
    expect(deliveries).toHaveLength(1);
    await Promise.allSettled(deliveries);
  }
}

describe('metricsExporterType=OTLP_GRPC', () => {
  const collector = new Collector();
  const rounds = new Rounds();
  let target: string;
  beforeAll(async () => {
    await collector.start();
    target = `http://127.0.0.1:${collector.port}`;
  });
  afterAll(() => collector.stop());

  async function round(): Promise<readonly Received[]> {
    collector.series.length = 0;
    await rounds.run();
    return [...collector.series];
  }
  const find = (series: readonly Received[], name: string) => series.find((one) => one.name === name);

  it('exports valid OTLP, configured by the RocketMQ keys', async () => {
    const { program, sold } = shop();
    const keys = { metricsGrpcExporterTarget: target, metricsGrpcExporterHeader: 'token:secret, x-tenant:shop' };
    const part = new OtlpExport(rounds.host, program, keysOf({ metricsExporterType: 'OTLP_GRPC', ...keys }));
    await part.start();
    try {
      const first = await round();
      expect(collector.messages).toBe(2);
      expect(first).toHaveLength(602);
      expect(first[0]).toMatchObject({
        name: 'rocketmq_messages_in_total',
        unit: '',
        kind: 'sum',
        temporality: 2,
        labels: { node_type: 'broker', zone: 'a', topic: 'topic-0', is_system: false },
        value: { double: 3 },
      });
      expect(find(first, 'rocketmq_topic_number')).toMatchObject({ kind: 'gauge', value: { double: 600 } });
      expect(first.at(-1)).toMatchObject({
        name: 'rocketmq_rpc_latency',
        unit: 'milliseconds',
        kind: 'histogram',
        temporality: 2,
        value: { count: 3, sum: 13, buckets: [0, 2, 1], bounds: [1, 3] },
      });
      expect(collector.headers[0]?.getMap()).toMatchObject({ token: 'secret', 'x-tenant': 'shop' });
      sold.orders = 5;
      expect((await round())[0]).toMatchObject({ value: { double: 5 } });
    } finally {
      await part.stop();
    }
  });

  it('exports deltas and loses none during a collector outage', async () => {
    const { program, sold } = shop();
    const keys = { metricsExporterType: 'OTLP_GRPC', metricsGrpcExporterTarget: target, metricsInDelta: 'true' };
    const part = new OtlpExport(rounds.host, program, keysOf(keys));
    await part.start();
    try {
      expect((await round())[0]).toMatchObject({
        temporality: 1,
        labels: { aggregation: 'delta' },
        value: { double: 3 },
      });
      sold.orders = 10;
      collector.isAway = true;
      expect(await round()).toEqual([]);
      collector.isAway = false;
      const back = await round();
      expect(back[0]).toMatchObject({ value: { double: 7 } });
      expect(find(back, 'rocketmq_topic_number')).toMatchObject({ kind: 'gauge', value: { double: 600 } });
      expect(back.at(-1)).toMatchObject({ temporality: 1, value: { buckets: [0, 0, 0] } });
      expect(rounds.lines.map(({ text }) => text)).toEqual([
        'metrics export failed; retrying',
        'metrics export recovered',
      ]);
    } finally {
      await part.stop();
    }
  });

  it('needs a target', () => {
    const keys = keysOf({ metricsExporterType: 'OTLP_GRPC' });
    expect(() => new OtlpExport(rounds.host, shop().program, keys)).toThrow('needs metricsGrpcExporterTarget');
  });
});

it("metricsExporterType=LOG writes OTLP's JSON to the log", async () => {
  const rounds = new Rounds();
  const part = new OtlpExport(rounds.host, shop().program, keysOf({ metricsExporterType: 'LOG' }));
  await part.start();
  await rounds.run();
  const [{ fields, text }] = rounds.lines as [(typeof rounds.lines)[0]];
  expect(text).toBe('metrics 1');
  const point = {
    attributes: expect.arrayContaining([{ key: 'topic', value: { stringValue: 'topic-0' } }]),
    asDouble: 3,
  };
  const sum = { isMonotonic: true, dataPoints: expect.arrayContaining([expect.objectContaining(point)]) };
  const metric = expect.objectContaining({ name: 'rocketmq_messages_in_total', sum: expect.objectContaining(sum) });
  expect(fields).toMatchObject({ resourceMetrics: [{ scopeMetrics: [{ metrics: [metric] }] }] });
  await part.stop();
});
