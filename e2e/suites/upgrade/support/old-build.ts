import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { E2E_ROOT } from '../../../harness/paths';

/**
 * Builds another commit of this repository and returns its directory. The first build takes minutes.
 * @returns undefined when this clone does not have the commit
 */
export function oldBuild(commit: string): string | undefined {
  const root = join(E2E_ROOT, '..');
  const known = spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: root, stdio: 'ignore' });
  if (known.status !== 0) return undefined;
  const script = join(root, 'tools', 'build', 'old-build.mjs');
  const { status, stdout } = spawnSync(process.execPath, [script, commit], {
    cwd: root,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  if (status !== 0) throw new Error(`the commit ${commit} could not be built`);
  return stdout.trim();
}
