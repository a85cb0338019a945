import * as fc from 'fast-check';
import { readInt32, readInt64, writeInt64 } from './int64';

describe('readInt32', () => {
  it('matches Buffer.readInt32BE, including its errors', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 12 }), fc.integer({ min: -8, max: 12 }), (content, at) => {
        const bytes = Buffer.from(content);
        if (at >= 0 && at + 4 <= bytes.length) expect(readInt32(bytes, at)).toBe(bytes.readInt32BE(at));
        else expect(() => readInt32(bytes, at)).toThrow(RangeError);
      }),
    );
  });
});

describe('int64', () => {
  it('writes what Java reads', async () => {
    await fc.assert(
      fc.property(fc.maxSafeInteger(), (value) => {
        const bytes = Buffer.alloc(8);
        writeInt64(bytes, value, 0);
        expect(bytes.readBigInt64BE(0)).toBe(BigInt(value));
        expect(readInt64(bytes, 0)).toBe(value);
      }),
    );
  });
});
