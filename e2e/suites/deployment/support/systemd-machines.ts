import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { shellQuoted } from '@batonmq/host/internals';
import { eventually, within } from '../../../harness/deadline';
import { E2E_ROOT } from '../../../harness/paths';
import { mustRun } from '../../../harness/run-command';
import { Sandbox } from '../../../harness/sandbox';
import type { TestProcess } from '../../../harness/test-process';

const LIMIT_MS = 60_000;
export const MACHINES = ['1', '2', '3'];

const SCRIPT = shellQuoted(join(__dirname, 'systemd-machine.sh'));

/** Three containers that boot systemd, at 10.0.0.1 to 10.0.0.3. Each has the distribution's tarball in `/dist`. */
export class SystemdMachines {
  private readonly containers = new Map<string, TestProcess>();

  private constructor(
    private readonly sandbox: Sandbox,
    private readonly cgroup: string,
  ) {}

  /** @param directory an empty one; the machines' disks are mounted below it only inside their sandbox */
  static async open(directory: string): Promise<SystemdMachines> {
    const build = [join(E2E_ROOT, '../tools/distribution/build.mjs'), '--out', join(directory, 'dist')];
    await mustRun(process.execPath, [...build, '--skip-packages'], { limitMs: LIMIT_MS });
    mkdirSync(join(directory, 'local/bin'), { recursive: true });
    copyFileSync(process.execPath, join(directory, 'local/bin/node'));
    return new SystemdMachines(await Sandbox.open(directory), mkdtempSync(join(ownCgroup(), 'batonmq-e2e-')));
  }

  async start(): Promise<void> {
    await this.operate(`${SCRIPT} create`);
    await Promise.all(MACHINES.map((machine) => this.boot(machine)));
  }

  /** Runs commands as root on a machine. @returns their output @throws Error if one fails */
  run(machine: string, commands: string): Promise<string> {
    return this.operate(`on ${machine} ${shellQuoted(commands)}`);
  }

  /**
   * Runs commands on a fourth machine of the network, which has no systemd. There, `on MACHINE SCRIPT` stands for ssh,
   * and `machines/MACHINE/root` is a machine's disk.
   */
  async operate(commands: string): Promise<string> {
    const { code, stdout, stderr } = await this.sandbox.run(`set -e; on() { ${SCRIPT} run "$@"; }\n${commands}`);
    if (code !== 0) throw new Error(`exit code ${code}:\n${commands}\n${(stdout + stderr).slice(-4000)}`);
    return stdout + stderr;
  }

  async reboot(machine: string): Promise<void> {
    // The shutdown may end this shell before it returns.
    await this.operate(`on ${machine} 'systemctl --no-block reboot' || [ $? -gt 128 ]`);
    await within(LIMIT_MS, `machine ${machine} shuts down`, this.containers.get(machine)!.exited);
    await this.boot(machine);
  }

  async close(): Promise<void> {
    await this.sandbox.close();
    await eventually(LIMIT_MS, 'the cgroups are empty', () => {
      removeCgroup(this.cgroup);
      return true;
    });
  }

  private async boot(machine: string): Promise<void> {
    const cgroup = mkdtempSync(join(this.cgroup, `machine-${machine}-`));
    const container = this.sandbox.start(`exec ${SCRIPT} boot ${machine} ${shellQuoted(cgroup)}`);
    this.containers.set(machine, container);
    const isSettled = () => !container.running || this.run(machine, 'systemctl is-active multi-user.target');
    await eventually<unknown>(LIMIT_MS, `machine ${machine} boots`, isSettled, 300);
    if (!container.running) throw new Error(`machine ${machine} did not boot: ${container.output}`);
  }
}

/** The machines stay below this process's cgroup, so that its limits also apply to them. */
function ownCgroup(): string {
  const [, mountPoint = ''] = /^\S+ (\S+) cgroup2 /m.exec(readFileSync('/proc/mounts', 'utf8'))!;
  const [, path = ''] = /^0::(.*)/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))!;
  return join(mountPoint, path);
}

/** Removes only directories, which the kernel refuses while they have processes. */
function removeCgroup(path: string): void {
  for (const entry of readdirSync(path, { withFileTypes: true })) {
    if (entry.isDirectory()) removeCgroup(join(path, entry.name));
  }
  rmdirSync(path);
}
