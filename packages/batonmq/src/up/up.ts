import type { RunningConsole } from '@batonmq/console';
import { isLoopback } from '@batonmq/host/internals';
import { NAMESRV_PORT, remotingAddressOf } from '../development-settings';
import { advertisedAddress } from './advertised-address';
import type { ClusterAddresses, ClusterSettings, DevelopmentCluster } from './development-cluster';

/** The flags of `batonmq up`. */
export interface UpOptions {
  readonly namesrvs: number;
  readonly brokers: number;
  readonly port: number;
  readonly listen: string;
  readonly property?: Readonly<Record<string, string>>;
  readonly single?: boolean;
  readonly console: boolean;
  readonly json?: boolean;
}

/** Starts a development cluster with its web console, and prints their addresses. */
export class Up {
  private cluster: DevelopmentCluster | undefined;
  private webConsole: RunningConsole | undefined;
  private isStopped = false;

  constructor(
    private readonly directory: string,
    private readonly options: UpOptions,
  ) {}

  async start(): Promise<void> {
    const { directory, options } = this;
    const { listen, property: brokerKeys = {} } = options;
    const advertised = advertisedAddress(listen, brokerKeys['brokerIP1']);
    // The check loads the whole broker, which this process needs otherwise only with --single.
    if (options.property !== undefined) (await import('./broker-keys.js')).checkBrokerKeys(brokerKeys);
    const cluster = await this.create({ directory, port: options.port || undefined, listen, advertised, brokerKeys });
    if (this.isStopped) return;
    this.cluster = cluster;
    const addresses = await cluster.start();
    if (options.console) this.webConsole = await serveConsole(addresses, options.port);
    if (!isLoopback(listen)) {
      process.stderr.write(`warning: every machine that reaches ${listen} can use and reconfigure this cluster\n`);
    }
    const consoleUrl = this.webConsole?.url;
    const { failoverHint: _, ...fields } = addresses;
    const json = JSON.stringify({ ...fields, consoleUrl, directory });
    process.stdout.write(`${options.json ? json : summaryOf(addresses, consoleUrl, directory)}\n`);
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all([this.webConsole?.stop(), this.cluster?.stop()]);
  }

  /** Each mode loads only its own modules, which is most of its start time and memory. */
  private async create(settings: ClusterSettings): Promise<DevelopmentCluster> {
    const { single, namesrvs, brokers } = this.options;
    return single
      ? (await import('./single-process.js')).singleProcess(settings)
      : (await import('./separate-processes.js')).separateProcesses(settings, namesrvs, brokers);
  }
}

/**
 * Shifts the console's port like all others, and takes a free one if that is in use. It has no login, so it stays on
 * loopback.
 */
async function serveConsole(
  { namesrvAddr, controllerAddr, grpcEndpoint }: ClusterAddresses,
  firstPort: number,
): Promise<RunningConsole> {
  const { CONSOLE_PORT, startConsole } = await import('@batonmq/console');
  const options = {
    nameServers: namesrvAddr,
    proxies: grpcEndpoint === undefined ? [] : [remotingAddressOf(grpcEndpoint)],
    ...(controllerAddr === undefined ? {} : { controllers: controllerAddr }),
  };
  const port = firstPort === 0 ? 0 : CONSOLE_PORT + firstPort - NAMESRV_PORT;
  return startConsole({ ...options, port }).catch(() => startConsole({ ...options, port: 0 }));
}

function summaryOf(addresses: ClusterAddresses, consoleUrl: string | undefined, directory: string): string {
  const { namesrvAddr, grpcEndpoint, controllerAddr, nodes, failoverHint } = addresses;
  const rows = Object.entries({
    'console (for your browser):': consoleUrl,
    'name servers (for clients):': namesrvAddr,
    'endpoint (for 5.x clients):': grpcEndpoint,
    'controllers (for operators):': controllerAddr,
    'data and logs:': directory,
  });
  const look = consoleUrl === undefined ? 'connect a client' : `open ${consoleUrl}`;
  return [
    `up after ${Math.round(performance.now())} ms; Ctrl-C stops it\n`,
    ...rows.filter(([, value]) => value !== undefined).map(([label, value]) => `  ${label.padEnd(30)} ${value}`),
    ...nodes.map(({ name, address, pid }) => `  ${name.padEnd(14)} ${address.padEnd(20)} pid ${pid}`),
    `\nNext: ${look}${failoverHint === undefined ? '' : `, and ${failoverHint}`}.`,
  ].join('\n');
}
