import { ClientError } from '@batonmq/admin';
import { encodingOf } from '@batonmq/host/internals';

/** The largest body, 64 MiB, as JSON escapes, and its properties. */
const MAX_LINE_BYTES = 400 * 2 ** 20;

/**
 * Decodes a line, which has no line feed. An invalid one can thus be skipped.
 * @throws ClientError INVALID_PAYLOAD if it is not valid text, or is too long
 */
export type ReadLine = () => string;

/** Splits a stream into lines. Each result has the lines that one chunk completes. */
export async function* readLines(chunks: AsyncIterable<Buffer>): AsyncGenerator<Iterable<ReadLine>> {
  let splitter: LineSplitter | undefined;
  // A pipe may deliver the byte order mark, or a code unit of UTF-16, in pieces.
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of chunks) {
    rest = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    if (splitter === undefined && rest.length < 2) continue;
    splitter ??= new LineSplitter(encodingOf(rest));
    const end = rest.length - (rest.length % splitter.feed.length);
    yield splitter.take(rest.subarray(0, end));
    rest = rest.subarray(end);
  }
  yield (splitter ?? new LineSplitter('utf-8')).end(rest);
}

class LineSplitter {
  /** One code unit. */
  readonly feed: Buffer;
  private readonly decoder: InstanceType<typeof TextDecoder>;
  private pieces: Buffer[] = [];
  private bytes = 0;

  constructor(private readonly encoding: string) {
    this.decoder = new TextDecoder(encoding, { fatal: true });
    this.feed = Buffer.from('\n', encoding === 'utf-8' ? 'utf8' : 'utf16le');
    if (encoding === 'utf-16be') this.feed.swap16();
  }

  /** @param chunk whole code units */
  *take(chunk: Buffer): Generator<ReadLine> {
    const { feed } = this;
    let from = 0;
    for (let at = chunk.indexOf(feed); at >= 0; at = chunk.indexOf(feed, at + 1)) {
      if (at % feed.length !== 0) continue;
      yield* this.add(chunk.subarray(from, at));
      yield* this.endLine();
      from = at + feed.length;
    }
    yield* this.add(chunk.subarray(from));
  }

  *end(rest: Buffer): Generator<ReadLine> {
    yield* this.add(rest);
    if (this.bytes > 0) yield* this.endLine();
  }

  /** Reports a line as soon as it is too long, and keeps no more of it. */
  private *add(piece: Buffer): Generator<ReadLine> {
    if (this.bytes > MAX_LINE_BYTES || piece.length === 0) return;
    this.bytes += piece.length;
    this.pieces.push(piece);
    if (this.bytes <= MAX_LINE_BYTES) return;
    this.pieces = [];
    yield () => {
      throw new ClientError('INVALID_PAYLOAD', `expected at most ${MAX_LINE_BYTES} bytes, found more`);
    };
  }

  private *endLine(): Generator<ReadLine> {
    const { pieces, bytes } = this;
    this.pieces = [];
    this.bytes = 0;
    if (bytes <= MAX_LINE_BYTES) yield () => this.decode(pieces.length === 1 ? pieces[0] : Buffer.concat(pieces));
  }

  private decode(bytes: Buffer | undefined): string {
    try {
      return this.decoder.decode(bytes);
    } catch (cause) {
      const hint = 'save the file as UTF-8, and unpack it if it is compressed';
      throw new ClientError('INVALID_PAYLOAD', `it is not valid ${this.encoding.toUpperCase()}`, { cause, hint });
    }
  }
}
