import { TERM, entriesBetween } from '../../test/samples';
import { RaftLog } from './log';

it('keeps no more memory than the data of an entry', () => {
  const log = new RaftLog({ index: 0, term: 0 }, []);
  const entry = { index: 1, term: 1, kind: 'data', data: Buffer.from('elect') } as const;
  log.append([entry]);
  const [kept] = log.range(0, 1);
  expect(kept).toEqual(entry);
  expect(kept?.data.buffer.byteLength).toBe(5);
});

describe('a log with the entries 6 to 8', () => {
  const compacted = () => new RaftLog({ index: 5, term: 1 }, entriesBetween(6, 8));

  it.each([5, 7, 8])('ends at %d after a truncation, and is durable only up to there', (index) => {
    const log = compacted();

    log.truncateAfter(index);

    expect([log.lastIndex, log.stableIndex]).toEqual([index, index]);
  });

  it('keeps the later entries in a compaction, and does not count unwritten ones as durable', () => {
    const log = compacted();
    log.append(entriesBetween(9, 9));

    log.compact(7);

    expect(log.range(7, 9)).toEqual(entriesBetween(8, 9));
    expect([log.termAt(6), log.termAt(7)]).toEqual([undefined, TERM]);
    expect(log.stableIndex).toBe(8);
  });

  it('returns no entry beyond the end of a range', () => {
    expect(compacted().range(5, 7)).toEqual(entriesBetween(6, 7));
  });

  it('limits a slice by bytes, but returns at least one entry', () => {
    const entryBytes = 18;

    expect(compacted().slice(6, 2 * entryBytes)).toEqual(entriesBetween(6, 7));
    expect(compacted().slice(6, 1)).toEqual(entriesBetween(6, 6));
  });

  it.each<[string, (log: RaftLog) => unknown]>([
    ['a gap', (log) => log.append(entriesBetween(10, 10))],
    ['a lower term', (log) => log.append(entriesBetween(9, 9, TERM - 1))],
    ['a truncation below its base', (log) => log.truncateAfter(4)],
    ['a compaction beyond its end', (log) => log.compact(9)],
    ['a slice of compacted entries', (log) => log.slice(5, 1)],
    ['a range of compacted entries', (log) => log.range(4, 8)],
    ['a range beyond its end', (log) => log.range(5, 9)],
  ])('rejects %s', (_, misuse) => {
    expect(() => misuse(compacted())).toThrow(expect.objectContaining({ code: 'INVARIANT' }));
  });
});
