import type { storePaths } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { parentDirectory, replaceFile } from '@batonmq/host/internals';

type StorePaths = ReturnType<typeof storePaths>;

/** What is derived from the log, below the store's root. The root may also contain files that are not the broker's. */
const DERIVED = [
  ...['consumequeue', 'consumequeue_ext', 'batchconsumequeue', 'lmqindex', 'lmqstart', 'index', 'checksums'],
  ...['checkpoint', 'manifest.json', 'unsynced', 'compaction', 'timerlog', 'timerwheel'],
  ...['config/timercheck', 'config/state'],
];

/**
 * Deletes the commit log, its epochs and all that is derived from it. The identity, the last assignment, the backups in
 * `cut-tail` and the tables stay; the master's snapshot will replace the tables. A marker file makes the next start finish
 * an interrupted deletion. Call it at every start, with the store locked but not loaded.
 * @param store `isExpired` requests the deletion; `wasJavas` says that a Java broker has used the store since any marker
 * @throws HostError
 */
export async function discardLogIfDue(
  { files, timers }: Pick<Host, 'files' | 'timers'>,
  paths: StorePaths,
  store: { readonly isExpired: boolean; readonly wasJavas: boolean },
): Promise<void> {
  const marker = `${paths.root}/discarding`;
  if (store.isExpired) await replaceFile(files, marker, '');
  else if (files.stat(marker) === undefined) return;
  const entriesOf = (path: string): string[] => files.list(path).map((name) => `${path}/${name}`);
  const derived = DERIVED.map((name) => `${paths.root}/${name}`);
  const isDirectory = (path: string): boolean => files.stat(path)?.kind === 'directory';
  const obsolete = [
    ...paths.commitLogs.flatMap(entriesOf).filter((path) => /\/\d{20}$/.test(path)),
    // The directories themselves stay, because they may be mount points or links.
    ...derived.flatMap((path) => (isDirectory(path) ? entriesOf(path) : [path])),
    ...['', '.bak', '.declined'].map((suffix) => paths.epochFile + suffix),
  ].filter((path) => !path.endsWith('/lost+found'));
  for (const path of store.wasJavas ? [] : obsolete) {
    if (isDirectory(path)) files.removeTree(path);
    else files.remove(path);
    // A proxy or other brokers may share this process.
    await new Promise<void>((resolve) => timers.endOfTick(resolve));
  }
  const parents = [...paths.commitLogs, ...derived, paths.config, parentDirectory(paths.epochFile), paths.root];
  await files.syncDirs(parents.filter(isDirectory));
  files.remove(marker);
  await files.syncDirs([paths.root]);
}
