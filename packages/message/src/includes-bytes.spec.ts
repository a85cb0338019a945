import * as fc from 'fast-check';
import { includesBytes } from './includes-bytes';

const bytesOf = (minLength: number, maxLength: number) =>
  fc.uint8Array({ max: 1, minLength, maxLength }).map((bytes) => Buffer.from(bytes));

it('includesBytes agrees with Buffer.includes on a range', async () => {
  await fc.assert(
    fc.property(bytesOf(12, 12), fc.nat(12), fc.nat(12), bytesOf(1, 4), (bytes, start, end, wanted) => {
      expect(includesBytes(bytes, start, end, wanted)).toBe(bytes.subarray(start, end).includes(wanted));
    }),
    { numRuns: 1000 },
  );
});
