import type { Steps } from '@batonmq/host/internals';
import { Input, ensure } from './input';
import { Output } from './output';

const MAGIC = 0x184d2204;
/** Bits of the frame descriptor's first byte. */
const BLOCK_CHECKSUM = 0x10;
const CONTENT_SIZE = 0x08;
const CONTENT_CHECKSUM = 0x04;
const DICTIONARY = 0x01;
const UNCOMPRESSED = 2 ** 31;
const MIN_MATCH = 4;

/**
 * Decompresses LZ4 frames, one block per step, in time proportional to the input and output.
 * Checksums are not verified: a record has its own.
 * @throws BatonError CORRUPT, TOO_LARGE
 * @source LZ4 Frame Format Description 1.6, LZ4 Block Format Description
 */
export function* decompressLz4(bytes: Buffer, maxBytes: number, output = new Output(maxBytes)): Steps<Buffer> {
  const input = new Input(bytes);
  yield* input.eachFrame(MAGIC, () => readFrame(input, output));
  return output.bytes;
}

function* readFrame(input: Input, output: Output): Steps<void> {
  const flags = input.byte();
  ensure(flags >> 6 === 1 && (flags & DICTIONARY) === 0, 'version 1 without a dictionary');
  // The maximum block size, the content size and the header checksum.
  input.skip(flags & CONTENT_SIZE ? 10 : 2);
  for (let size = input.uint(4); size !== 0; size = input.uint(4)) {
    if (size >= UNCOMPRESSED) output.append(input.take(size - UNCOMPRESSED));
    else readBlock(input.take(size), output);
    if (flags & BLOCK_CHECKSUM) input.skip(4);
    yield;
  }
  if (flags & CONTENT_CHECKSUM) input.skip(4);
}

function readBlock(block: Buffer, output: Output): void {
  const input = new Input(block);
  while (!input.isAtEnd) {
    const token = input.byte();
    const literals = readLength(input, token >> 4);
    output.append(block, input.skip(literals), literals);
    if (!input.isAtEnd) output.match(input.uint(2), readLength(input, token & 15) + MIN_MATCH);
  }
}

/** A length of 15 continues in the following bytes, up to the first that is not 255. */
function readLength(input: Input, length: number): number {
  for (let more = length === 15 ? 255 : 0; more === 255; length += more) more = input.byte();
  return length;
}
