import type { ServerResponse } from 'node:http';
import { anyMachine, parseProperties } from '@batonmq/config';
import type { Metric } from '@batonmq/metrics';
import { nodeHost, silentLog, startAll, type Lifecycle } from '@batonmq/host';
import { monitoringOf, type MonitoringOptions } from './monitoring';
import { OperatorPort } from './operator-port';

const host = nodeHost(silentLog);
const quiet: Lifecycle = { start: async () => {}, stop: async () => {} };
const compose = (text: string, watched?: MonitoringOptions): readonly Lifecycle[] =>
  monitoringOf(host, { map: parseProperties(text), source: 'test', machine: anyMachine }, [quiet], watched);

/** Fetches a monitoring endpoint. */
const invoke = async (port: number, path: string): Promise<string> => {
  const response = await fetch(`http://127.0.0.1:${port}${path}`);
  return `${response.status} ${(await response.text()).trim()}`;
};

describe('monitoring', () => {
  it('is disabled by default', () => expect(compose('')).toEqual([quiet]));

  describe('addresses', () => {
    const EXPORTER = 'metricsExporterType=PROM\nmetricsPromExporterPort=0\n';
    // Only Linux has loopback addresses besides 127.0.0.1.
    const itOnLinux = process.platform === 'linux' ? it : it.skip;

    itOnLinux.each([
      ['bindAddress=127.0.0.1', [true, false, false]],
      ['bindAddress=127.0.0.2', [true, true, false]],
      ['bindAddress=127.0.0.2\nmetricsPromExporterHost=127.0.0.3', [false, false, true]],
    ])('with %j, 127.0.0.1 to 127.0.0.3 are served: %j', async (keys, expected) => {
      const parts = compose(EXPORTER + keys);
      const stop = await startAll(parts, silentLog);
      const { port } = parts[1] as OperatorPort;
      const isServed = (n: number) =>
        fetch(`http://127.0.0.${n}:${port}/metrics`).then(
          ({ ok }) => ok,
          () => false,
        );
      const served = await Promise.all([1, 2, 3].map(isServed));
      await stop();
      expect(served).toEqual(expected);
    });

    it.each([
      ['bindAddress=127.0.0.1', /^403 set bindAddress$/],
      ['metricsPromExporterHost=127.0.0.1', /^200 /],
    ])('with %s and a gate that refuses, responds with %s', async (keys, expected) => {
      const properties = { map: parseProperties(EXPORTER + keys), source: 'test', machine: anyMachine };
      const parts = monitoringOf(host, properties, [], undefined, undefined, { refusalOf: () => 'set bindAddress' });
      const stop = await startAll(parts, silentLog);
      const response = await invoke((parts[1] as OperatorPort).port, '/metrics');
      await stop();
      expect(response).toMatch(expected);
    });
  });

  it('fails liveness and readiness while the process is not alive', async () => {
    let problem: string | undefined = 'no connections';
    const map = parseProperties(
      'metricsExporterType=PROM\nmetricsPromExporterPort=0\nmetricsPromExporterHost=127.0.0.1',
    );
    const parts = monitoringOf(host, { map, source: 'test', machine: anyMachine }, [], undefined, () => problem);
    const monitored = (parts[1] as OperatorPort)['monitored'];
    const port = new OperatorPort(host, monitored, { host: '127.0.0.1', port: 0, health: true });
    const stop = await startAll([...parts, port], silentLog);
    const checks = () => Promise.all(['/healthz', '/readyz'].map((path) => invoke(port.port, path)));
    try {
      expect(await checks()).toEqual(['503 no connections', '503 no connections']);
      problem = undefined;
      expect(await checks()).toEqual(['200 alive', '200 yes']);
    } finally {
      await stop();
    }
  });

  it('serves health and metrics endpoints during and after startup', async () => {
    let problem: string | undefined;
    let asked = '';
    const watched: MonitoringOptions = {
      metrics: [{ name: 'orders', kind: 'gauge', help: 'h', read: () => 3 }],
      labels: { cluster: 'main' },
      notReady: () => problem,
      checks: { '/isSafeToStop': async () => (problem === undefined ? undefined : 'no successor') },
    };
    const keys =
      'metricsExporterType=PROM\nmetricsPromExporterPort=0\nmetricsPromExporterHost=127.0.0.1\nmetricsLabel=zone:a';
    const [delay, port, part, health] = compose(keys, watched) as [Lifecycle, OperatorPort, Lifecycle, Lifecycle];
    const whole = new OperatorPort(host, port['monitored'], { host: '127.0.0.1', port: 0, health: true });
    const early: Lifecycle = {
      start: async () => {
        asked = await invoke(whole.port, '/readyz');
      },
      stop: async () => {},
    };
    const stop = await startAll([delay, port, whole, part, early, health], silentLog);
    try {
      expect(asked).toBe('503 starting');
      expect(await invoke(whole.port, '/healthz')).toBe('200 alive');
      expect(await invoke(whole.port, '/readyz')).toBe('200 yes');
      expect(await invoke(whole.port, '/isSafeToStop')).toBe('200 yes');
      problem = 'no master';
      expect(await invoke(whole.port, '/readyz')).toBe('503 no master');
      expect(await invoke(whole.port, '/isSafeToStop')).toBe('503 no successor');
      expect(await invoke(whole.port, '/constructor')).toBe(
        '404 available: /healthz, /metrics, /isSafeToStop, /readyz',
      );
      expect(await invoke(port.port, '/readyz')).toBe('404 available: /metrics');
      const metrics = await invoke(port.port, '/metrics');
      expect(metrics).toContain('\norders{cluster="main",zone="a"} 3\n');
      expect(metrics).toContain('batonmq_event_loop_delay_milliseconds_count{cluster="main",zone="a"}');
      expect(metrics).toMatch(/batonmq_connections_over_limit_total\{.*\} 0/);
      expect(metrics).toMatch(/batonmq_build_info\{.*release="\d+\.\d+\.\d[^"]*",format_version="\d+".*\} 1$/m);
      expect(metrics).toMatch(/batonmq_resident_memory_bytes\{.*\} \d{6,}/);
    } finally {
      await stop();
    }
  });

  it('applies backpressure to a slow scrape without leaking listeners', async () => {
    const series = Array.from({ length: 50_000 }, (_, value) => ({ value, labels: { topic: `topic-${value}` } }));
    const metrics: Metric[] = [{ name: 'sizes', kind: 'gauge', help: 'h', read: () => series }];
    const monitored = {
      metrics,
      labels: {},
      maxSeries: series.length,
      hasStarted: () => true,
      notReady: () => undefined,
    };
    const port = new OperatorPort(host, monitored, { host: '127.0.0.1', port: 0, health: false });
    let listeners = Infinity;
    const count = (_: unknown, response: ServerResponse): void =>
      void response.on('finish', () => {
        listeners = response.listenerCount('close') + response.req.socket.listenerCount('close');
      });
    port['server'].on('request', count);
    await port.start();
    try {
      expect((await invoke(port.port, '/metrics')).match(/^sizes\{/gm)).toHaveLength(series.length);
      expect(listeners).toBeLessThan(10);
    } finally {
      await port.stop();
    }
  });

  it('reports which port is in use', async () => {
    const [, port] = compose('metricsExporterType=PROM\nmetricsPromExporterPort=0') as [Lifecycle, OperatorPort];
    await port.start();
    const [, second] = compose(`metricsExporterType=PROM\nmetricsPromExporterPort=${port.port}`) as [
      Lifecycle,
      Lifecycle,
    ];
    await expect(second.start()).rejects.toMatchObject({ code: 'ADDRESS_IN_USE' });
    await port.stop();
  });

  it('exports to a configured collector', async () => {
    const [, exporter] = compose('metricsExporterType=OTLP_GRPC') as [Lifecycle, Lifecycle];
    await expect(exporter.start()).rejects.toThrow('OTLP_GRPC needs metricsGrpcExporterTarget');
  });
});
