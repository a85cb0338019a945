import type { Socket } from 'node:dgram';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ContainerImage } from './container-image';
import { eventually, within } from '../../../harness/deadline';
import { serveDns } from './dns-server';
import { mustRun, runCommand, type CommandResult } from '../../../harness/run-command';
import { TestProcess } from '../../../harness/test-process';

const LIMIT_MS = 60_000;

/** A container, as defined by a compose file or a chart. */
export interface ContainerSpec {
  readonly name: string;
  /** Names by which the others reach it. */
  readonly hosts: readonly string[];
  /** `haproxy` is this machine's, in the container's network: there is no registry for its image. */
  readonly command: readonly string[];
  /** `NAME=value`, where `$(POD_IP)` expands to the container's address. */
  readonly env?: readonly string[];
  /** Without it, the root is read-only. Changes do not reach the image. */
  readonly hasWritableRoot?: boolean;
  readonly mounts: readonly { readonly from: string; readonly to: string; readonly writable: boolean }[];
}

/** Keeps device names (at most 15 characters) unique: an earlier host's devices are removed asynchronously. */
let hosts = 0;

/** A minimal container runtime on Linux namespaces, with an unprivileged user and a private network. Needs root. */
export class ContainerHost {
  private readonly bridge = `bq${process.pid}h${++hosts}`;
  private readonly subnet = `10.78.${process.pid % 250}`;
  private readonly addresses = new Map<string, string>();
  private readonly names = new Map<string, readonly string[]>();
  private readonly running = new Map<string, TestProcess>();
  private last = 0;
  private dns: Socket | undefined;

  constructor(
    private readonly image: ContainerImage,
    private readonly directory: string,
  ) {
    for (const path of ['proc', 'dev', 'conf', 'conf-secret', 'etc']) {
      mkdirSync(join(image.root, path), { recursive: true });
    }
    for (const file of ['hosts', 'resolv.conf']) writeFileSync(join(image.root, 'etc', file), '');
  }

  async open(): Promise<void> {
    await ip('link', 'add', this.bridge, 'type', 'bridge');
    await ip('addr', 'add', `${this.subnet}.254/24`, 'dev', this.bridge);
    await ip('link', 'set', this.bridge, 'up');
    writeFileSync(join(this.directory, 'resolv.conf'), `nameserver ${this.subnet}.254\n`);
    this.dns = await serveDns(`${this.subnet}.254`, (host) =>
      [...this.names].flatMap(([name, hosts]) => (hosts.includes(host) ? this.addressOf(name) : [])),
    );
  }

  /** Starts or restarts a container. Like a new pod, it gets a new address. */
  async start(spec: ContainerSpec): Promise<void> {
    const { name, hosts, command } = spec;
    const network = `${this.bridge}n${++this.last}`;
    const address = `${this.subnet}.${this.last}`;
    await ip('netns', 'add', network);
    await ip('link', 'add', network, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', network);
    await ip('link', 'set', network, 'master', this.bridge, 'up');
    await ip('-n', network, 'addr', 'add', `${address}/24`, 'dev', 'eth0');
    for (const device of ['eth0', 'lo']) await ip('-n', network, 'link', 'set', device, 'up');
    this.addresses.set(name, address);
    this.names.set(name, [name, ...hosts]);
    this.writeHostsFile();
    const own = (spec.env ?? []).map((word) => word.replace('$(POD_IP)', address));
    const [script, inside] = command[0] === 'haproxy' ? this.onHost(spec) : this.inImage(spec, own);
    const args = [
      'netns',
      'exec',
      network,
      'unshare',
      '--mount',
      '--uts',
      '--pid',
      '--fork',
      '--kill-child',
      'sh',
      '-c',
    ];
    const logFile = join(this.directory, `${name}.log`);
    this.running.set(name, new TestProcess(['ip', ...args, script, 'sh', ...inside], { logFile }));
  }

  /** Runs a container to its end, like `docker run --rm`. */
  async run(spec: ContainerSpec): Promise<{ code: number | null; output: string }> {
    await this.start(spec);
    const container = this.running.get(spec.name)!;
    const code = await within(LIMIT_MS, `${spec.name} ends`, container.exited);
    return { code, output: container.output };
  }

  /** Waits until a container's log has a text. */
  prints(name: string, text: string): Promise<void> {
    return this.running.get(name)!.prints(text);
  }

  addressOf(name: string): string {
    return this.addresses.get(name) as string;
  }

  /** Runs a command in a container, as health checks and preStop hooks are. */
  exec(name: string, command: readonly string[]): Promise<CommandResult> {
    const [uid, gid] = this.image.user.split(':') as [string, string];
    const target = ['--target', String(this.firstProcess(name)), '--all', '--root', '--setuid', uid, '--setgid', gid];
    const inside = ['/usr/bin/env', '-i', '-C', this.image.workingDirectory, ...this.image.env, ...command];
    return runCommand('nsenter', [...target, '--', ...inside], { limitMs: LIMIT_MS });
  }

  /** Signals PID 1 and waits for it to exit, like `docker stop` without a grace period limit. */
  async stop(name: string, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const running = this.running.get(name);
    if (running?.running !== true) return;
    process.kill(this.firstProcess(name), signal);
    await running.exited;
  }

  async close(): Promise<void> {
    this.dns?.close();
    for (const name of this.running.keys()) await this.stop(name, 'SIGKILL');
    for (let number = 1; number <= this.last; number++) {
      await runCommand('ip', ['netns', 'del', `${this.bridge}n${number}`], { limitMs: LIMIT_MS });
    }
    await runCommand('ip', ['link', 'del', this.bridge], { limitMs: LIMIT_MS });
  }

  /** Waits until a command succeeds in each container. */
  async untilAll(names: readonly string[], what: string, command: (name: string) => readonly string[]): Promise<void> {
    for (const name of names) {
      await eventually(LIMIT_MS, `${name} ${what}`, async () => (await this.exec(name, command(name))).code === 0, 500);
    }
  }

  /** @returns a script that prepares the mounts and runs its arguments, and those arguments */
  private inImage(spec: ContainerSpec, ownEnv: readonly string[]): [string, string[]] {
    const { name, command, mounts, hasWritableRoot } = spec;
    const { root, user, workingDirectory, env, entrypoint } = this.image;
    const layer = join(this.directory, `layer-${this.last}`);
    const mountWritableRoot = [
      `mkdir ${layer}; mount -t tmpfs -o size=1g tmpfs ${layer}; mkdir -m 755 ${layer}/upper ${layer}/work`,
      `mount -t overlay -o lowerdir=${root},upperdir=${layer}/upper,workdir=${layer}/work overlay ${root}`,
    ];
    const script = [
      'set -e; mount --make-rprivate /',
      ...(hasWritableRoot ? mountWritableRoot : [`mount --bind ${root} ${root}; mount -o remount,bind,ro ${root}`]),
      `mount -t proc proc ${root}/proc; mount --rbind /dev ${root}/dev`,
      `mount -t tmpfs tmpfs ${root}/dev/shm`,
      `mount --bind ${this.hostsFile} ${root}/etc/hosts`,
      ...mounts.map(({ from, to }) => `mount --bind ${from} ${root}${to}`),
      ...mounts.filter(({ writable }) => !writable).map(({ to }) => `mount -o remount,bind,ro ${root}${to}`),
      `hostname ${name}`,
      `exec setpriv --no-new-privs chroot --userspec=${user} ${root} "$@"`,
    ].join('\n');
    const variables = [...env, ...ownEnv, `HOSTNAME=${name}`];
    return [script, ['/usr/bin/env', '-i', '-C', workingDirectory, ...variables, ...entrypoint, ...command]];
  }

  private onHost({ command, mounts }: ContainerSpec): [string, string[]] {
    const script = `set -e; mount --make-rprivate /; mount --bind ${this.directory}/resolv.conf /etc/resolv.conf; exec "$@"`;
    return [script, command.map((word) => mounts.reduce((path, { from, to }) => path.replace(to, from), word))];
  }

  private get hostsFile(): string {
    return join(this.directory, 'hosts');
  }

  /** Writes in place, because the file is bind-mounted into the containers. */
  private writeHostsFile(): void {
    const lines = [...this.names].map(([name, hosts]) => `${this.addressOf(name)} ${hosts.join(' ')}\n`);
    writeFileSync(this.hostsFile, `127.0.0.1 localhost\n${lines.join('')}`);
  }

  private firstProcess(name: string): number {
    const pid = this.running.get(name)?.pid as number;
    const first = Number(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'));
    // An empty list reads as 0, and a signal to 0 would reach the whole process group of this test.
    if (!(first > 1)) throw new Error(`the container ${name} has no process`);
    return first;
  }
}

const ip = (...args: string[]): Promise<string> => mustRun('ip', args, { limitMs: LIMIT_MS });
