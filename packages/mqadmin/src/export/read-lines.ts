import { getHeapStatistics } from 'node:v8';
import { ClientError } from '@batonmq/admin';

/** The largest body, 64 MiB, as JSON escapes, and its properties. */
const MAX_LINE_BYTES = 400 * 2 ** 20;
/** A line is in the heap as text and as parsed values, each with up to two bytes per character. The rest is spare. */
const HEAP_PER_BYTE = 8;
const LINE_FEED = 0x0a;

/**
 * Decodes a line, which has no line feed. An invalid one can thus be skipped.
 * @throws ClientError INVALID_PAYLOAD if it is not valid text, or is too long
 */
export type ReadLine = () => string;

/** Splits a stream into lines. Each result has the lines that one chunk completes. */
export async function* readLines(chunks: AsyncIterable<Buffer>): AsyncGenerator<Iterable<ReadLine>> {
  const splitter = new LineSplitter();
  for await (const chunk of chunks) yield splitter.take(chunk);
  yield splitter.end();
}

class LineSplitter {
  private readonly decoder = new TextDecoder('utf-8', { fatal: true });
  private readonly maxBytes = Math.min(MAX_LINE_BYTES, Math.floor(getHeapStatistics().heap_size_limit / HEAP_PER_BYTE));
  private pieces: Buffer[] = [];
  private bytes = 0;

  *take(chunk: Buffer): Generator<ReadLine> {
    let from = 0;
    for (let at = chunk.indexOf(LINE_FEED); at >= 0; at = chunk.indexOf(LINE_FEED, from)) {
      yield* this.add(chunk.subarray(from, at));
      yield* this.endLine();
      from = at + 1;
    }
    yield* this.add(chunk.subarray(from));
  }

  *end(): Generator<ReadLine> {
    if (this.bytes > 0) yield* this.endLine();
  }

  /** Reports a line as soon as it is too long, and keeps no more of it. */
  private *add(piece: Buffer): Generator<ReadLine> {
    if (this.bytes > this.maxBytes || piece.length === 0) return;
    this.bytes += piece.length;
    this.pieces.push(piece);
    if (this.bytes <= this.maxBytes) return;
    this.pieces = [];
    yield () => {
      const hint =
        this.maxBytes < MAX_LINE_BYTES
          ? 'a longer line needs a larger --max-old-space-size in NODE_OPTIONS'
          : undefined;
      throw new ClientError('INVALID_PAYLOAD', `expected at most ${this.maxBytes} bytes, found more`, { hint });
    };
  }

  private *endLine(): Generator<ReadLine> {
    const { pieces, bytes } = this;
    this.pieces = [];
    this.bytes = 0;
    if (bytes <= this.maxBytes) yield () => this.decode(pieces.length === 1 ? pieces[0] : Buffer.concat(pieces));
  }

  private decode(bytes: Buffer | undefined): string {
    try {
      return this.decoder.decode(bytes);
    } catch (cause) {
      const hint = 'save the file as UTF-8, and unpack it if it is compressed';
      throw new ClientError('INVALID_PAYLOAD', 'it is not valid UTF-8', { cause, hint });
    }
  }
}
