import { BatonError } from '@batonmq/host';
import type { Steps } from '@batonmq/host/internals';

/** @throws BatonError CORRUPT unless `isValid` */
export function ensure(isValid: boolean, expected: string): asserts isValid {
  if (!isValid) throw new BatonError('CORRUPT', `corrupt compressed data: expected ${expected}`);
}

const SKIPPABLE_MAGIC = 0x184d2a5;

/** Reads compressed data from its start. Reading past the end throws BatonError CORRUPT. */
export class Input {
  private at = 0;

  constructor(private readonly bytes: Buffer) {}

  get isAtEnd(): boolean {
    return this.at === this.bytes.length;
  }

  /** The unread bytes, which stay unread. */
  get rest(): Buffer {
    return this.bytes.subarray(this.at);
  }

  byte(): number {
    return this.bytes[this.skip(1)] as number;
  }

  /** A little-endian integer of 1 to 6 bytes. */
  uint(count: number): number {
    return this.bytes.readUIntLE(this.skip(count), count);
  }

  /** The next bytes, without copying. */
  take(count: number): Buffer {
    return this.bytes.subarray(this.skip(count), this.at);
  }

  /** @returns the position of the first skipped byte */
  skip(count: number): number {
    ensure(count >= 0 && count <= this.bytes.length - this.at, 'more input');
    this.at += count;
    return this.at - count;
  }

  /** Runs `readFrame` after each frame's magic number. LZ4 and ZSTD have the same skippable frames. */
  *eachFrame(magic: number, readFrame: () => Steps<void>): Steps<void> {
    do {
      const found = this.uint(4);
      ensure(found === magic || found >>> 4 === SKIPPABLE_MAGIC, 'a frame');
      if (found === magic) yield* readFrame();
      else this.skip(this.uint(4));
      yield;
    } while (!this.isAtEnd);
  }
}
