import type { Steps } from '@batonmq/host/internals';
import { Input, ensure } from './input';
import { Output } from './output';
import { BackwardBits, FseTable, HuffmanTable, readFseTable } from './zstd-entropy';

const MAGIC = 0xfd2fb528;
/** Bits of the frame header descriptor. */
const SINGLE_SEGMENT = 0x20;
const RESERVED = 0x08;
const CHECKSUM = 0x04;
const DICTIONARY = 0x03;
/** Types of blocks and of literals. */
const RAW = 0;
const RLE = 1;
const COMPRESSED = 2;
const PREDEFINED = 0;
const MAX_BLOCK_BYTES = 128 * 1024;

/**
 * A compressed block of a few bytes can describe tables of thousands of entries, so beyond the first blocks, the output
 * must grow with their number. Compressors write blocks of up to 128 KiB.
 */
const FREE_BLOCKS = 256;
const MIN_BYTES_PER_BLOCK = 1024;
/** A sequence is the slowest step and can be encoded in no bits at all, which a compressor does only for a few. */
const FREE_SEQUENCES = 65_536;
const MAX_SEQUENCES_PER_BYTE = 64;

const numbers = (text: string): number[] => text.split(' ').map(Number);
const times = (count: number, value: number): number[] => new Array<number>(count).fill(value);

/** One field of a sequence. A symbol stands for its base, plus as many further bits as `extraBits` says. */
class Field {
  readonly predefined: FseTable;
  private readonly bases: number[] = [];

  constructor(
    private readonly maxAccuracy: number,
    predefinedCounts: readonly number[],
    private readonly extraBits: readonly number[],
    least: number,
  ) {
    const states = predefinedCounts.reduce((sum, count) => sum + Math.abs(count), 0);
    this.predefined = new FseTable(Math.log2(states), predefinedCounts);
    for (const bits of extraBits) {
      this.bases.push(least);
      least += 2 ** bits;
    }
  }

  readTable(input: Input, mode: number, previous: FseTable | undefined): FseTable {
    if (mode === PREDEFINED) return this.predefined;
    if (mode === COMPRESSED) return readFseTable(input, this.maxAccuracy, this.bases.length);
    if (mode === RLE) {
      const symbol = input.byte();
      ensure(symbol < this.bases.length, 'a valid symbol');
      return new FseTable(0, [...times(symbol, 0), 1]);
    }
    ensure(previous !== undefined, 'an FSE table to repeat');
    return previous;
  }

  readValue(symbol: number, bits: BackwardBits): number {
    return (this.bases[symbol] as number) + bits.read(this.extraBits[symbol] as number);
  }
}

/** @source RFC 8878, 3.1.1.3.2.1.1 and 3.1.1.3.2.2 */
const LITERALS_LENGTH = new Field(
  9,
  numbers('4 3 2 2 2 2 2 2 2 2 2 2 2 1 1 1 2 2 2 2 2 2 2 2 2 3 2 1 1 1 1 1 -1 -1 -1 -1'),
  [...times(16, 0), ...numbers('1 1 1 1 2 2 3 3 4 6 7 8 9 10 11 12 13 14 15 16')],
  0,
);
const MATCH_LENGTH = new Field(
  9,
  [1, 4, 3, ...times(6, 2), ...times(37, 1), ...times(7, -1)],
  [...times(32, 0), ...numbers('1 1 1 1 2 2 3 3 4 4 5 7 8 9 10 11 12 13 14 15 16')],
  3,
);
const OFFSET = new Field(8, [...times(6, 1), 2, 2, 2, ...times(15, 1), ...times(5, -1)], [...times(32, 0).keys()], 1);

/**
 * Decompresses ZSTD frames, one block per step, in time proportional to the input and output.
 * Checksums are not verified: a record has its own.
 * @throws BatonError CORRUPT, TOO_LARGE
 * @source RFC 8878. The JavaScript and WebAssembly libraries either do the work that the input announces, or report no
 * errors.
 */
export function* decompressZstd(bytes: Buffer, maxBytes: number, output = new Output(maxBytes)): Steps<Buffer> {
  const input = new Input(bytes);
  let compressedBlocks = 0;
  let sequences = 0;
  yield* input.eachFrame(MAGIC, function* () {
    const flags = input.byte();
    ensure((flags & (RESERVED | DICTIONARY)) === 0, 'a frame without a dictionary');
    // The window and content sizes are not needed: the output is the window.
    const sizeBytes = flags >> 6 === 0 ? 0 : 1 << (flags >> 6);
    input.skip(flags & SINGLE_SEGMENT ? sizeBytes || 1 : sizeBytes + 1);

    const decoder = new BlockDecoder(output);
    for (let isLast = false; !isLast;) {
      const header = input.uint(3);
      const type = (header >> 1) & 3;
      const size = header >> 3;
      isLast = (header & 1) === 1;
      ensure(type <= COMPRESSED && size <= MAX_BLOCK_BYTES, 'a block');

      if (type === RAW) {
        output.append(input.take(size));
      } else if (type === RLE) {
        output.fill(input.byte(), size);
      } else {
        ensure(++compressedBlocks <= FREE_BLOCKS + output.length / MIN_BYTES_PER_BLOCK, 'larger blocks');
        sequences += decoder.decode(new Input(input.take(size)));
        ensure(sequences <= FREE_SEQUENCES + bytes.length * MAX_SEQUENCES_PER_BYTE, 'fewer sequences');
      }
      yield;
    }

    if (flags & CHECKSUM) input.skip(4);
  });
  return output.bytes;
}

/** Decodes the compressed blocks of one frame, which can reuse the tables and offsets of earlier ones. */
class BlockDecoder {
  private huffman: HuffmanTable | undefined;
  private tables: readonly FseTable[] = [];
  private readonly recentOffsets: [number, number, number] = [1, 4, 8];

  constructor(private readonly output: Output) {}

  /** @returns the number of sequences in the block */
  decode(input: Input): number {
    const literals = this.readLiterals(input);
    const first = input.byte();
    const count = first < 128 ? first : first < 255 ? ((first - 128) << 8) + input.byte() : input.uint(2) + 0x7f00;
    const usedLiterals = count === 0 ? 0 : this.runSequences(input, count, literals);
    this.output.append(literals, usedLiterals);
    return count;
  }

  /** Section 3.1.1.3.1. */
  private readLiterals(input: Input): Buffer {
    const first = input.byte();
    const type = first & 3;
    const format = (first >> 2) & 3;

    if (type === RAW || type === RLE) {
      const count = format & 1 ? (first >> 4) + input.uint(format === 1 ? 1 : 2) * 16 : first >> 3;
      ensure(count <= MAX_BLOCK_BYTES, 'fewer literals');
      return type === RAW ? input.take(count) : Buffer.alloc(count, input.byte());
    }

    // Two sizes of 10, 14 or 18 bits each.
    const moreBytes = Math.max(2, format + 1);
    const sizes = (first >> 4) + input.uint(moreBytes) * 16;
    const range = 2 ** (4 * moreBytes + 2);
    ensure(sizes % range <= MAX_BLOCK_BYTES, 'fewer literals');
    const literals = Buffer.alloc(sizes % range);

    const section = new Input(input.take(Math.floor(sizes / range)));
    if (type === COMPRESSED) this.huffman = new HuffmanTable(section);
    ensure(this.huffman !== undefined, 'a Huffman table to repeat');

    const lengths = format === 0 ? [] : [section.uint(2), section.uint(2), section.uint(2)];
    const streams = [...lengths.map((length) => section.take(length)), section.rest];
    const share = Math.ceil(literals.length / streams.length);
    for (const [index, stream] of streams.entries()) {
      this.huffman.decode(stream, literals.subarray(index * share, (index + 1) * share));
    }
    return literals;
  }

  /** Sections 3.1.1.3.2 and 3.1.1.4. @returns how many literals were used */
  private runSequences(input: Input, count: number, literals: Buffer): number {
    const modes = input.byte();
    const lengths = LITERALS_LENGTH.readTable(input, modes >> 6, this.tables[0]);
    const offsets = OFFSET.readTable(input, (modes >> 4) & 3, this.tables[1]);
    const matches = MATCH_LENGTH.readTable(input, (modes >> 2) & 3, this.tables[2]);
    this.tables = [lengths, offsets, matches];

    const bits = new BackwardBits(input.rest);
    let lengthState = bits.read(lengths.accuracy);
    let offsetState = bits.read(offsets.accuracy);
    let matchState = bits.read(matches.accuracy);

    let used = 0;
    for (let left = count; left > 0; left -= 1) {
      const offset = OFFSET.readValue(offsets.symbol(offsetState), bits);
      const matchLength = MATCH_LENGTH.readValue(matches.symbol(matchState), bits);
      const literalsLength = LITERALS_LENGTH.readValue(lengths.symbol(lengthState), bits);

      this.output.append(literals, used, literalsLength);
      this.output.match(this.distanceOf(offset, literalsLength), matchLength);
      used += literalsLength;
      if (left === 1) break;

      lengthState = lengths.next(lengthState, bits);
      matchState = matches.next(matchState, bits);
      offsetState = offsets.next(offsetState, bits);
    }

    ensure(bits.left === 0, 'a bit stream that ends with its sequences');
    return used;
  }

  /** The values 1 to 3 name a recent offset (section 3.1.1.5). */
  private distanceOf(value: number, literalsLength: number): number {
    const recent = this.recentOffsets;
    const index = literalsLength === 0 ? value : value - 1;
    if (index === 0) return recent[0];
    const distance = value > 3 ? value - 3 : index === 3 ? recent[0] - 1 : (recent[index] as number);
    if (index > 1) recent[2] = recent[1];
    recent[1] = recent[0];
    recent[0] = distance;
    return distance;
  }
}
