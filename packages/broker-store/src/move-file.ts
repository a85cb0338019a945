import { codeOf, type Files } from '@batonmq/host';
import { parentDirectory } from '@batonmq/host/internals';

const CHUNK_BYTES = 1 << 20;

/**
 * Renames a file, or copies it if `to` is on another file system. The copy is durable before the source is removed.
 * @throws HostError
 */
export function moveFile(files: Files, from: string, to: string): void {
  try {
    files.rename(from, to);
  } catch (error) {
    if (codeOf((error as Error).cause) !== 'EXDEV') throw error;
    copySparse(files, from, to);
    files.syncDir(parentDirectory(to));
    files.remove(from);
  }
}

/** Skips zeros, because most of a log segment may be unwritten. */
function copySparse(files: Files, from: string, to: string): void {
  const chunk = Buffer.alloc(CHUNK_BYTES);
  const zeros = Buffer.alloc(CHUNK_BYTES);
  const source = files.open(from, 'read');
  try {
    const target = files.open(to, 'create');
    try {
      for (let at = 0; ;) {
        const got = source.readSync(chunk, 0, CHUNK_BYTES, at);
        if (got === 0) break;
        if (chunk.compare(zeros, 0, got, 0, got) !== 0) target.writeSync(chunk, 0, got, at);
        at += got;
      }
      target.truncateSync(source.bytes());
      target.datasyncSync();
    } finally {
      target.close();
    }
  } finally {
    source.close();
  }
}
