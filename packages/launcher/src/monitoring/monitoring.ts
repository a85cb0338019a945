import { monitoringConfig, readConfig, readPairs } from '@batonmq/config';
import type { Host, Lifecycle } from '@batonmq/host';
import { FORMAT_VERSION, RELEASE, missingPeer, type PeerGate } from '@batonmq/host/internals';
import { MetricRegistry, LoopDelay, limitMetrics, type Metric, type Labels } from '@batonmq/metrics';
import { gateFor } from '../gate';
import type { Properties } from '../launch';
import { droppedLogLines } from '../log/pino-log';
import { version } from '../version';
import { OperatorPort } from './operator-port';

/** The metrics and health checks that a program exposes. */
export interface MonitoringOptions {
  readonly metrics: Iterable<Metric>;
  /** Added to every series, as in RocketMQ: `node_type`, `cluster`, `node_id`. */
  readonly labels: Labels;
  /** The readiness check, served at `/readyz`. */
  readonly notReady: HealthCheck;
  /** Additional checks on `operatorPort`, by path, such as `/isSafeToStop`. */
  readonly checks?: Readonly<Record<string, HealthCheck>>;
  /** Adds the metrics of other processes to those of this one. Called for every scrape or export. */
  readonly extendMetrics?: (own: Iterable<Metric>) => Iterable<Metric>;
}

/** Returns undefined on success (HTTP 200), or the reason for the failure (HTTP 503). */
export type HealthCheck = () => string | undefined | Promise<string | undefined>;

/** A program's monitoring options, extended with process-level state. */
export interface Monitored extends MonitoringOptions {
  readonly hasStarted: () => boolean;
  /** The liveness check, served at `/healthz`. Its failure also fails readiness. Default: always succeeds. */
  readonly notAlive?: (() => string | undefined) | undefined;
  /** Cardinality limit per metric. */
  readonly maxSeries: number;
}

/** Reports whether startup is complete. Must be the last component to start. */
class Health implements Lifecycle {
  hasStarted = false;

  /** Marks the process as started. */
  async start(): Promise<void> {
    this.hasStarted = true;
  }

  /** Marks the process as no longer started. */
  async stop(): Promise<void> {
    this.hasStarted = false;
  }
}

/**
 * Adds health endpoints and metrics exporters, configured by RocketMQ's keys and `operatorPort`.
 * @returns all components; the monitoring ports open first and close last
 * @throws ConfigError; BatonError BAD_CONFIG
 */
export function monitoringOf(
  host: Host,
  properties: Properties,
  components: readonly Lifecycle[],
  options: MonitoringOptions | undefined,
  notAlive?: Monitored['notAlive'],
  gate: PeerGate | undefined = gateFor(host, properties),
): readonly Lifecycle[] {
  const { map, source, machine } = properties;
  const { values: keys } = readConfig(monitoringConfig, map, source, machine);
  const { metricsExporterType: exporter, operatorPort } = keys;
  if (exporter === 'DISABLE' && operatorPort === 0) return components;

  const health = new Health();
  const own = processMetrics(host);
  const metrics = new MetricRegistry();
  metrics.add(...(options?.metrics ?? []), ...own.metrics, buildInfo);

  const monitored: Monitored = {
    metrics: { [Symbol.iterator]: () => (options?.extendMetrics?.(metrics) ?? metrics)[Symbol.iterator]() },
    labels: { ...options?.labels, ...Object.fromEntries(readPairs(keys.metricsLabel)) },
    notAlive,
    notReady: () => (health.hasStarted ? (notAlive?.() ?? options?.notReady()) : 'starting'),
    checks: options?.checks ?? {},
    hasStarted: () => health.hasStarted,
    maxSeries: keys.metricsOtelCardinalityLimit,
  };

  const bindAddress = map.get('bindAddress')?.trim() || '0.0.0.0';
  // An address of its own means for a port what bindAddress means for the server.
  const hostOf = (ownHost: string) =>
    ownHost === ''
      ? { host: bindAddress, alsoOnLoopback: true, gate }
      : { host: ownHost, gate: gateFor(host, { ...properties, map: new Map([...map, ['bindAddress', ownHost]]) }) };

  const watchers: Lifecycle[] = [own];
  if (operatorPort > 0) {
    watchers.push(
      new OperatorPort(host, monitored, { ...hostOf(keys.operatorHost), port: operatorPort, health: true }),
    );
  }
  if (exporter === 'PROM') {
    const address = { ...hostOf(keys.metricsPromExporterHost), port: keys.metricsPromExporterPort };
    watchers.push(new OperatorPort(host, monitored, { ...address, health: false }));
  }

  if (exporter === 'OTLP_GRPC' || exporter === 'LOG') {
    const load = async (): Promise<Lifecycle> => {
      const { OtlpExport } = await import('@batonmq/otlp').catch((cause: unknown) => {
        throw missingPeer(cause, `@batonmq/otlp@${version()}`, `metricsExporterType=${exporter}`);
      });
      return new OtlpExport(host, monitored, keys);
    };
    watchers.push(loaded(load));
  }

  return [...watchers, ...components, health];
}

/** The event loop delay, memory and limits of this process. The delay is measured between `start` and `stop`. */
export function processMetrics(host: Host): Lifecycle & { readonly metrics: readonly Metric[] } {
  const delay = new LoopDelay(host);
  return {
    metrics: [delay.metric, memory(host), droppedLines, ...diagnosticMetrics(host), ...limitMetrics(host.limits)],
    start: async () => delay.start(),
    stop: async () => delay.stop(),
  };
}

const buildInfo: Metric = {
  name: 'batonmq_build_info',
  kind: 'gauge',
  help: 'always 1; the labels are the release and the highest stored format that it reads',
  read: () => [{ labels: { release: RELEASE, format_version: String(FORMAT_VERSION) }, value: 1 }],
};

const droppedLines: Metric = {
  name: 'batonmq_log_lines_dropped_total',
  kind: 'counter',
  help: 'log lines that were lost because stderr was blocked or failed',
  read: droppedLogLines,
};

const diagnosticMetrics = ({ diagnostics }: Host): Metric[] => [
  {
    name: 'batonmq_log_lines_total',
    kind: 'counter',
    help: 'warnings and errors, including those that were not written',
    read: () => Object.entries(diagnostics.lineCounts).map(([level, value]) => ({ labels: { level }, value })),
  },
  {
    name: 'batonmq_config_warnings',
    kind: 'gauge',
    help: 'warnings about the configuration with which this process started',
    read() {
      const { config } = diagnostics.report();
      return ['misspelt', 'doubtful', 'unknown', 'harmless'].map((kind) => ({
        labels: { kind },
        value: config.filter((one) => one.kind === kind).length,
      }));
    },
  },
];

const memory = ({ machine }: Host): Metric => ({
  name: 'batonmq_resident_memory',
  kind: 'gauge',
  unit: 'bytes',
  help: 'resident memory of this process',
  read: () => machine.residentBytes(),
});

/** Loads a component lazily, so that it costs no startup time when unused. */
function loaded(load: () => Promise<Lifecycle>): Lifecycle {
  let part: Lifecycle | undefined;
  return {
    start: async () => {
      part = await load();
      await part.start();
    },
    stop: async () => part?.stop(),
  };
}
