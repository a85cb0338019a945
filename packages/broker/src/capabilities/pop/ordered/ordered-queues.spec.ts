import { OrderedQueues, type BatchLog, type LockedQueue } from './ordered-queues';

describe('queues of an ordered group', () => {
  let offset: number | undefined;
  let queues: OrderedQueues;
  let nowMs = 0;
  let logged: LockedQueue[] | undefined;
  let rejection: string | undefined;
  const log: BatchLog = {
    append: (queue, batch) => {
      if (rejection !== undefined) return rejection;
      logged = batch ? [{ ...queue, batch: batch.copy() }] : [];
      return logged.length;
    },
    inherited: () => logged,
  };
  beforeEach(() => {
    offset = 10;
    logged = [];
    rejection = undefined;
    queues = new OrderedQueues(
      { monotonicMs: () => nowMs },
      {
        query: () => offset,
        commit: (_topic, _group, _queueId, to) => {
          offset = to;
        },
      },
      log,
    );
  });
  const give = (popTime: number, ...offsets: number[]) => {
    nowMs = popTime;
    return queues.give('t', 'g', 0, undefined, popTime, 500, offsets);
  };
  const ack = (at: number, popTime: number): [number[], number | undefined] => [
    queues.ack('t', 'g', 0, [at], popTime),
    offset,
  ];
  const blocked = (now: number): number | undefined => {
    nowMs = now;
    return queues.blockedUntil('t', 'g', 0, now);
  };

  it('advance with acks', () => {
    give(1000, 10, 11, 13);
    expect(blocked(1200)).toBe(1500);
    expect(ack(11, 1000)).toEqual([[], 10]);
    expect(ack(10, 1000)).toEqual([[], 13]);
    expect(ack(10, 1000)).toEqual([[], 13]);
    expect(ack(20, 1000)).toEqual([[20], 13]);
    expect(ack(13, 999)).toEqual([[], 13]);
    queues.hide('t', 'g', 0, 13, 1000, 3000, nowMs);
    expect(blocked(1600)).toBe(3000);
    expect(ack(13, 1000)).toEqual([[], 14]);
    expect(blocked(1200)).toBeUndefined();
  });

  it('log a batch of acks as one change', () => {
    give(1000, 10, 11, 12);
    const append = jest.spyOn(log, 'append');
    expect(queues.ack('t', 'g', 0, [9, 10, 11, 13], 1000)).toEqual([13]);
    expect([append.mock.calls.length, offset]).toEqual([1, 12]);
  });

  it('unblock after an offset reset', () => {
    for (const elsewhere of [3, 15, undefined]) {
      give(1000, 10, 11);
      offset = elsewhere;
      expect(blocked(1200)).toBeUndefined();
    }
  });

  it('ignore an ack for an unknown batch, which may predate a reset', () => {
    expect(ack(10, 1000)).toEqual([[], 10]);
  });

  it.each([
    [undefined, 11],
    [3, 11],
    [12, 12],
  ])('stay locked on a new master whose offset is %s', (copied, restored) => {
    give(1000, 10, 11, 12);
    ack(10, 1000);
    queues.clear();
    offset = copied;
    expect([blocked(1200), offset]).toEqual([1500, restored]);
  });

  it('are blocked until the locks of earlier masters are known', () => {
    logged = undefined;
    expect(blocked(1200)).toBeGreaterThan(1200);
    expect(() => ack(10, 1000)).toThrow(/being restored/);
  });

  it('do not change if the log rejects the change', () => {
    give(1000, 10);
    rejection = 'disk full';
    expect(() => ack(10, 1000)).toThrow('disk full');
    expect([blocked(1200), offset]).toEqual([1500, 10]);
  });

  it('count no attempt for a batch that was withdrawn', () => {
    give(1000, 10);
    queues.withdraw('t', 'g', 0, 1000);
    expect([blocked(1001), give(1001, 10).leastCount]).toEqual([undefined, 0]);
  });
});
