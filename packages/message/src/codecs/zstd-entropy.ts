import { Input, ensure } from './input';

/** The entropy codes of ZSTD. @source RFC 8878, section 4 */

const MAX_HUFFMAN_BITS = 11;
const MAX_WEIGHTS = 255;

const highestBit = (value: number): number => 31 - Math.clz32(value);

/** Up to 25 bits from bit position `at`, little-endian. Bits past the end are 0. */
function bitsAt(bytes: Buffer, at: number, count: number): number {
  const index = at >> 3;
  const low = (bytes[index] ?? 0) | ((bytes[index + 1] ?? 0) << 8);
  const high = (bytes[index + 2] ?? 0) | ((bytes[index + 3] ?? 0) << 8);
  return ((low | (high << 16)) >>> (at & 7)) & ((1 << count) - 1);
}

/** A bit stream that is read from its end. Bits before its start are 0, and make `left` negative. */
export class BackwardBits {
  left: number;

  constructor(private readonly bytes: Buffer) {
    const last = bytes.at(-1) ?? 0;
    ensure(last !== 0, 'the end mark of a bit stream');
    this.left = (bytes.length - 1) * 8 + highestBit(last);
  }

  /** @param count at most 25 */
  peek(count: number): number {
    const { bytes, left } = this;
    if (left >= count) return bitsAt(bytes, left - count, count);
    return left > 0 ? bitsAt(bytes, 0, left) << (count - left) : 0;
  }

  read(count: number): number {
    if (count > 25) return this.read(count - 16) * 2 ** 16 + this.read(16);
    const value = this.peek(count);
    this.left -= count;
    return value;
  }
}

/** A finite state entropy table of `2 ** accuracy` states. */
export class FseTable {
  /** Per state: the next state's base << 16 | the bits that are added to it << 8 | the symbol. */
  private readonly states: number[];

  /** @param counts states per symbol, which add up to all; -1 is one state with a probability below that */
  constructor(
    readonly accuracy: number,
    counts: readonly number[],
  ) {
    const size = 1 << accuracy;
    const symbols = new Array<number>(size).fill(0);
    let spread = size;
    for (const [symbol, count] of counts.entries()) if (count === -1) symbols[--spread] = symbol;
    // The step is odd, so it visits every state.
    const step = (size >> 1) + (size >> 3) + 3;
    let at = 0;
    for (const [symbol, count] of counts.entries()) {
      for (let placed = 0; placed < count; placed += 1) {
        symbols[at] = symbol;
        do at = (at + step) & (size - 1);
        while (at >= spread);
      }
    }
    const ranks = counts.map(Math.abs);
    this.states = symbols.map((symbol) => {
      const rank = ranks[symbol] as number;
      ranks[symbol] = rank + 1;
      const bits = accuracy - highestBit(rank);
      return (((rank << bits) - size) << 16) | (bits << 8) | symbol;
    });
  }

  symbol(state: number): number {
    return (this.states[state] as number) & 0xff;
  }

  next(state: number, bits: BackwardBits): number {
    const entry = this.states[state] as number;
    return (entry >> 16) + bits.read((entry >> 8) & 0xff);
  }
}

/** Reads an FSE table description (section 4.1.1). */
export function readFseTable(input: Input, maxAccuracy: number, symbolCount: number): FseTable {
  const { rest } = input;
  const accuracy = bitsAt(rest, 0, 4) + 5;
  ensure(accuracy <= maxAccuracy, 'a smaller FSE table');

  const counts: number[] = [];
  let at = 4;
  for (let left = 1 << accuracy; left > 0;) {
    ensure(counts.length < symbolCount, 'fewer FSE symbols');

    // The values 0 to left + 1 are possible; the smallest take one bit less.
    const bits = highestBit(left + 1) + 1;
    const shortValues = (1 << bits) - 2 - left;
    const short = bitsAt(rest, at, bits - 1);
    const long = bitsAt(rest, at, bits);
    const count = (short < shortValues || short === long ? short : long - shortValues) - 1;

    at += short < shortValues ? bits - 1 : bits;
    counts.push(count);
    left -= Math.abs(count);
    for (let zeros = count === 0 ? 3 : 0; zeros === 3 && counts.length < symbolCount; at += 2) {
      zeros = bitsAt(rest, at, 2);
      for (let added = 0; added < zeros; added += 1) counts.push(0);
    }
  }

  input.skip((at + 7) >> 3);
  return new FseTable(accuracy, counts);
}

/** A Huffman code for literals (section 4.2). */
export class HuffmanTable {
  private readonly maxBits: number;
  /** By the next `maxBits` bits: the code's length << 8 | the symbol. */
  private readonly codes: Uint16Array;

  /** Reads the tree description. */
  constructor(input: Input) {
    const weights = readWeights(input);
    const total = weights.reduce((sum, weight) => sum + ((1 << weight) >> 1), 0);
    this.maxBits = highestBit(total) + 1;
    // The last symbol's weight is implied: it completes a power of two.
    const missing = (1 << this.maxBits) - total;
    ensure(total > 0 && this.maxBits <= MAX_HUFFMAN_BITS && (missing & (missing - 1)) === 0, 'a complete Huffman code');
    weights.push(highestBit(missing) + 1);
    this.codes = new Uint16Array(1 << this.maxBits);
    for (let weight = 1, at = 0; weight <= this.maxBits; weight += 1) {
      for (let symbol = weights.indexOf(weight); symbol >= 0; symbol = weights.indexOf(weight, symbol + 1)) {
        const end = at + (1 << (weight - 1));
        this.codes.fill(((this.maxBits + 1 - weight) << 8) | symbol, at, end);
        at = end;
      }
    }
  }

  /** Fills `literals` from one stream. */
  decode(stream: Buffer, literals: Buffer): void {
    const bits = new BackwardBits(stream);
    for (let at = 0; at < literals.length; at += 1) {
      const code = this.codes[bits.peek(this.maxBits)] as number;
      literals[at] = code & 0xff;
      bits.left -= code >> 8;
    }
    ensure(bits.left === 0, 'a Huffman stream that ends with its literals');
  }
}

function readWeights(input: Input): number[] {
  const header = input.byte();
  if (header >= 128) {
    const count = header - 127;
    return [...input.take((count + 1) >> 1)].flatMap((pair) => [pair >> 4, pair & 15]).slice(0, count);
  }
  const compressed = new Input(input.take(header));
  const table = readFseTable(compressed, 6, MAX_HUFFMAN_BITS + 1);
  const bits = new BackwardBits(compressed.rest);
  const weights: number[] = [];
  // Two states take turns until the stream is overrun.
  let state = bits.read(table.accuracy);
  let other = bits.read(table.accuracy);
  do {
    ensure(weights.length < MAX_WEIGHTS - 1, 'fewer Huffman weights');
    weights.push(table.symbol(state));
    [state, other] = [other, table.next(state, bits)];
  } while (bits.left >= 0);
  return [...weights, table.symbol(state)];
}
