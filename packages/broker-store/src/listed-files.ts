import { StoreError } from './errors';
import { fileName } from './format/file-name';

/** A file of a `FileSeries`, as it is on disk. */
export interface ListedFile {
  readonly path: string;
  /** The offset in its name. */
  readonly start: number;
  readonly bytes: number;
}

/** A crash can always leave the last file of a series short. Other wrong sizes need a source of the right data. */
interface Tolerance {
  readonly acceptsShort: boolean;
  readonly acceptsLong: boolean;
}

/**
 * Checks the names and sizes of one series.
 * @param files ascending
 * @throws StoreError STORE_CORRUPT
 */
export function validateFiles(files: readonly ListedFile[], fileSize: number, tolerance: Tolerance): void {
  for (const [index, { path, start, bytes }] of files.entries()) {
    const previous = files[index - 1];
    const next = files[index + 1];
    if (start === previous?.start) throw corrupt(path, `duplicate file name, also ${previous.path}`);
    if (start % fileSize !== 0 || !path.endsWith(`/${fileName(start)}`)) {
      throw corrupt(path, `its name is not a multiple of the file size ${fileSize}`);
    }
    if (bytes < fileSize && next !== undefined && !tolerance.acceptsShort) {
      throw corrupt(path, `it has ${bytes} bytes, expected ${fileSize}`);
    }

    // Only an adjacent file of the configured size proves that the setting was not lowered, in which case the excess
    // would be data.
    const provesSize = (other: ListedFile | undefined): boolean =>
      other?.bytes === fileSize && Math.abs(other.start - start) === fileSize;
    if (bytes > fileSize && !(tolerance.acceptsLong && (provesSize(previous) || provesSize(next)))) {
      throw new StoreError('STORE_CORRUPT', `${path}: it has ${bytes} bytes, expected ${fileSize}`, {
        hint: `if the configured file size was changed, change it back; otherwise back up the file and run: truncate -s ${fileSize} ${path}`,
      });
    }
  }
}

function corrupt(path: string, what: string): StoreError {
  return new StoreError('STORE_CORRUPT', `${path}: ${what}`, {
    hint: 'check that the configured file size matches the existing files; move any stray file away',
  });
}

/**
 * Refuses a setting that no file of its kind agrees with. Taken one by one, such files look as if a crash had left them
 * short. But extending them would make the store unusable with the size that it was written with.
 * @param key the setting, whose value in effect is `fileSize`
 * @throws StoreError STORE_CORRUPT
 */
export function requireFileSize(files: readonly ListedFile[], key: string, fileSize: number): void {
  if (files.some(({ bytes }) => bytes === fileSize)) return;
  const counts = new Map<number, number>();
  // RocketMQ and BatonMQ both create a file empty, and then give it its whole size.
  for (const { bytes } of files) if (bytes > 0) counts.set(bytes, (counts.get(bytes) ?? 0) + 1);
  const [size] = [...counts].sort((a, b) => b[1] - a[1] || b[0] - a[0])[0] ?? [];
  const example = files.find(({ bytes }) => bytes === size);
  if (example === undefined) return;
  const found = `files like ${example.path} have ${size} bytes`;
  throw new StoreError('STORE_CORRUPT', `${key} is ${fileSize}, but ${found}`, { hint: `set ${key}=${size}` });
}
