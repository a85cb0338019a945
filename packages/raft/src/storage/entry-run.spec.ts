import { nodeChecksums } from '@batonmq/host/internals';
import { entriesBetween, entry } from '../../test/samples';
import type { Entry } from '../core/types';
import { RunFormat, type EntryRun } from './entry-run';

const format = new RunFormat(nodeChecksums);
const runOf = (entries: Entry[]) => format.encode(entries)[0] as EntryRun;

function decode({ first, value }: EntryRun): Entry[] {
  const entries: Entry[] = [];
  format.decode(first, value, entries);
  return entries;
}

it('keeps indexes and terms beyond 32 bits', () => {
  const entries = entriesBetween(2 ** 32 - 1, 2 ** 32 + 1, 2 ** 40 + 1);

  expect(decode(runOf(entries))).toEqual(entries);
});

it('splits entries into runs of at most 256 KiB, and stores a larger entry alone', () => {
  const entries = [100, 100, 100, 300, 1].map((kiB, i) => ({ ...entry(1 + i), data: Buffer.alloc(kiB << 10) }));

  const indexes = format.encode(entries).map((run) => decode(run).map(({ index }) => index));

  expect(indexes).toEqual([[1, 2], [3], [4], [5]]);
});

it.each([5, 6, 7])('truncates a run after entry %d', (last) => {
  const value = format.truncate(runOf(entriesBetween(5, 7)), last);

  expect(decode({ first: 5, value })).toEqual(entriesBetween(5, last));
});

it.each<[string, (run: EntryRun) => EntryRun]>([
  ['is under the key of another', ({ first, value }) => ({ first: first + 1, value })],
  ['is empty', ({ first }) => ({ first, value: Buffer.alloc(0) })],
  ['ends within a header', ({ first, value }) => ({ first, value: Buffer.concat([value, Buffer.alloc(2)]) })],
  ['has an unknown kind of entry', () => runOf([{ ...entry(5), kind: 'future' as never }])],
])('rejects a run that %s', (_, damage) => {
  const damaged = damage(runOf([entry(5)]));

  expect(() => decode(damaged)).toThrow(expect.objectContaining({ code: 'CORRUPT' }));
});
