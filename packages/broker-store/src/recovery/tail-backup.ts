import type { Files, Logger } from '@batonmq/host';
import type { DamagedRange } from '../damage/log-damage';
import { fileName } from '../format/file-name';
import type { CommitLog } from '../log/commit-log';

const CHUNK_BYTES = 1 << 20;
const SEGMENTS = 'segments';
const DAMAGED = 'damaged';
/** Allowance for file system overhead in the allocated size. */
const SLACK_BYTES = 1 << 20;
/** So many zeros end the search for data. */
const NEARBY_BYTES = 4 << 20;
/** Maximum backups retained; the oldest are deleted first. */
const MAX_COPIES = 64;

/** Log message for each cause of a truncation. */
const WHY = {
  damage: 'truncating the log after its last valid record; the tail has been backed up',
  superseded: 'truncating the log where it diverges from the master; the tail has been backed up',
} as const;

/**
 * Backs up the log tail before a truncation to `offset`, so that data is recoverable after corruption
 * (`bit-rot-cuts-tail`) or an unclean election. Non-zero data in the same file is copied to `<root>/cut-tail/<offset>`.
 * Later segments are moved to `<root>/cut-tail/segments/` and never deleted.
 * @returns bytes copied
 */
export function backUpTail(
  files: Files,
  logger: Logger,
  root: string,
  log: CommitLog,
  offset: number,
  why: keyof typeof WHY = 'damage',
): number {
  const directory = `${root}/cut-tail`;
  const path = freshPath(files, `${directory}/${fileName(offset)}`);
  const chunk = Buffer.allocUnsafeSlow(Math.min(CHUNK_BYTES, log.fileSize));
  const zeros = Buffer.alloc(chunk.length);
  let copied = 0;
  let file: ReturnType<Files['open']> | undefined;

  moveSegments(files, logger, root, log, offset);
  const end = Math.min(log.writtenEnd, log.series.startOf(offset) + log.fileSize);
  // A running log knows its end. Recovery does not, and reading a gigabyte of zeros would slow down each start.
  const maxZeros = why === 'superseded' || hasBlocksAfter(files, log, offset) ? Infinity : NEARBY_BYTES;
  try {
    for (let at = offset; at < Math.min(end, offset + copied + maxZeros);) {
      const got = log.readInto(chunk, 0, chunk.length, at);
      if (got === 0) break;
      if (chunk.compare(zeros, 0, got, 0, got) !== 0) {
        if (file === undefined) {
          makeDirectoryBlocking(files, root, 'cut-tail');
          file = files.open(path, 'create');
        }
        file.writeSync(chunk, 0, got, at - offset);
        copied = at - offset + got;
      }
      at += got;
    }

    if (file === undefined) return 0;
    file.datasyncSync();
    // The truncation is synced, so a power loss would otherwise keep it and lose the name of the backup.
    files.syncDir(directory);
  } catch (error) {
    // Each retry would leave another partial copy, and those would displace the complete ones.
    if (file !== undefined) files.remove(path);
    throw error;
  } finally {
    file?.close();
  }

  deleteOldest(files, directory);
  logger[why === 'damage' ? 'error' : 'warn']({ offset, bytes: copied, path }, WHY[why]);
  return copied;
}

/** Durably copies a range to `<root>/cut-tail/damaged/<offset>`, where it is never deleted. @returns that path */
export async function backUpRange(
  files: Files,
  root: string,
  log: CommitLog,
  { from, to }: DamagedRange,
): Promise<string> {
  const directory = `${root}/cut-tail/${DAMAGED}`;
  const path = freshPath(files, `${directory}/${fileName(from)}`);
  const chunk = Buffer.allocUnsafeSlow(Math.min(CHUNK_BYTES, to - from));
  files.makeDirs(directory);
  const file = files.open(path, 'create');
  try {
    for (let at = from; at < to; at += chunk.length) {
      file.writeSync(chunk, 0, log.readInto(chunk, 0, Math.min(chunk.length, to - at), at), at - from);
    }
    await file.datasync();
  } finally {
    file.close();
  }
  await files.syncDirs([directory, `${root}/cut-tail`, root]);
  return path;
}

function makeDirectoryBlocking(files: Files, parent: string, name: string): void {
  files.makeDirs(`${parent}/${name}`);
  files.syncDir(parent);
}

/** Adds a numeric suffix if needed: the log may be truncated to the same offset more than once. */
function freshPath(files: Files, path: string): string {
  let free = path;
  for (let count = 2; files.stat(free) !== undefined; count++) free = `${path}.${count}`;
  return free;
}

function deleteOldest(files: Files, directory: string): void {
  const names = files.list(directory).filter((name) => name !== SEGMENTS && name !== DAMAGED);
  if (names.length <= MAX_COPIES) return;
  const madeMs = (name: string): number => files.stat(`${directory}/${name}`)?.modifiedMs ?? 0;
  const oldest = names.sort((a, b) => madeMs(a) - madeMs(b)).slice(0, -MAX_COPIES);
  for (const name of oldest) files.remove(`${directory}/${name}`);
}

/**
 * Whether the sparse file has more blocks than its data below `offset` needs, so that data may follow after any gap.
 * The opposite proves nothing, because a file system may compress.
 */
function hasBlocksAfter(files: Files, log: CommitLog, offset: number): boolean {
  const start = log.series.startOf(offset);
  const { allocatedBytes } = files.stat(log.series.path(start)) ?? {};
  return allocatedBytes === undefined || allocatedBytes > offset - start + SLACK_BYTES;
}

/** Moves later segments newest first, so the log never has a gap. Deletes empty preallocated segments. */
function moveSegments(files: Files, logger: Logger, root: string, log: CommitLog, offset: number): void {
  const directory = `${root}/cut-tail`;
  const { series } = log;
  const head = Buffer.alloc(8);
  for (let last = series.last; last !== undefined && last > offset; last = series.last) {
    log.readInto(head, 0, 8, last);
    if (head.every((byte) => byte === 0)) {
      series.truncate(last, false, true);
      continue;
    }
    makeDirectoryBlocking(files, root, 'cut-tail');
    makeDirectoryBlocking(files, directory, SEGMENTS);
    const path = freshPath(files, `${directory}/${SEGMENTS}/${fileName(last)}`);
    series.moveLastTo(path);
    logger.error({ offset, path }, 'moved a segment past the log end to the backup directory');
  }
}
