import type { Checksums, Files, OpenFile } from '@batonmq/host';
import { RecordHeader, FOUND, MAGIC_V1, MAGIC_V2, RecordCheck } from '@batonmq/message';

const WINDOW_BYTES = 8 << 20;
/** A larger size field is treated as corrupt. */
const MAX_RECORD_BYTES = 256 << 20;

/**
 * Reads the messages that were backed up to `<root>/cut-tail` when the log was truncated by recovery or to match a new
 * master. Backups are read in order of start offset. Read-only.
 * @returns complete records in commit log format; each buffer is valid until the next iteration
 * @throws HostError
 */
export function* truncatedMessages(
  host: { readonly files: Files; readonly checksums: Checksums },
  root: string,
): Generator<Buffer> {
  const { files } = host;
  const check = new RecordCheck(host.checksums, false);
  const kept = ['cut-tail', 'cut-tail/segments'].flatMap((folder) =>
    files.list(`${root}/${folder}`).flatMap((name) => {
      const [, start] = /^(\d{20})(?:\.\d+)?$/.exec(name) ?? [];
      return start === undefined ? [] : [{ path: `${root}/${folder}/${name}`, start: Number(start) }];
    }),
  );
  for (const { path, start } of kept.sort((a, b) => a.start - b.start)) {
    const file = files.open(path, 'read');
    try {
      yield* records(file, start, check);
    } finally {
      file.close();
    }
  }
}

/** Yields the valid records in a log fragment that starts at offset `start`, skipping other bytes. */
function* records(file: OpenFile, start: number, check: RecordCheck): Generator<Buffer> {
  const header = new RecordHeader();
  const length = file.bytes();
  let window = Buffer.allocUnsafeSlow(Math.min(WINDOW_BYTES, length));
  for (let from = 0; from < length;) {
    const got = file.readSync(window, 0, Math.min(window.length, length - from), from);
    if (got === 0) return;
    let at = 0;
    while (at < got) {
      const found = check.size(header, window, at, got - at, start + from + at);
      if (found > 0) {
        yield window.subarray(at, at + found);
        at += found;
      } else if (found === FOUND.blank) {
        return;
      } else if (found === FOUND.incomplete && from + got < length) {
        break;
      } else {
        at = nextMagic(window, at + 1, got);
      }
    }
    // A record that is longer than the window.
    if (at === 0 && from + got < length) {
      if (header.size > window.length && header.size <= Math.min(MAX_RECORD_BYTES, length - from)) {
        window = Buffer.allocUnsafeSlow(header.size);
      } else {
        at = nextMagic(window, 1, got);
      }
    }
    from += at;
  }
}

/** Position of the next candidate record, or a position near `end` if there is none. */
function nextMagic(window: Buffer, from: number, end: number): number {
  for (let at = from; at + 8 <= end; at++) {
    const magic = window.readInt32BE(at + 4);
    if (magic === MAGIC_V1 || magic === MAGIC_V2) return at;
  }
  return Math.max(from, end - 7);
}
