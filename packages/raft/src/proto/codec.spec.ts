import * as fc from 'fast-check';
import type { AppendRequest } from '../core/message';
import type { EntryKind } from '../core/types';
import { decodeBatch, encodeBatch } from './codec';

const number = fc.oneof(fc.nat(300), fc.maxSafeNat());
const appendOf: fc.Arbitrary<AppendRequest> = fc
  .record({
    term: number,
    prevIndex: fc.oneof(fc.nat(300), fc.integer({ min: 0, max: Number.MAX_SAFE_INTEGER - 100 })),
    prevTerm: number,
    commitIndex: number,
    entries: fc.array(
      fc.record({
        term: number,
        kind: fc.constantFrom<EntryKind>('data', 'noop'),
        data: fc.uint8Array({ maxLength: 300 }).map((bytes) => Buffer.from(bytes)),
      }),
      { maxLength: 20 },
    ),
  })
  .map(({ entries, ...rest }) => ({
    kind: 'append',
    ...rest,
    entries: entries.map((entry, i) => ({ ...entry, index: rest.prevIndex + 1 + i })),
  }));

describe('encoded appends', () => {
  it('round-trip, and do not alias the input buffer', async () => {
    await fc.assert(
      fc.property(appendOf, (append) => {
        const bytes = encodeBatch([append]);
        const decoded = decodeBatch(bytes);
        bytes.fill(0);
        expect(decoded).toEqual([append]);
      }),
    );
  });
});
