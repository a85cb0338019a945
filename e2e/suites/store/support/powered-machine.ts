import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../../harness/deadline';
import { startAll, type ServerProcess } from '../../../harness/deployment';
import { LOOPBACK, NetworkLocation } from '../../../harness/network-location';
import { mustRun } from '../../../harness/run-command';
import { TestProcess } from '../../../harness/test-process';

const LIMIT_MS = 30_000;

/** The kernel's boot id tells a broker that the machine has restarted, and not only its process. */
const BOOT = `
  mount -o loop image disk
  if [ -s disk/unsynced ]; then echo 'the power loss has kept data that was not synced'; exit 1; fi
  mount --bind boot-id /proc/sys/kernel/random/boot_id
  echo mounted; exec cat`;

/**
 * Shuts the file system down without flushing its journal, as xfstests does. On a directory that is not the mount point
 * of our image, that would stop the file system of the real machine.
 */
const CUT_POWER = `
  device=$(losetup --noheadings --output NAME --associated image)
  [ -b "$device" ] && [ "$(findmnt --noheadings --output SOURCE --mountpoint "$PWD/disk")" = "$device" ] &&
    [ "$(stat -c %d disk)" != "$(stat -c %d .)" ] && [ "$(stat -c %d disk)" != "$(stat -c %d /)" ] ||
    { echo "$PWD/disk is not the mount point of $PWD/image"; exit 1; }
  echo data >>disk/unsynced
  xfs_io -x -c shutdown disk`;

export type FileSystem = 'ext4' | 'xfs';

/** Servers that keep their data on a loop device, which is mounted only in their own mount namespace. */
export class PoweredMachine {
  /** Only the machine's servers see files here. */
  readonly disk: string;
  /** Keeps the mount namespace, and ends with this process. */
  private holder: TestProcess | undefined;

  constructor(
    private readonly directory: string,
    readonly servers: readonly ServerProcess[],
  ) {
    this.disk = join(directory, 'disk');
  }

  async format(fileSystem: FileSystem): Promise<void> {
    mkdirSync(this.disk, { recursive: true });
    await this.run('sh', '-ec', `truncate -s 1G image; mkfs.${fileSystem} -q image`);
  }

  async powerOn(): Promise<void> {
    writeFileSync(join(this.directory, 'boot-id'), `${randomUUID()}\n`);
    const command = ['unshare', '--mount', '--propagation', 'private', 'sh', '-ec', BOOT];
    this.holder = new TestProcess(command, { cwd: this.directory, hasInput: true });
    await this.holder.prints('mounted');
    for (const server of this.servers) server.place = new NetworkLocation(LOOPBACK.host, this.enter());
    await startAll(this.servers);
  }

  async sync(): Promise<void> {
    await this.run(...this.enter(), 'sync', '--file-system', this.disk);
  }

  /** Stops all processes where they are, so that none reacts to the power loss. */
  freeze(): void {
    this.signalAll('SIGSTOP');
  }

  /** Loses whatever the kernel has not written to the device. */
  async powerOff(): Promise<void> {
    this.freeze();
    await this.run(...this.enter(), 'sh', '-ec', `cd "$0"\n${CUT_POWER}`, this.directory);
    await this.remove();
  }

  /** Ends all processes, and with them the mount. */
  async remove(): Promise<void> {
    if (this.holder?.running === true) this.signalAll('SIGKILL');
    await Promise.all([this.holder?.exited, ...this.servers.map((server) => server.kill())]);
    if (!existsSync(join(this.directory, 'image'))) return;
    const isDetached = async () => (await this.run('losetup', '--associated', 'image')) === '';
    await eventually(LIMIT_MS, 'the loop device is detached', isDetached);
  }

  /** @returns a prefix for commands that run on this machine */
  private enter(): string[] {
    this.namespace();
    return ['nsenter', `--mount=/proc/${this.holder!.pid}/ns/mnt`];
  }

  /** @throws Error unless the machine has a mount namespace of its own */
  private namespace(): string {
    const namespace = this.holder?.running === true ? namespaceOf(String(this.holder.pid)) : undefined;
    if (namespace === undefined || namespace === namespaceOf('self')) throw new Error(`${this.directory} is off`);
    return namespace;
  }

  private signalAll(signal: NodeJS.Signals): void {
    const namespace = this.namespace();
    const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name) && namespaceOf(name) === namespace);
    for (const pid of pids) {
      try {
        process.kill(Number(pid), signal);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
      }
    }
  }

  private run(...[command = '', ...args]: string[]): Promise<string> {
    return mustRun(command, args, { limitMs: LIMIT_MS, cwd: this.directory });
  }
}

/** @returns undefined if the process has ended */
function namespaceOf(pid: string): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/ns/mnt`);
  } catch {
    return undefined;
  }
}
