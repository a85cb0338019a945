import { codeOf, textOf, type Files, type Host } from '@batonmq/host';
import { parentDirectory, replacing, type SyncSteps } from '@batonmq/host/internals';

/** The file is a mount point, or its directory is not writable. Both are usual in containers. */
const NOT_REPLACEABLE = ['EBUSY', 'EXDEV', 'EACCES', 'EPERM', 'EROFS'];

/**
 * Replaces a configuration file, and keeps the previous content in `<path>.bak` if the directory allows that.
 * @param old undefined if there is no such file yet
 * @throws HostError
 */
export function* updatingFile(
  { files, log }: Pick<Host, 'files' | 'log'>,
  path: string,
  old: Buffer | undefined,
  content: Buffer,
): SyncSteps {
  files.makeDirs(parentDirectory(path));
  // The file may contain credentials.
  if (old === undefined) return yield* replacing(files, path, content, { secret: true });
  try {
    yield* replacing(files, `${path}.bak`, old, { secret: true });
    yield* replacing(files, path, content);
  } catch (error) {
    if (!NOT_REPLACEABLE.includes(codeOf((error as Error).cause) ?? '')) throw error;
    log.info({ path, reason: textOf(error) }, 'the configuration file cannot be replaced; overwriting it');
    if (files.stat(`${path}.new`) !== undefined) files.remove(`${path}.new`);
    overwrite(files, path, content);
    yield { file: path };
  }
}

/** Empty lines are valid, so they reserve the space first, and cover the rest of a longer file until it is cut. */
function overwrite(files: Files, path: string, content: Buffer): void {
  const file = files.open(path, 'write');
  try {
    const oldBytes = file.bytes();
    const padded = Buffer.alloc(Math.max(oldBytes, content.length), '\n');
    file.writeSync(padded, oldBytes, padded.length - oldBytes, oldBytes);
    content.copy(padded);
    file.writeSync(padded, 0, padded.length, 0);
    file.truncateSync(content.length);
  } finally {
    file.close();
  }
}
