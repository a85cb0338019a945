import { BatonError } from '@batonmq/host';
import { ensure } from './input';

/** Below this length, a loop is faster than a native copy. */
const SHORT_BYTES = 48;

/** Decompressed bytes. Every write is checked before it is made, and no size that the input announces is allocated. */
export class Output {
  private buffer = Buffer.alloc(0);
  length = 0;

  /** @param maxBytes a write beyond it throws BatonError TOO_LARGE */
  constructor(protected readonly maxBytes: number) {}

  get bytes(): Buffer {
    return this.buffer.subarray(0, this.length);
  }

  /** Appends `count` bytes of `source`, from `start`. */
  append(source: Buffer, start = 0, count = source.length - start): void {
    ensure(start + count <= source.length, 'more literals');
    const at = this.extend(count);
    const { buffer } = this;
    if (count > SHORT_BYTES) source.copy(buffer, at, start, start + count);
    else for (let index = 0; index < count; index += 1) buffer[at + index] = source[start + index] as number;
  }

  fill(byte: number, count: number): void {
    const at = this.extend(count);
    this.buffer.fill(byte, at, at + count);
  }

  /** Appends `count` bytes from `distance` before the end. They repeat if `count` is the larger. */
  match(distance: number, count: number): void {
    ensure(distance > 0 && distance <= this.length, 'a match within the output');
    let at = this.extend(count);
    const { buffer, length: end } = this;
    const start = at - distance;
    if (count <= SHORT_BYTES) for (; at < end; at += 1) buffer[at] = buffer[at - distance] as number;
    // Each pass doubles the bytes that the next one can copy.
    else while (at < end) at += buffer.copy(buffer, at, start, Math.min(at, start + end - at));
  }

  /** @returns the position of the added bytes */
  private extend(count: number): number {
    const at = this.length;
    const end = at + count;
    if (end > this.maxBytes) throw new BatonError('TOO_LARGE', `the body expands to more than ${this.maxBytes} B`);
    if (end > this.buffer.length) {
      const larger = Buffer.alloc(Math.min(this.maxBytes, Math.max(2 * end, 1024)));
      this.buffer.copy(larger, 0, 0, at);
      this.buffer = larger;
    }
    this.length = end;
    return at;
  }
}

/** Keeps the start of a body: the write that crosses `maxBytes` is shortened, and only the next one throws. */
export class TruncatedOutput extends Output {
  override append(source: Buffer, start = 0, count = source.length - start): void {
    super.append(source, start, this.shortened(count));
  }

  override fill(byte: number, count: number): void {
    super.fill(byte, this.shortened(count));
  }

  override match(distance: number, count: number): void {
    super.match(distance, this.shortened(count));
  }

  private shortened(count: number): number {
    return this.length < this.maxBytes ? Math.min(count, this.maxBytes - this.length) : count;
  }
}
