import { nodeHost } from '@batonmq/host';
import { runToCompletion } from '@batonmq/host/internals';
import { FRAME_HEADER_BYTES, payloadOf } from '../format/frame';
import { decodeSnapshot, encodePart, encodeSnapshot } from './snapshot';

describe.each([undefined, 'secret'])('a snapshot with the secret %s', (secret) => {
  const host = nodeHost();
  const rows = ['a', 'b', 'c'].map((key) => ['table', key, key.repeat(1 << 20)] as const);
  const lines = rows.map((row) => encodePart({ rows: [row] }));
  const encode = () => encodeSnapshot(host, 'path', lines, secret);

  it('is encoded in steps', () => {
    expect(encode().next()).toEqual({ done: false });
    expect(decodeSnapshot(host, 'path', runToCompletion(encode()), secret).rows).toEqual(rows);
  });

  it('is rejected if whole frames are missing', () => {
    const object = runToCompletion(encode());
    const truncated = object.subarray(0, FRAME_HEADER_BYTES + payloadOf(object).length);
    expect(() => decodeSnapshot(host, 'path', truncated, secret)).toThrow('has 0 parts, expected 3');
  });
});
