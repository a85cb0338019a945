import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Machines } from './machines';
import { E2E_ROOT } from './paths';
import { TestProcess } from './test-process';

/** The keepalived configuration that we ship. */
export const DEPLOYED_FILE = join(E2E_ROOT, '../deploy/keepalived/keepalived.conf');

/** The example subnet in that file. */
const NETWORK = /192\.0\.2\./g;
/** Offset of a floating address from its machine's address. */
const ABOVE = 100;

/** Runs keepalived on each machine, so a broker's address moves when its machine fails. */
export class FloatingAddresses implements Machines {
  private readonly daemons = new Map<number, TestProcess>();
  private readonly file: string;
  private starts = 0;

  /** @param directory for configuration, process ids and logs */
  constructor(
    private readonly machines: Machines,
    private readonly directory: string,
    count: number,
  ) {
    this.file = join(directory, 'keepalived.conf');
    const network = machines.hostOf(0).replace(/\d+$/, '');
    writeFileSync(this.file, readFileSync(DEPLOYED_FILE, 'utf8').replace(NETWORK, network));
    for (let index = 0; index < count; index++) this.startDaemon(index);
    process.once('exit', this.end);
  }

  get hostAddress(): string {
    return this.machines.hostAddress;
  }

  hostOf(index: number): string {
    return this.machines.hostOf(index);
  }

  floatingOf(index: number): string {
    return this.hostOf(index).replace(/\d+$/, (own) => String(Number(own) + ABOVE));
  }

  commandOf(index: number, args: readonly string[]): [string, string[]] {
    return this.machines.commandOf(index, args);
  }

  /** Disconnects the machine and stops its keepalived. */
  cut(index: number): void {
    this.machines.cut(index);
    this.daemons.get(index)?.signal('SIGTERM');
  }

  heal(index: number): void {
    this.machines.heal(index);
    this.startDaemon(index);
  }

  remove(): void {
    this.end();
    process.off('exit', this.end);
    this.machines.remove();
  }

  private readonly end = (): void => {
    for (const daemon of this.daemons.values()) daemon.signal('SIGTERM');
  };

  private startDaemon(index: number): void {
    const name = `broker-${index + 1}`;
    // Use new file names: the previous instance may still be exiting.
    const start = ++this.starts;
    const at = (suffix: string): string => join(this.directory, `keepalived-${name}-${start}.${suffix}`);
    const flags = ['--vrrp', '--dont-fork', '--log-console', '--log-detail', '--no-syslog'];
    const files = ['--use-file', this.file, '--pid', at('pid'), '--vrrp_pid', at('vrrp.pid')];
    const [command, args] = this.commandOf(index, ['keepalived', ...flags, ...files, '--config-id', name]);
    this.daemons.set(index, new TestProcess([command, ...args], { logFile: at('log') }));
  }
}
