import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { E2E_ROOT } from './paths';
import { runCommand, type CommandResult } from './run-command';
import { TestProcess } from './test-process';

const READ_ONLY_CONFIGURATION = join(E2E_ROOT, 'harness/read-only-configuration');

export interface SandboxOptions {
  /** Servers that are started with `nohup` cannot write their configuration, as under systemd. The shell still can. */
  readonly hasReadOnlyConfiguration?: boolean;
}

/**
 * Private network and PID namespaces, where standard ports are free and `mqshutdown` sees only the test's processes.
 */
export class Sandbox {
  private constructor(
    private readonly holder: TestProcess,
    private readonly directory: string,
    private readonly options: SandboxOptions,
  ) {}

  /** @param directory the working and home directory of all commands */
  static async open(directory: string, options: SandboxOptions = {}): Promise<Sandbox> {
    const unshare = ['unshare', '--net', '--pid', '--fork', '--mount-proc'];
    const holder = new TestProcess([...unshare, 'sh', '-c', 'ip link set lo up; echo $?; cat; exit'], {
      hasInput: true,
    });
    await holder.prints(/^\d+\n/m);
    if (Number(holder.stdout) === 0) return new Sandbox(holder, directory, options);
    holder.child.stdin?.end();
    throw new Error('cannot enable the loopback interface: is iproute2 installed?');
  }

  run(command: string): Promise<CommandResult> {
    return runCommand('nsenter', this.argumentsFor(command), { limitMs: 30_000 });
  }

  start(command: string): TestProcess {
    return new TestProcess(['nsenter', ...this.argumentsFor(command)], { hasInput: true });
  }

  /** Kills all processes in the sandbox. */
  async close(): Promise<void> {
    this.holder.child.stdin?.end();
    await this.holder.exited;
  }

  private argumentsFor(command: string): string[] {
    const { pid } = this.holder;
    const init = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim();
    if (!/^\d+$/.test(init)) throw new Error('the sandbox has ended');
    const prefix = this.options.hasReadOnlyConfiguration ? `${READ_ONLY_CONFIGURATION}:` : '';
    const env = ['env', '-i', `PATH=${prefix}${process.env['PATH']}`, `HOME=${this.directory}`];
    return ['--target', init, '--net', '--pid', '--mount', ...env, 'sh', '-c', `cd || exit; ${command}`];
  }
}
