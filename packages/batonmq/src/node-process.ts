import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatProperties } from '@batonmq/config';
import { requestStop } from '@batonmq/launcher';
import { ClusterError } from './errors';

/** The program that a node runs. A 'namesrv' node includes a controller. */
export type NodeKind = 'namesrv' | 'broker' | 'proxy';

/** A host with its own IP address, such as a network namespace. */
export interface Machine {
  readonly address: string;
  /** Command prefix for running a process there: `['ip', 'netns', 'exec', 'first']`. */
  readonly command: readonly string[];
  /** A movable address advertised to clients and controllers. `address` is then used only for replication. */
  readonly floatingAddress?: string;
}

export interface NodeSetup {
  readonly name: string;
  readonly kind: NodeKind;
  /** Where clients reach it: host:port. */
  readonly address: string;
  /** Holds the node's configuration, store and log. */
  readonly directory: string;
  /** The program to run. */
  readonly program: string;
  /** Command prefix; see Machine. */
  readonly command?: readonly string[];
  readonly properties: Readonly<Record<string, string>>;
}

const STOP_MS = 12_000;

/** One process of a local cluster: a name server with controller, a broker or a proxy. */
export class NodeProcess {
  private child: ChildProcess | undefined;
  private exited = Promise.resolve('was not started');
  private hasConfigFile = false;

  constructor(private readonly setup: NodeSetup) {}

  get name(): string {
    return this.setup.name;
  }

  get kind(): NodeKind {
    return this.setup.kind;
  }

  get address(): string {
    return this.setup.address;
  }

  get directory(): string {
    return this.setup.directory;
  }

  get pid(): number | undefined {
    return this.running ? this.child?.pid : undefined;
  }

  get running(): boolean {
    return this.child !== undefined && this.child.exitCode === null && this.child.signalCode === null;
  }

  get configFile(): string {
    return join(this.setup.directory, `${this.setup.kind}.conf`);
  }

  get logFile(): string {
    return join(this.setup.directory, `${this.setup.kind}.log`);
  }

  /** Resident memory in MiB; undefined if /proc is unavailable. */
  residentMb(): number | undefined {
    try {
      const status = readFileSync(`/proc/${this.pid}/status`, 'utf8');
      const kib = /VmRSS:\s+(\d+)/.exec(status)?.[1];
      return kib === undefined ? undefined : Math.round(Number(kib) / 1024);
    } catch {
      return undefined;
    }
  }

  /**
   * Resolves when the process reports that it is ready.
   * @throws ClusterError NODE_FAILED with the tail of its log
   */
  async start(): Promise<void> {
    if (this.running) return;
    // A restart keeps the changes that the node or its operator has made to the file.
    if (!this.hasConfigFile) {
      mkdirSync(this.directory, { recursive: true });
      writeFileSync(this.configFile, formatProperties(Object.entries(this.setup.properties)));
      this.hasConfigFile = true;
    }

    const log = openSync(this.logFile, 'a');
    const [command = '', ...args] = [...(this.setup.command ?? []), process.execPath, this.setup.program];
    const child = spawn(command, [...args, '-c', this.configFile], {
      stdio: ['ignore', log, log, 'ipc'],
      // A separate process group, so that Ctrl-C reaches only the launcher, which stops the nodes in order.
      detached: true,
      windowsHide: true,
    });
    closeSync(log);

    this.child = child;
    this.exited = new Promise((resolve) =>
      child.once('exit', (code, signal) => resolve(`ended with ${signal ?? `code ${code}`}`)),
    );

    const outcome = await new Promise<string>((resolve) => {
      child.once('message', () => resolve('ready'));
      child.once('error', (error) => resolve(error.message));
      void this.exited.then((how) => resolve(`it ${how}`));
    });
    if (outcome !== 'ready') {
      throw new ClusterError(
        'NODE_FAILED',
        `${this.name} did not start: ${outcome}; the end of ${this.logFile}:\n${this.logTail()}`,
      );
    }
  }

  /**
   * Resolves when the current process has exited, with a text such as `ended with SIGKILL`.
   * @internal
   */
  whenExited(): Promise<string> {
    return this.exited;
  }

  /** Sends the signal. For SIGKILL and SIGTERM, waits for the process to exit. */
  async kill(signal: 'SIGKILL' | 'SIGTERM' | 'SIGSTOP' | 'SIGCONT'): Promise<void> {
    if (!this.running) return;
    if (signal === 'SIGTERM') await requestStop(this.pid as number).catch(() => this.child?.kill());
    else this.child?.kill(signal);
    if (signal === 'SIGKILL' || signal === 'SIGTERM') await this.exited;
  }

  /** Sends SIGTERM, then SIGKILL after 12 s. */
  async stop(): Promise<void> {
    if (!this.running) return;
    if (process.platform !== 'win32') this.child?.kill('SIGCONT');
    const timer = setTimeout(() => this.child?.kill('SIGKILL'), STOP_MS);
    await this.kill('SIGTERM');
    clearTimeout(timer);
  }

  private logTail(): string {
    return readFileSync(this.logFile, 'utf8').split('\n').slice(-12).join('\n');
  }
}
