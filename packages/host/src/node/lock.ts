import { HostError, codeOf, textOf } from '../errors';
import type { FileLock } from '../host';
import { DIRECTORY_MODE, FILE_MODE } from './file-modes';

const fs = process.getBuiltinModule('node:fs');
const { basename, dirname, join } = process.getBuiltinModule('node:path');

/**
 * Files locked by this process, as `device:inode`. POSIX record locks are per process, and closing any descriptor of
 * the file releases them. A second attempt must not even open the file, so this set covers all paths to it.
 */
const held = new Set<string>();

/**
 * Acquires a POSIX record lock, as Java brokers do. Node.js has no API for it, but LevelDB takes one on its LOCK file.
 * This opens an empty database whose LOCK is a link to the target (docs/decisions/0005-store-lock.md). The database
 * directory, `.<name>.holder`, is reused.
 *
 * On Windows, LevelDB opens LOCK without sharing, so even this process could not read the target through a link.
 * There LOCK is a file of its own, which excludes other BatonMQ processes but no Java broker.
 */
export async function lockFile(path: string, loadLevelDb: () => unknown = loadPeer): Promise<FileLock> {
  const level = levelDb(loadLevelDb);
  const holder = join(dirname(path), `.${basename(path)}.holder`);
  const identity = prepare(path, holder);
  if (held.has(identity)) throw lockedError(path, 'this process');
  held.add(identity);

  const opened: Database[] = [];
  const close = async (): Promise<void> => {
    for (const database of opened) await database.close();
    held.delete(identity);
  };

  try {
    // `held` is per thread. LevelDB's table of locked paths is per process, but LevelDB opens and closes the LOCK file
    // even when the table rejects it. Other threads must therefore fail on a database whose LOCK does not matter.
    opened.unshift(await open(level, join(fs.realpathSync(holder), 'threads'), path, holder));
    opened.unshift(await open(level, holder, path, holder));
  } catch (error) {
    await close();
    throw error;
  }

  let released: Promise<void> | undefined;
  return {
    release: () => {
      released ??= close();
      return released;
    },
  };
}

type LevelDb = typeof import('classic-level');

interface Database {
  close(): Promise<void>;
}

async function open(level: LevelDb, directory: string, path: string, holder: string): Promise<Database> {
  const database = new level.ClassicLevel(directory);
  try {
    await database.open();
    return database;
  } catch (cause) {
    const inner = (cause as Error).cause ?? cause;
    if (codeOf(inner) === 'LEVEL_LOCKED') {
      throw lockedError(path, textOf(inner).includes('already held') ? 'this process' : 'another process', cause);
    }
    throw new HostError('FILE_IO', `cannot lock ${path}: ${textOf(inner)}`, { cause, hint: damageHint(holder) });
  }
}

/** Loaded lazily, and by a name that bundlers do not follow: clients never lock files and need no native module. */
function loadPeer(name = 'classic-level'): unknown {
  // oxlint-disable-next-line typescript/no-require-imports -- import() would start Node's other module loader
  return require(name);
}

function levelDb(load: () => unknown): LevelDb {
  try {
    return load() as LevelDb;
  } catch (cause) {
    throw new HostError('FILE_IO', `the package classic-level, which locks files, cannot be loaded: ${textOf(cause)}`, {
      hint: 'npm install classic-level, and allow its install script',
      cause,
    });
  }
}

/** Creates the file, holder directory and link if missing. @returns the file's `device:inode` */
function prepare(path: string, holder: string): string {
  try {
    fs.mkdirSync(holder, { recursive: true, mode: DIRECTORY_MODE });
    if (!fs.existsSync(path)) fs.closeSync(fs.openSync(path, 'a', FILE_MODE));
    const link = join(holder, 'LOCK');
    if (process.platform !== 'win32' && (!fs.existsSync(link) || identityOf(link) !== identityOf(path))) {
      fs.rmSync(link, { force: true });
      fs.symlinkSync(join('..', basename(path)), link);
    }
    return identityOf(path);
  } catch (cause) {
    const hint = fs.existsSync(holder) ? damageHint(holder) : undefined;
    throw new HostError('FILE_IO', `cannot prepare the lock ${path}: ${textOf(cause)}`, { cause, hint });
  }
}

/** LevelDB reports a missing file like any other I/O error, so damage cannot be told from a full or read-only disk. */
const damageHint = (holder: string): string =>
  `if the disk has space and is writable, delete ${holder} and start again; it holds no data`;

function identityOf(path: string): string {
  const { dev, ino } = fs.statSync(path, { bigint: true });
  return `${dev}:${ino}`;
}

function lockedError(path: string, by: string, cause?: unknown): HostError {
  return new HostError('FILE_LOCKED', `${path} is locked by ${by}`, {
    hint: `stop the process that uses ${dirname(path)}, or choose another directory`,
    cause,
  });
}
