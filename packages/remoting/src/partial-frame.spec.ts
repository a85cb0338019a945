import { KIB, frameOf } from '../test/fakes';
import { FrameReader } from './frame';
import { PartialFrame } from './partial-frame';

const FRAME = frameOf();
const LENGTH_BYTES = 4;
const PREFIX_BYTES = 8;

it('merges tiny reads into buffers of their own, and keeps large reads as they are', () => {
  const partial = new PartialFrame(0);
  const large = Buffer.alloc(2 * KIB);

  for (let count = 0; count < KIB; count += 1) partial.append(Buffer.of(1));
  partial.append(large);

  const chunks = partial.tail(0);
  expect(chunks.map(({ buffer }) => buffer.byteLength)).toEqual([KIB, 2 * KIB]);
  expect(chunks[1]).toBe(large);
});

it('is charged for the earlier frames of its first read, which it keeps alive', () => {
  const onRetained = jest.fn();
  const read = Buffer.concat([FRAME, FRAME.subarray(0, PREFIX_BYTES)]);

  new FrameReader(undefined, onRetained).push(read, () => {});

  expect(onRetained.mock.calls).toEqual([[read.length]]);
});

it.each([
  // Bytes read, next bytes, how many of them belong to the frame, and the header size that is known.
  [0, 3, 3, 0],
  [0, PREFIX_BYTES, PREFIX_BYTES, FRAME.length - PREFIX_BYTES],
  [0, 2 * FRAME.length, FRAME.length, FRAME.length - PREFIX_BYTES],
  [1, 6, LENGTH_BYTES - 1, 0],
  [6, 2, 2, FRAME.length - PREFIX_BYTES],
  [10, FRAME.length, FRAME.length - 10, FRAME.length - PREFIX_BYTES],
])('after %i B, is measured from the next %i B without consuming them', (read, count, toEnd, headerBytes) => {
  const stream = Buffer.concat([FRAME, FRAME]);
  const reader = new FrameReader();
  reader.push(stream.subarray(0, read), () => {});

  const next = stream.subarray(read, read + count);

  expect(reader.bytesToFrameEnd(next)).toBe(toEnd);
  expect(reader.headerBytes(next)).toBe(headerBytes);
});
