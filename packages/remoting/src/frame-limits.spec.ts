import { KIB, MIB, frameOf } from '../test/fakes';
import { FrameReader, MAX_FRAME_BYTES, decodeFrame, encodeFrame } from './frame';

const MAX_HEADER_BYTES = 256 * KIB;
const PREFIX_BYTES = 8;
const REQUEST = { code: 1, opaque: 1, flag: 0 };

it('sends the largest frame, and no part of a larger one', () => {
  const tooLarge = Buffer.alloc(MAX_FRAME_BYTES - frameOf().length + 1);
  const written: number[] = [];
  const send = (body: Buffer) => encodeFrame({ ...REQUEST, body }, (part) => written.push(part.length));

  expect(() => send(tooLarge)).toThrow(expect.objectContaining({ code: 'FRAME_TOO_LARGE' }));
  expect(written).toEqual([]);
  expect(() => send(tooLarge.subarray(1))).not.toThrow();
});

it('sends and reads the largest header, and sends no larger one', () => {
  const otherBytes = frameOf({ remark: 'x' }).length - PREFIX_BYTES - 1;
  const remark = 'x'.repeat(MAX_HEADER_BYTES - otherBytes);

  const frame = frameOf({ remark });

  expect(decodeFrame(frame, 0, frame.length).remark).toHaveLength(remark.length);
  expect(() => frameOf({ remark: `${remark}x` })).toThrow(expect.objectContaining({ code: 'HEADER_TOO_LARGE' }));
});

it('rejects a frame that is too short for its header length', () => {
  expect(() => decodeFrame(Buffer.alloc(PREFIX_BYTES), 1, PREFIX_BYTES)).toThrow(
    expect.objectContaining({ code: 'FRAME_MALFORMED' }),
  );
});

it('waits for a length field that is split after a complete frame', () => {
  const frame = frameOf();
  const reader = new FrameReader();
  const onCommand = jest.fn();

  reader.push(Buffer.concat([frame, frame.subarray(0, 2)]), onCommand);
  reader.push(frame.subarray(2), onCommand);

  expect(onCommand).toHaveBeenCalledTimes(2);
});

it('copies a body if any of its parts would keep a much larger buffer alive', () => {
  const large = Buffer.alloc(MIB);
  const parts: Buffer[] = [];

  encodeFrame({ ...REQUEST, body: [Buffer.alloc(8 * KIB), large.subarray(0, KIB)] }, (part) => parts.push(part));

  expect(parts.some(({ buffer }) => buffer === large.buffer)).toBe(false);
});
