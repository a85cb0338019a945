import { compactedTo, entriesBetween, entry } from '../../test/samples';
import { MemoryDisk } from './memory';

/** Has the entries 4 to 6. */
function compactedDisk(): MemoryDisk {
  const disk = new MemoryDisk();
  disk.apply({ entries: entriesBetween(1, 6), ...compactedTo(3) });
  return disk;
}

it('truncates a compacted log, and never moves its base back', () => {
  const disk = compactedDisk();

  disk.apply({ truncateAfter: 4, entries: [], base: compactedTo(1).base });

  expect(disk.read()).toMatchObject({ entries: [entry(4)], ...compactedTo(3) });
});

it.each([
  ['a gap after the log', { entries: [entry(8)] }],
  ['a gap after a new base', { entries: [entry(11)], ...compactedTo(9) }],
  ['an entry that it already has', { entries: [entry(6)], ...compactedTo(5) }],
])('rejects %s', (_, batch) => {
  expect(() => compactedDisk().apply(batch)).toThrow(expect.objectContaining({ code: 'INVARIANT' }));
});
