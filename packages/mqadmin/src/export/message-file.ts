import { closeSync, fdatasync, fstatSync, ftruncateSync, readSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import type { Delivery } from '@batonmq/admin';
import { formatMessageLine } from '@batonmq/admin/internals';
import { nodeHost, silentLog } from '@batonmq/host';
import { openOutputFile } from './output-file';

const NEWLINE = 10;

/** For messages whose only copy this will be: they are on the disk when it resolves. */
export async function appendDurably(file: string, messages: readonly Delivery[]): Promise<void> {
  const descriptor = openOutputFile(file, 'a+');
  try {
    const { size } = fstatSync(descriptor);
    // An editor, or an interrupted write, may have left the last line without its end.
    const last = Buffer.of(NEWLINE);
    if (size > 0) readSync(descriptor, last, 0, 1, size - 1);
    const lines = messages.map((message) => `${formatMessageLine(message)}\n`);
    try {
      writeFileSync(descriptor, (last[0] === NEWLINE ? '' : '\n') + lines.join(''));
    } catch (error) {
      // A full disk must not leave half a line, at which an import would stop.
      if (fstatSync(descriptor).isFile()) ftruncateSync(descriptor, size);
      throw error;
    }
    await promisify(fdatasync)(descriptor);
    if (size === 0) await nodeHost(silentLog).files.syncDirs([dirname(file)]);
  } finally {
    closeSync(descriptor);
  }
}
