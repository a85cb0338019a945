import type { Files } from '@batonmq/host';
import { logDirectories, type ResolvedOptions } from '../options';
import type { DirectoryLock } from '../store/directory-lock';

/** RocketMQ's default. */
export const USUAL_LOG_FILE_BYTES = 2 ** 30;
/** Space is freed in whole files, and never that of the newest one. */
const FILES_PER_VOLUME = 16;
const LOG_FILE = /^\d{20}$/;

export interface FileSizeEvidence {
  /** The sizes of the log files that exist and are not empty. */
  readonly sizes: readonly number[];
  /** What `lock` says, if BatonMQ has used the store last. */
  readonly formerSize: number | undefined;
  readonly wasJavas: boolean;
  readonly freeBytes: number;
  readonly maxMessageSize: number;
}

const isPowerOfTwo = (bytes: number): boolean => Number.isInteger(Math.log2(bytes));

/** The size of a store's log files, if no key sets it. Damage can change a single file or `lock`, but rarely both. */
export function logFileSizeOf({ sizes, formerSize, wasJavas, freeBytes, maxMessageSize }: FileSizeEvidence): number {
  if (formerSize !== undefined && (sizes.includes(formerSize) || isPowerOfTwo(formerSize))) return formerSize;

  const [usual] = [...Map.groupBy(sizes, (size) => size)].sort((a, b) => b[1].length - a[1].length || b[0] - a[0]);
  if (usual !== undefined) {
    // A single file may be a copy that ends with its data.
    return sizes.length > 1 || wasJavas || isPowerOfTwo(usual[0]) ? usual[0] : USUAL_LOG_FILE_BYTES;
  }
  if (wasJavas) return USUAL_LOG_FILE_BYTES;

  const fitting = 2 ** Math.floor(Math.log2(freeBytes / FILES_PER_VOLUME));
  const least = 2 ** Math.ceil(Math.log2(Math.max(2 * maxMessageSize, 8 << 20)));
  return Math.min(Math.max(fitting, least), USUAL_LOG_FILE_BYTES);
}

/** @param lock has been taken @throws HostError */
export function fittingLogFileSize(files: Files, options: ResolvedOptions, lock: DirectoryLock): number {
  const directories = logDirectories(options.storePathCommitLog).filter((one) => files.stat(one) !== undefined);
  const paths = directories.flatMap((directory) =>
    files.list(directory).flatMap((name) => (LOG_FILE.test(name) ? `${directory}/${name}` : [])),
  );
  const volumes = directories.length > 0 ? directories : [options.storePathRootDir];
  return logFileSizeOf({
    sizes: paths.map((path) => files.stat(path)?.bytes ?? 0).filter((bytes) => bytes > 0),
    formerSize: lock.formerFileSizes?.mappedFileSizeCommitLog,
    wasJavas: lock.wasJavas,
    freeBytes: Math.min(...volumes.map((volume) => files.diskUsage(volume).availableBytes)),
    maxMessageSize: options.maxMessageSize,
  });
}
