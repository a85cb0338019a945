import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { within } from './deadline';
import { javaFlags } from './java-programs';
import { LOOPBACK, type NetworkLocation } from './network-location';
import { tailOf, type TestProcess } from './test-process';

/** A main class of RocketMQ's own servers. */
const MAIN = {
  namesrv: 'org.apache.rocketmq.namesrv.NamesrvStartup',
  broker: 'org.apache.rocketmq.broker.BrokerStartup',
  proxy: 'org.apache.rocketmq.proxy.ProxyStartup',
} as const;

export interface JavaServerOptions {
  readonly name: string;
  readonly kind: keyof typeof MAIN;
  readonly classPath: string;
  readonly directory: string;
  readonly properties: Record<string, string>;
  /** Arguments appended after the configuration file option. */
  readonly args?: readonly string[];
  readonly heap?: string;
  /** JVM flags for the heap and its collector, instead of those that keep a test's process small. */
  readonly memoryFlags?: readonly string[];
  /** System properties, where RocketMQ has its settings for TLS. */
  readonly system?: Readonly<Record<string, string>>;
  /** Default: on loopback. */
  readonly place?: NetworkLocation;
}

/** One of RocketMQ's own server processes, with its configuration, log and home directory in one folder. */
export class JavaServer {
  private child: TestProcess | undefined;

  constructor(private readonly options: JavaServerOptions) {}

  get running(): boolean {
    return this.child?.running === true;
  }

  get pid(): number | undefined {
    return this.running ? this.child?.pid : undefined;
  }

  /** Starts the process; it serves some seconds later. */
  start(): void {
    const { classPath, directory, kind, properties, args = [], heap, system = {}, place = LOOPBACK } = this.options;
    mkdirSync(join(directory, 'conf'), { recursive: true });
    // Version 4 of RocketMQ does not start without one.
    writeFileSync(join(directory, 'conf', `logback_${kind}.xml`), '<configuration/>');
    const isJson = kind === 'proxy';
    const file = join(directory, isJson ? 'rmq-proxy.json' : `${kind}.conf`);
    const lines = Object.entries(properties).map(([key, value]) => `${key}=${value}\n`);
    writeFileSync(file, isJson ? JSON.stringify(properties) : lines.join(''));
    const flags = javaFlags(directory, heap ?? '512m', this.options.memoryFlags);
    flags.push('-Drocketmq.broker.diskSpaceWarningLevelRatio=0.99');
    for (const [key, value] of Object.entries(system)) flags.push(`-D${key}=${value}`);
    this.child = place.start(['java', ...flags, '-cp', classPath, MAIN[kind], isJson ? '-pc' : '-c', file, ...args], {
      cwd: directory,
      env: { ...process.env, ROCKETMQ_HOME: directory },
      logFile: join(directory, 'output.txt'),
    });
  }

  /** Sends a signal and waits for the process to exit, except for SIGSTOP and SIGCONT. */
  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    if (signal === 'SIGSTOP' || signal === 'SIGCONT') this.child?.signal(signal);
    else if (this.child !== undefined) await within(30_000, `end of ${this.options.name}`, this.child.kill(signal));
  }

  /** Sends SIGTERM, then SIGKILL on timeout. */
  async stop(): Promise<void> {
    await this.kill('SIGTERM').catch(() => this.kill('SIGKILL'));
  }

  /** The last lines it printed, for an error message. */
  outputTail(): string {
    return tailOf(this.child?.output ?? '');
  }
}
