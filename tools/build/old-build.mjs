// Builds and caches another commit: `node tools/build/old-build.mjs COMMIT` prints the build directory.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '../..');
/** Ignored by git and by all tools. */
export const PLACE = join(ROOT, '.nx', 'bench');

/** @param say receives progress messages @returns the full commit hash and the build directory */
export function builtOf(commit, say) {
  const git = (...args) => execFileSync('git', args, { cwd: ROOT, encoding: 'utf8' }).trim();
  const sha = git('rev-parse', '--verify', `${commit}^{commit}`);
  const directory = join(PLACE, sha);
  if (existsSync(directory)) return { sha, directory };
  say(`${git('log', '-1', '--format=%h %s', sha)}: installing and building, once`);
  const fresh = `${directory}.fresh`;
  rmSync(fresh, { recursive: true, force: true });
  mkdirSync(PLACE, { recursive: true });
  git('clone', '-q', '--shared', '--no-checkout', ROOT, fresh);
  git('-C', fresh, 'checkout', '-q', sha);
  const run = (command, ...args) => execFileSync(command, args, { cwd: fresh, stdio: ['ignore', 'ignore', 'inherit'] });
  run('npm', 'ci', '--ignore-scripts', '--no-audit', '--no-fund', '--prefer-offline', '--loglevel=error');
  run('npm', 'run', 'build', '--silent');
  renameSync(fresh, directory);
  return { sha, directory };
}

if (import.meta.main) {
  const { directory } = builtOf(process.argv[2], (line) => process.stderr.write(`${line}\n`));
  process.stdout.write(`${directory}\n`);
}
