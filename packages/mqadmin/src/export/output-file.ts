import { closeSync, fchmodSync, fstatSync, openSync, statSync, writeFileSync } from 'node:fs';
import { ClientError } from '@batonmq/admin';
import { textOf } from '@batonmq/host';
import { FILE_MODE } from '@batonmq/host/internals';
import { flag } from '../cli/flags';

export const overwriteFlag = flag('--overwrite', 'replace the output file if it exists');

/** It may be the only copy of messages, users or state. @throws ClientError BAD_OPTION if it has content */
export function checkIsUnused(file: string, overwrite: boolean): void {
  const stats = statSync(file, { throwIfNoEntry: false });
  if (overwrite || stats?.isFile() !== true || stats.size === 0) return;
  throw new ClientError('BAD_OPTION', `${file} exists already`, { hint: 'name another file, or pass --overwrite' });
}

/**
 * Opens a file that other accounts cannot read, like the store that its content comes from.
 * @throws ClientError BAD_OPTION
 */
export function openOutputFile(file: string, flags: 'w' | 'a+', mode = FILE_MODE): number {
  try {
    const descriptor = openSync(file, flags, mode);
    const stats = fstatSync(descriptor);
    // An existing file would keep its permissions. Only its owner can change them.
    const isOwn = stats.isFile() && stats.uid === process.getuid?.();
    if (isOwn && (stats.mode & 0o777 & ~mode) !== 0) restrict(descriptor, stats.mode & mode);
    return descriptor;
  } catch (cause) {
    throw new ClientError('BAD_OPTION', `${file} cannot be written: ${textOf(cause)}`, { cause });
  }
}

function restrict(descriptor: number, mode: number): void {
  try {
    fchmodSync(descriptor, mode);
  } catch {
    // A file system such as FAT has no permissions for single files.
  }
}

/** @throws ClientError BAD_OPTION, also if the file has content and `overwrite` is false */
export function writeOutputFile(file: string, content: string, overwrite: boolean, mode?: number): void {
  checkIsUnused(file, overwrite);
  const descriptor = openOutputFile(file, 'w', mode);
  try {
    writeFileSync(descriptor, content);
  } finally {
    closeSync(descriptor);
  }
}
