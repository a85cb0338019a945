import { DISCARDED } from '@batonmq/broker-store/internals';
import type { storePaths } from '@batonmq/config';
import type { Host } from '@batonmq/host';
import { parentDirectory, replaceFile } from '@batonmq/host/internals';

type StorePaths = ReturnType<typeof storePaths>;

type DiscardHost = Pick<Host, 'files' | 'timers' | 'clock' | 'log'>;

interface StoreToDiscard {
  /** Requests the deletion. */
  readonly isExpired: boolean;
  /** The log has pending work from this offset on; 0 if that is unknown, as after an interruption. */
  readonly heldFrom: number;
  /** `fileReservedTime`. */
  readonly reservedHours: number;
  /** See `keptDirectoryOf`. */
  readonly keptDirectory: string;
  /** A Java broker has used the store since any marker. */
  readonly wasJavas: boolean;
}

const HOUR_MS = 3_600_000;
const LOG_FILE = /\/\d{20}$/;

/** What is derived from the log, below the store's root. The root may also contain files that are not the broker's. */
const DERIVED = [
  'consumequeue',
  'consumequeue_ext',
  'batchconsumequeue',
  'lmqindex',
  'lmqstart',
  'index',
  'checksums',
  'checkpoint',
  'manifest.json',
  'inherited.json',
  'kept.json',
  'queue-ends.json',
  'unsynced',
  'timerlog',
  'timerwheel',
  'config/timercheck',
  'config/state',
];

/**
 * Deletes the commit log, its epochs and all that is derived from it. The identity, the last assignment, the backups in
 * `cut-tail` and the tables stay; the master's snapshot will replace the tables. A marker file makes the next start
 * finish an interrupted deletion. Call it at every start, with the store locked but not loaded.
 * What may be the only copy is moved to a backup first.
 * @throws HostError
 */
export async function discardLogIfDue(host: DiscardHost, paths: StorePaths, store: StoreToDiscard): Promise<void> {
  const { files, timers } = host;
  const marker = `${paths.root}/discarding`;
  if (store.isExpired) await replaceFile(files, marker, '');
  else if (files.stat(marker) === undefined) return;
  if (!store.wasJavas) await backUp(host, paths, store);

  const entriesOf = (path: string): string[] => files.list(path).map((name) => `${path}/${name}`);
  const derived = DERIVED.map((name) => `${paths.root}/${name}`);
  const isDirectory = (path: string): boolean => files.stat(path)?.kind === 'directory';
  const obsolete = [
    ...paths.commitLogs.flatMap(entriesOf).filter((path) => LOG_FILE.test(path)),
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

  const parents = [
    ...paths.commitLogs,
    ...derived,
    paths.compaction,
    store.keptDirectory,
    paths.config,
    parentDirectory(paths.epochFile),
    paths.root,
  ];
  await files.syncDirs(parents.filter(isDirectory));
  files.remove(marker);
  await files.syncDirs([paths.root]);
}

/**
 * The master may have lost its files, or deleted them early on a full disk. So this replica deletes only what its own
 * retention would, and sets aside the other log files, the kept files and the compacted queues. The store's cleaner
 * bounds the backups.
 */
async function backUp({ files, clock, log }: DiscardHost, paths: StorePaths, store: StoreToDiscard): Promise<void> {
  const nowMs = Math.floor(clock.wallMs());
  const isNeeded = (directory: string, name: string): boolean => {
    if (!paths.commitLogs.includes(directory)) return name !== DISCARDED && name !== 'lost+found';
    const path = `${directory}/${name}`;
    const stat = LOG_FILE.test(path) ? files.stat(path) : undefined;
    if (stat === undefined) return false;
    return Number(name) + stat.bytes > store.heldFrom || stat.modifiedMs > nowMs - store.reservedHours * HOUR_MS;
  };
  for (const directory of [...paths.commitLogs, paths.compaction, store.keptDirectory]) {
    const names = files.list(directory).filter((name) => isNeeded(directory, name));
    const path = `${directory}/${DISCARDED}/${nowMs}`;
    if (names.length > 0) {
      files.makeDirs(path);
      await files.syncDirs([parentDirectory(path), directory]);
      for (const name of names) files.rename(`${directory}/${name}`, `${path}/${name}`);
      await files.syncDirs([path]);
      log.warn({ path }, 'set aside files that the master may lack; copy them elsewhere if messages are missing');
    }
  }
}
