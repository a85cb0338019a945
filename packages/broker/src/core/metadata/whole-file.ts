import type { Host, OpenFile } from '@batonmq/host';
import { jsonFragments, chunksPerTick, type JsonContent } from '@batonmq/remoting/internals';
import { fingerprintFrom, type Fingerprint } from './journal-lines';

/**
 * Writes the same JSON to several files in chunks and flushes them, yielding to the event loop in between.
 * @throws HostError
 */
export async function writeWhole(
  { files, checksums, timers }: Pick<Host, 'files' | 'checksums' | 'timers'>,
  paths: readonly string[],
  content: JsonContent,
): Promise<{ readonly fingerprint: Fingerprint; readonly bytes: number }> {
  const opened: OpenFile[] = [];
  let bytes = 0;
  let checksum = 0;
  try {
    for (const path of paths) opened.push(files.open(path, 'create'));
    for (const file of opened) file.truncateSync(0);
    for await (const portion of chunksPerTick(jsonFragments(content), timers)) {
      for (const file of opened) file.writeSync(portion, 0, portion.length, bytes);
      checksum = checksums.crc32(portion, checksum);
      bytes += portion.length;
    }
    for (const file of opened) await file.datasync();
  } finally {
    for (const file of opened) file.close();
  }
  return { fingerprint: fingerprintFrom(bytes, checksum), bytes };
}
