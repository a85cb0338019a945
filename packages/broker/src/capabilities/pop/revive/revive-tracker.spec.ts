import type { CheckPoint } from '../records/check-point';
import { ReviveTracker } from './revive-tracker';

const point = (startOffset: number, popTime: number, count = 3): CheckPoint => ({
  topic: 't',
  group: 'g',
  queueId: 0,
  brokerName: 'b',
  invisibleTime: 10_000,
  rePutTimes: 0,
  startOffset,
  popTime,
  offsets: Array.from({ length: count }, (_, at) => startOffset + at),
});

describe('a revive queue', () => {
  let tracker: ReviveTracker;
  beforeEach(() => {
    tracker = new ReviveTracker(6);
  });
  const nothing = { ...point(99, 1), offsets: [] };
  const left = (): number[] | undefined => {
    const due = tracker.due();
    return due === undefined ? undefined : [...due.left];
  };

  it('revives unacked messages after the ack grace period', () => {
    tracker.readPoint(7, 10_000, point(0, 1000));
    tracker.readAck(8, 11_000, { ...point(0, 1000), offsets: [0, 2, 9] });
    tracker.readPoint(9, 13_000, point(3, 4000));
    expect([left(), tracker.progress]).toEqual([undefined, 6]);
    tracker.readPoint(10, 13_001, point(6, 4001));
    expect(left()).toEqual([1]);
    tracker.close(tracker.due() as never);
    expect([left(), tracker.progress, tracker.next]).toEqual([undefined, 8, 11]);
  });

  it('needs no later record once the timer has delivered all timely acks', () => {
    tracker.readPoint(7, 10_000, point(0, 1000));
    expect([tracker.due(10_999), tracker.due(11_000)?.left.size]).toEqual([undefined, 3]);
  });

  it('takes the time from any later record', () => {
    tracker.readPoint(7, 10_000, point(0, 1000));
    tracker.readAck(8, 13_000, nothing);
    expect(left()).toBeUndefined();
    tracker.readAck(7, 13_001, nothing);
    expect(left()).toEqual([0, 1, 2]);
    tracker.close(tracker.due() as never);
    expect(tracker.progress).toBe(7);
  });

  it('applies an ack only to its own checkpoint', () => {
    tracker.readPoint(7, 10_000, point(0, 1000));
    for (const other of [{ topic: 'u' }, { group: 'h' }, { queueId: 1 }, { popTime: 1 }, { startOffset: 1 }]) {
      tracker.readAck(8, 11_000, { ...point(0, 1000), ...other, offsets: [0] });
    }
    tracker.readAck(90, 20_000, nothing);
    expect(left()).toEqual([0, 1, 2]);
  });

  it('waits for acks again if a new master redelivers the records', () => {
    tracker.readPoint(7, 10_000, point(0, 1000));
    tracker.readAck(8, 11_000, { ...point(0, 1000), offsets: [0, 1, 2] });
    tracker.readPoint(9, 14_000, point(3, 5000));
    tracker.close(tracker.due() as never);
    // The records are delivered a second time.
    tracker.readPoint(10, 10_000, point(0, 1000));
    expect(left()).toBeUndefined();
    tracker.readAck(11, 11_000, { ...point(0, 1000), offsets: [0, 1, 2] });
    tracker.readPoint(12, 14_000, point(3, 5000));
    tracker.readAck(90, 20_000, nothing);
    expect(tracker.openCount).toBe(2);
    expect(left()).toEqual([3, 4, 5]);
  });

  it('keeps acks if a checkpoint is duplicated', () => {
    tracker.readPoint(7, 10_000, point(0, 1000));
    tracker.readAck(8, 11_000, { ...point(0, 1000), offsets: [0] });
    tracker.readPoint(9, 10_000, point(0, 1000));
    tracker.readAck(90, 20_000, nothing);
    expect([left(), tracker.progress]).toEqual([[1, 2], 6]);
  });

  it('merges checkpoints of two masters with the same key', () => {
    tracker.readPoint(7, 10_000, point(0, 1000, 2));
    tracker.readAck(8, 11_000, { ...point(0, 1000), offsets: [0] });
    tracker.readPoint(9, 10_000, point(0, 1000, 3));
    tracker.readAck(10, 20_000, nothing);
    expect(left()).toEqual([1, 2]);
  });

  it('expires the oldest checkpoints above the limit', () => {
    tracker = new ReviveTracker(-1, 2000);
    for (const at of [0, 1, 2]) tracker.readPoint(at, 10_000, point(at * 3, 1000));
    expect(left()).toEqual([0, 1, 2]);
  });

  it.each([
    ['short names', 'g', 1, 14],
    ['long names', 'g'.repeat(255), 1, 5],
    ['many messages', 'g', 31, 6],
  ])('limits open checkpoints by size: %s', (_, group, count, expected) => {
    tracker = new ReviveTracker(-1, 10_000);
    for (let at = 0; at < 100; at++) {
      for (const more of [0, 1]) tracker.readPoint(2 * at + more, 0, { ...point(at, 1000, count + more), group });
      for (let due = tracker.due(); due !== undefined; due = tracker.due()) tracker.close(due);
    }
    expect(tracker.openCount).toBe(expected);
  });

  it('lets a group wait for its acks while others exceed the limit', () => {
    tracker = new ReviveTracker(-1, 20_000);
    const early = new Set<string>();
    for (let at = 0; at < 300; at++) {
      tracker.readPoint(at, 0, { ...point(at, 1000), group: at % 100 === 0 ? 'modest' : `flood${at % 2}` });
      for (let due = tracker.due(); due !== undefined; due = tracker.due()) {
        early.add(due.point.group);
        tracker.close(due);
      }
    }
    expect([[...early].sort(), tracker.progress]).toEqual([['flood0', 'flood1'], -1]);
  });

  it('skips unrecognized records', () => {
    tracker.skipTo(20);
    expect([tracker.next, tracker.progress]).toEqual([21, 20]);
    expect(left()).toBeUndefined();
  });
});
