import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';

/** The oldest release that the packages' `engines` allow. */
export const OLDEST_NODE_VERSION = '20.19.0';

const DOWNLOAD_LIMIT_MS = 600_000;
const CACHE = join(import.meta.dirname, '../../e2e/.cache/node');

/**
 * Fetches a release of Node.js for Linux from the npm registry, unless this clone has it already.
 * @param {string} version an exact one, so that a run can be repeated
 * @returns the directory of its executable
 * @throws if the download fails
 */
export function installNode(version) {
  const directory = join(CACHE, version);
  if (!existsSync(directory)) {
    const name = `node-linux-${process.arch}`;
    mkdirSync(CACHE, { recursive: true });
    // An interrupted installation must not look complete.
    const prefix = mkdtempSync(`${directory}-`);
    const flags = ['--prefix', prefix, '--no-save', '--no-package-lock', '--ignore-scripts'];
    execFileSync('npm', ['install', ...flags, `${name}@${version}`], { timeout: DOWNLOAD_LIMIT_MS });
    renameSync(join(prefix, 'node_modules', name, 'bin'), directory);
    rmSync(prefix, { recursive: true });
  }
  return directory;
}
