import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { monitoringConfig, readConfig } from '@batonmq/config';
import { nodeHost, silentLog, type Fields, type Host } from '@batonmq/host';
import { newKeyPair, selfSigned } from '@batonmq/host/internals';
import { MetricRegistry, HistogramRecorder } from '@batonmq/metrics';
import { ServerCredentials } from '@grpc/grpc-js';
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

describe('an export to a collector', () => {
  const cleanups: (() => unknown)[] = [];
  afterEach(async () => {
    for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
    jest.restoreAllMocks();
  });

  async function exporting(variables: Record<string, string> = {}, credentials?: ServerCredentials) {
    jest.replaceProperty(process, 'env', { ...process.env, ...variables });
    const collector = new Collector();
    await collector.start(credentials);
    const rounds = new Rounds();
    const metricsGrpcExporterTarget = `${credentials === undefined ? 'http://' : ''}127.0.0.1:${collector.port}`;
    const keys = {
      metricsExporterType: 'OTLP_GRPC',
      metricsGrpcExporterTarget,
      metricGrpcExporterTimeOutInMills: '60000',
    };
    const part = new OtlpExport(rounds.host, shop().program, keysOf(keys));
    await part.start();
    cleanups.push(
      () => collector.stop(),
      () => part.stop(),
    );
    await rounds.run();
    return { collector, rounds };
  }

  it('has a resource of its own, although another has the same labels', async () => {
    const first = (await exporting()).collector.resource;
    const second = (await exporting()).collector.resource;
    expect(first).toMatchObject({ 'service.name': 'batonmq-broker', 'process.pid': process.pid });
    expect(first['service.instance.id']).not.toBe(second['service.instance.id']);
  });

  it("obeys OpenTelemetry's variables", async () => {
    const { collector, rounds } = await exporting({
      OTEL_SERVICE_NAME: 'orders',
      OTEL_RESOURCE_ATTRIBUTES: 'service.name=other, service.instance.id=b1,team=a%2Cb',
      OTEL_EXPORTER_OTLP_HEADERS: 'tenant=shop',
    });
    expect(collector.resource).toMatchObject({ 'service.name': 'orders', 'service.instance.id': 'b1', team: 'a,b' });
    expect(collector.headers[0]?.get('tenant')).toEqual(['shop']);
    expect(rounds.lines).toEqual([]);
  });

  it('warns of malformed resource attributes, and still exports', async () => {
    const { collector, rounds } = await exporting({ OTEL_RESOURCE_ATTRIBUTES: 'team:a' });
    expect(rounds.lines).toMatchObject([{ text: expect.stringContaining('OTEL_RESOURCE_ATTRIBUTES') }]);
    expect(collector.resource).toHaveProperty(['service.instance.id']);
  });

  it('logs when a partial rejection or a warning begins and ends', async () => {
    const { collector, rounds } = await exporting();
    const rejection = { rejected: 3, message: 'too many series' };
    for (collector.partial of [{}, rejection, rejection, { message: 'old unit' }, undefined]) await rounds.run();
    expect(rounds.lines).toEqual([
      // Each round has two requests.
      { text: 'the collector rejected some of the metrics', fields: { rejected: 6, reason: 'too many series' } },
      { text: 'the collector accepted the metrics with a warning', fields: { reason: 'old unit' } },
      { text: 'the collector accepts all metrics again', fields: {} },
    ]);
  });

  it.each([
    ['127.0.0.1', 602, []],
    ['127.0.0.2', 0, [{ fields: { error: expect.stringContaining("IP: 127.0.0.1 is not in the cert's list") } }]],
  ])('with TLS to 127.0.0.1, verifies a certificate for %s', async (certified, series, lines) => {
    const { cert, key } = selfSigned(newKeyPair(), 1, [certified]);
    const directory = mkdtempSync(join(tmpdir(), 'otlp-tls-'));
    cleanups.push(() => rmSync(directory, { recursive: true }));
    const trusted = join(directory, 'ca.crt');
    writeFileSync(trusted, cert);
    const connect = jest.spyOn(process.getBuiltinModule('node:tls'), 'connect');

    const secured = ServerCredentials.createSsl(null, [
      { cert_chain: Buffer.from(cert), private_key: Buffer.from(key) },
    ]);
    const { collector, rounds } = await exporting({ OTEL_EXPORTER_OTLP_CERTIFICATE: trusted }, secured);
    expect(rounds.lines).toMatchObject(lines);
    expect(collector.series).toHaveLength(series);
    // Node.js 26 refuses to send an IP address as the server name.
    expect(connect).toHaveBeenCalled();
    expect(connect.mock.calls[0]?.[0]).not.toHaveProperty('servername');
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
