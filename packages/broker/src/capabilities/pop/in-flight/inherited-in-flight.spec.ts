import type { CheckPoint } from '../records/check-point';
import { InheritedInFlight } from './inherited-in-flight';

const point = (startOffset: number, ...offsets: number[]): CheckPoint => ({
  topic: 't',
  group: 'g',
  queueId: 0,
  startOffset,
  popTime: 1,
  brokerName: 'b',
  invisibleTime: 9,
  rePutTimes: 0,
  offsets,
});

/** A record with only the fields that the filter reads. */
function record(queueOffset: number): Buffer {
  const bytes = Buffer.alloc(28);
  bytes.writeBigInt64BE(BigInt(queueOffset), 20);
  return bytes;
}

describe('messages delivered by the previous master', () => {
  let committed: number | undefined;
  let out: InheritedInFlight;
  beforeEach(() => {
    committed = 5;
    out = new InheritedInFlight({ query: () => committed });
  });
  const given = (from: number, upTo = 12): number[] => {
    const filter = out.filter('t', 'g', 0, from, { matchesMessage: (bytes) => bytes.readInt32BE(24) !== 11 });
    const all = Array.from({ length: upTo - from }, (_, at) => from + at);
    return all.filter((offset) => filter?.matchesMessage?.(record(offset), 0) !== false);
  };

  it('are skipped, even if not contiguous', () => {
    out.learn([point(3, 3, 4, 5), point(7, 7, 9)]);
    expect(given(5)).toEqual([6, 8, 10]);
  });

  it('are redelivered after an offset reset', () => {
    out.learn([point(5, 5, 6, 7)]);
    expect(given(5, 9)).toEqual([8]);
    expect(given(4, 9)).toEqual([4, 5, 6, 7, 8]);
    expect(given(5, 9)).toEqual([5, 6, 7, 8]);
  });

  it('are dropped once the group is past them', () => {
    out.learn([point(5, 5, 6, 7)]);
    expect(given(8, 9)).toEqual([8]);
    expect(given(5, 9)).toEqual([5, 6, 7, 8]);
  });

  it('determine the start offset of a group that was not synced', () => {
    committed = undefined;
    out.learn([point(2, 2, 3), point(4, 4)]);
    expect(out.begin('t', 'g', 0)).toBe(2);
    expect(given(0, 6)).toEqual([0, 1, 5]);
  });
});
