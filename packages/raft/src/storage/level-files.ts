import { codeOf, textOf, type Files } from '@batonmq/host';
import { replaceFile } from '@batonmq/host/internals';
import { corrupt } from './corrupt';
import { hasDamagedBlock } from './level-table';

/** Exists while a store is being set aside, so that a crash cannot leave a part of it that looks intact. */
const SETTING_ASIDE = 'DAMAGED';
const KEPT_COPIES = 3;
const HOLDS_DATA = /^(\d+\.(log|ldb|sst)|DURABLE)$/;

/** The names of a store's files. A directory that is a mount point has `lost+found` besides. */
export function storeFilesIn(files: Files, directory: string): string[] {
  return files.list(directory).filter((name) => name !== 'lost+found');
}

/**
 * Finds the damage that LevelDB mishandles: without CURRENT it creates a new database, it skips a write-ahead log that
 * it cannot read, and it does not verify tables.
 * @returns the write-ahead logs by name; LevelDB deletes them when it opens, also if it dropped a part
 * @throws RaftError CORRUPT
 */
export function checkFiles(files: Files, directory: string): Map<string, Buffer> {
  const names = storeFilesIn(files, directory);
  if (names.includes(SETTING_ASIDE)) throw corrupt(`${directory} was being set aside`);
  if (!names.includes('CURRENT') && names.some((name) => HOLDS_DATA.test(name))) {
    throw corrupt(`${directory}/CURRENT is missing`);
  }
  const read = (name: string): Buffer => {
    try {
      return files.readAll(`${directory}/${name}`) ?? Buffer.alloc(0);
    } catch (error) {
      throw isDamage(error) ? corrupt(textOf(error), error) : error;
    }
  };
  // A power loss can leave a torn table that is not in use. If it is in use, LevelDB reports that it is missing.
  for (const name of names) {
    if (name.endsWith('.ldb') && hasDamagedBlock(read(name))) {
      files.rename(`${directory}/${name}`, `${directory}/${name}.damaged`);
    }
  }
  return new Map(names.filter((name) => /^\d+\.log$/.test(name)).map((name) => [name, read(name)]));
}

/**
 * Whether an error means that a file is wrong, short, missing or unreadable, as opposed to a full disk or a missing
 * permission. LevelDB has one code for all I/O errors, so only the text tells.
 */
export function isDamage(error: unknown): boolean {
  const signs = /Corruption|EIO|I\/O error|Input\/output error|No such (file|device)|Invalid argument|s a directory/;
  return codeOf(error) === 'LEVEL_CORRUPTION' || signs.test(textOf(error));
}

/**
 * Empties the directory of a closed, damaged `LevelStorage`. Its files go to `<directory>.damaged/<time>`, where the
 * three newest copies are kept. The directory itself stays, because it may be a mount point.
 * @returns where the files are now
 * @throws HostError; the store then still counts as damaged
 */
export async function setAsideStore(files: Files, directory: string, wallMs: number): Promise<string> {
  const copies = `${directory}.damaged`;
  const target = `${copies}/${Math.floor(wallMs)}`;
  const isResumed = files.stat(`${directory}/${SETTING_ASIDE}`) !== undefined;
  // Repeated failures must not displace the copies that have the files.
  if (!isResumed) for (const old of files.list(copies).slice(0, 1 - KEPT_COPIES)) files.removeTree(`${copies}/${old}`);
  const copy = (isResumed ? files.list(copies).map((name) => `${copies}/${name}`) : []).at(-1) ?? target;
  files.makeDirs(copy);
  await replaceFile(files, `${directory}/${SETTING_ASIDE}`, '');
  for (const name of storeFilesIn(files, directory)) {
    if (name !== SETTING_ASIDE) await move(files, `${directory}/${name}`, `${copy}/${name}`);
  }
  for (const changed of [copy, copies, directory]) await files.syncDirs([changed]);
  files.remove(`${directory}/${SETTING_ASIDE}`);
  await files.syncDirs([directory]);
  return copy;
}

async function move(files: Files, from: string, to: string): Promise<void> {
  try {
    files.rename(from, to);
  } catch {
    // Another file system.
    try {
      await replaceFile(files, to, files.readAll(from) ?? '');
    } catch (error) {
      if (!isDamage(error)) throw error;
    }
    files.removeTree(from);
  }
}
