import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { LineProgram } from '../line-program';
import { cacheDirectory, E2E_ROOT } from '../paths';
import { mustRun } from '../run-command';

const SCRIPTS = join(E2E_ROOT, 'harness/kubernetes');
const PROVIDERS = ['namespaces', 'kind'];
const LIMIT_MS = 300_000;

const environment = (): NodeJS.ProcessEnv => ({ ...process.env, KUBE_DIR: cacheDirectory('kubernetes') });

/** The scripts that can create a cluster, each with what this machine lacks for it. */
function providers(): { name: string; script: string; lacks: string }[] {
  const chosen = process.env['BATONMQ_E2E_KUBERNETES'];
  if (chosen && !PROVIDERS.includes(chosen)) {
    throw new Error(`BATONMQ_E2E_KUBERNETES: expected ${PROVIDERS.join(' or ')}, found "${chosen}"`);
  }
  return (chosen ? [chosen] : PROVIDERS).map((name) => {
    const script = join(SCRIPTS, `${name}.sh`);
    const { status, stdout } = spawnSync('bash', [script, 'missing'], { env: environment(), encoding: 'utf8' });
    return { name, script, lacks: status === 0 ? stdout.trim().replaceAll('\n', ', ') : 'Linux with bash' };
  });
}

/** Says why no cluster can be created here; empty if one can. */
export function missingForCluster(): string[] {
  const all = providers();
  if (all.some(({ lacks }) => lacks === '')) return [];
  const reasons = all.map(({ name, lacks }) => `"${name}" needs ${lacks}`);
  return [`way to create a Kubernetes cluster (${reasons.join('; ')})`];
}

/** A new cluster with three worker nodes and an image of the built clone. Its commands see only its own kubeconfig. */
export class KubernetesCluster {
  private constructor(
    private readonly script: string,
    private readonly holder: LineProgram,
  ) {}

  static async create(): Promise<KubernetesCluster> {
    const { script } = providers().find(({ lacks }) => lacks === '')!;
    const args = [join(SCRIPTS, 'hold.sh'), script];
    const holder = new LineProgram({ name: 'the cluster', command: 'bash', args, env: environment() });
    await holder.first('ready', LIMIT_MS);
    return new KubernetesCluster(script, holder);
  }

  /**
   * Runs a script in the clone, as on an operator's machine: it reaches the API server, but no Service. Its mounts and
   * background processes end with it.
   * @returns its output
   * @throws Error at the first command that fails
   */
  async shell(script: string): Promise<string> {
    const isolated = ['unshare', '--mount', '--pid', '--kill-child', '--mount-proc'];
    const args = [this.script, 'run', ...isolated, 'bash', '-e', '-o', 'pipefail', '-c', script];
    const output = await mustRun('bash', args, { limitMs: LIMIT_MS, cwd: join(E2E_ROOT, '..'), env: environment() });
    return output.trim();
  }

  /** How to run a program of this machine in a node's network. It reaches Services, and a drain does not evict it. */
  onNode(command: readonly string[]): { command: string; args: string[]; env: NodeJS.ProcessEnv } {
    return { command: 'bash', args: [this.script, 'node', ...command], env: environment() };
  }

  delete(): Promise<void> {
    return this.holder.stop(LIMIT_MS);
  }
}
