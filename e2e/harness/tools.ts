import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { join } from 'node:path';
import { missingForCluster } from './kubernetes/cluster';
import { E2E_ROOT } from './paths';

/** What a suite may need beyond Node. */
export type Tool =
  | 'jdk'
  | 'maven'
  | 'go'
  | 'cargo'
  | 'python'
  | 'prometheus'
  | 'buildah'
  | 'systemd'
  | 'cgroup2'
  | 'loop'
  | 'ext4'
  | 'xfs'
  | 'keepalived'
  | 'haproxy'
  | 'helm'
  | 'kubernetes'
  | 'etcd'
  | 'etcdctl'
  | 'namespaces'
  | 'script'
  | 'zsh'
  | 'fish'
  | 'chromium'
  | 'postgres'
  | 'pgbouncer'
  | 'weed';

/** The tools whose versions toolchain.sh checks, with their names there. */
const TOOLCHAINS = { jdk: 'java', maven: 'maven', go: 'go', cargo: 'rust', python: 'python' } as const;
type Toolchain = keyof typeof TOOLCHAINS;

const PROBES: Record<
  Exclude<Tool, 'kubernetes' | Toolchain>,
  { readonly command: string; readonly args: readonly string[]; readonly wanted: string }
> = {
  prometheus: { command: 'prometheus', args: ['--version'], wanted: 'Prometheus (prometheus)' },
  buildah: { command: 'buildah', args: ['--version'], wanted: 'buildah' },
  systemd: { command: 'systemd-nspawn', args: ['--version'], wanted: 'systemd-nspawn (systemd-container)' },
  cgroup2: {
    command: 'sh',
    args: ['-c', 'test -w "$(findmnt -n -f -t cgroup2 -o TARGET)"'],
    wanted: 'writable cgroup2',
  },
  loop: { command: 'sh', args: ['-c', 'test -w "$(losetup --find)"'], wanted: 'right to use a loop device' },
  ext4: { command: 'mkfs.ext4', args: ['-V'], wanted: 'mkfs.ext4 (e2fsprogs)' },
  xfs: {
    command: 'sh',
    args: ['-c', 'xfs_io -V && { grep -w xfs /proc/filesystems || modinfo xfs; }'],
    wanted: 'XFS (xfsprogs, and support in the kernel)',
  },
  keepalived: { command: 'keepalived', args: ['--version'], wanted: 'keepalived' },
  haproxy: { command: 'haproxy', args: ['-v'], wanted: 'HAProxy (haproxy)' },
  helm: { command: 'helm', args: ['version'], wanted: 'Helm (helm; `.ci/install` gets it with micromamba)' },
  etcd: { command: 'etcd', args: ['--version'], wanted: 'etcd (etcd-server)' },
  etcdctl: { command: 'etcdctl', args: ['version'], wanted: 'etcdctl (etcd-client)' },
  namespaces: { command: 'unshare', args: ['--net', '--mount', 'true'], wanted: 'right to make network namespaces' },
  script: { command: 'script', args: ['--version'], wanted: 'script (util-linux)' },
  zsh: { command: 'zsh', args: ['--version'], wanted: 'zsh' },
  fish: { command: 'fish', args: ['--version'], wanted: 'fish' },
  chromium: { command: 'chromium', args: ['--version'], wanted: 'Chromium (chromium)' },
  weed: { command: 'weed', args: ['version'], wanted: 'SeaweedFS (weed; `.ci/install` gets it with micromamba)' },
  pgbouncer: { command: 'pgbouncer', args: ['--version'], wanted: 'PgBouncer (pgbouncer)' },
  postgres: {
    command: 'sh',
    args: ['-c', 'setpriv --version && "$(pg_config --bindir)/postgres" --version'],
    wanted: 'PostgreSQL server (postgresql) with setpriv (util-linux)',
  },
};

/** Describes the tools that are missing or too old. Synchronous, because Jest suites are declared synchronously. */
export function missingTools(tools: readonly Tool[]): string[] {
  return tools.flatMap((tool) => {
    if (tool === 'kubernetes') return missingForCluster();
    if (isToolchain(tool)) return missingToolchain(tool);
    const { command, args, wanted } = PROBES[tool];
    return isMissing(probe(command, args)) ? [wanted] : [];
  });
}

const isToolchain = (tool: Tool): tool is Toolchain => tool in TOOLCHAINS;

function missingToolchain(tool: Toolchain): string[] {
  const result = probe('bash', [join(E2E_ROOT, 'harness/toolchain.sh'), TOOLCHAINS[tool]]);
  if (!isMissing(result)) return [];
  return [result.error === undefined ? result.stderr.trim() : `Bash to check the version of ${tool}`];
}

const probe = (command: string, args: readonly string[]): SpawnSyncReturns<string> =>
  spawnSync(command, args, { env: process.env, encoding: 'utf8', timeout: 30_000 });

/** A timeout means that the tool exists and the machine is busy. */
const isMissing = ({ status, error }: SpawnSyncReturns<string>): boolean =>
  status !== 0 && (error as NodeJS.ErrnoException | undefined)?.code !== 'ETIMEDOUT';

/** Set where a missing tool must fail the run instead of skipping its suites, as in continuous integration. */
export const toolsAreRequired = (): boolean => process.env['BATONMQ_E2E_REQUIRED'] === '1';
