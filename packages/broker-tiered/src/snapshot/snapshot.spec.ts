import { nodeHost } from '@batonmq/host';
import { FORMAT_VERSION, runToCompletion } from '@batonmq/host/internals';
import { FRAME_HEADER_BYTES, payloadOf } from '@batonmq/broker-store/internals';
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

  it('is rejected if its store had a newer format', () => {
    const header = { storeFormat: FORMAT_VERSION + 1, takenMs: 0, fileSize: 1024, logEnd: 0, heldFrom: 0 };
    const object = runToCompletion(encodeSnapshot(host, 'path', [encodePart({ header })], secret));
    expect(() => decodeSnapshot(host, 'path', object, secret)).toThrow(`it has format ${FORMAT_VERSION + 1}`);
  });

  it('does not blame the secret for an unknown encoding', () => {
    const object = runToCompletion(encode());
    object[FRAME_HEADER_BYTES] = 3;
    expect(() => decodeSnapshot(host, 'path', object, secret)).toThrow('the unknown encoding 3');
  });

  it('is rejected if whole frames are missing', () => {
    const object = runToCompletion(encode());
    const truncated = object.subarray(0, FRAME_HEADER_BYTES + payloadOf(object).length);
    expect(() => decodeSnapshot(host, 'path', truncated, secret)).toThrow('has 0 parts, expected 3');
  });
});

describe('a snapshot with a user that someone has planted in the bucket', () => {
  const host = nodeHost();
  const topic = ['topics', 'Orders', {}] as const;
  const lines = [encodePart({ rows: [topic, ['users', 'intruder', {}], ['userOrigins', 'intruder', {}]] })];
  const planted = (secret: string | undefined) => runToCompletion(encodeSnapshot(host, 'path', lines, secret));

  it.each([undefined, 'secret'])('yields all but that user to a restore with the secret %s', (secret) => {
    expect(decodeSnapshot(host, 'path', planted(undefined), secret)).toMatchObject({
      isEncrypted: false,
      rows: [topic],
    });
  });

  it('is rejected without a secret if it is encrypted with an empty one', () => {
    expect(() => decodeSnapshot(host, 'path', planted(''), undefined)).toThrow('cannot be decrypted');
  });
});
