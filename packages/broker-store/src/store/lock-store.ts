import type { FileLock, Files } from '@batonmq/host';

/**
 * Locks a store's `lock` file. This package depends on LevelDB, so every package manager lets it load that module.
 * Yarn gives it to `@batonmq/host` only if the package that has created the Host depends on it too.
 * @throws HostError FILE_LOCKED, FILE_IO
 */
export function lockStore(files: Pick<Files, 'lock'>, path: string): Promise<FileLock> {
  return files.lock(path, loadLevelDb);
}

/** Loaded by a name that bundlers do not follow, because a simulated store also runs in a browser. */
function loadLevelDb(name = 'classic-level'): unknown {
  // oxlint-disable-next-line typescript/no-require-imports, batonmq/no-host-bypass -- only the Host uses it
  return require(name);
}
