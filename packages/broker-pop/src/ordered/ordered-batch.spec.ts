import { OrderedBatch } from './ordered-batch';

const INVISIBLE_MS = 500;

interface Pop {
  readonly attemptId: string | undefined;
  readonly popTime: number;
  readonly offsets: readonly number[];
  /** The batch that this pop replaces. */
  readonly former?: OrderedBatch;
}

const pop = ({ former, attemptId, popTime, offsets }: Pop): OrderedBatch =>
  OrderedBatch.after(former, attemptId, popTime, INVISIBLE_MS, offsets);

const POP_TIME = 1000;
const WHILE_INVISIBLE = POP_TIME + 200;
const VISIBLE_AGAIN = POP_TIME + INVISIBLE_MS;
/** Offset 12 is missing, as if a filter had skipped it. */
const OFFSETS = [10, 11, 13];
const NO_ATTEMPT_ID = undefined;

const firstBatch = (): OrderedBatch => pop({ attemptId: 'first', popTime: POP_TIME, offsets: OFFSETS });

describe('an ordered batch', () => {
  it('blocks its queue for other pops until it is visible again', () => {
    const batch = firstBatch();
    expect(batch.blockedUntil(WHILE_INVISIBLE, NO_ATTEMPT_ID)).toBe(VISIBLE_AGAIN);
    expect(batch.blockedUntil(WHILE_INVISIBLE, 'other')).toBe(VISIBLE_AGAIN);
    expect(batch.blockedUntil(VISIBLE_AGAIN, NO_ATTEMPT_ID)).toBeUndefined();
  });

  it('blocks its queue while one message is hidden for longer, until all are acknowledged', () => {
    const batch = firstBatch();
    const lastOffset = 13;
    const hiddenUntil = VISIBLE_AGAIN + 300;
    batch.hide(lastOffset, POP_TIME, hiddenUntil);
    expect(batch.blockedUntil(VISIBLE_AGAIN, NO_ATTEMPT_ID)).toBe(hiddenUntil);

    for (const offset of OFFSETS) batch.ack(offset, POP_TIME);
    expect(batch.blockedUntil(WHILE_INVISIBLE, NO_ATTEMPT_ID)).toBeUndefined();
  });

  it('neither blocks a retry with the same attempt id, nor counts it as a redelivery', () => {
    const batch = firstBatch();
    expect(batch.blockedUntil(WHILE_INVISIBLE, 'first')).toBeUndefined();

    const retry = pop({ former: batch, attemptId: 'first', popTime: WHILE_INVISIBLE, offsets: OFFSETS });
    expect(retry.counts.size).toBe(0);
  });

  it('advances to the first unacknowledged message, and then past its end', () => {
    const batch = firstBatch();
    const ackOffset = (offset: number) => batch.ack(offset, POP_TIME);
    expect(ackOffset(11)).toEqual({ kind: 'moved', next: 10 });
    expect(ackOffset(10)).toEqual({ kind: 'moved', next: 13 });
    expect(ackOffset(13)).toEqual({ kind: 'moved', next: 14 });
  });

  it('rejects the ack of an offset that it does not contain, or of an earlier delivery', () => {
    const batch = firstBatch();
    const skippedOffset = 12;
    const earlierPopTime = POP_TIME - 1;
    expect(batch.ack(skippedOffset, POP_TIME)).toEqual({ kind: 'unknown' });
    expect(batch.ack(batch.first, earlierPopTime)).toEqual({ kind: 'outdated' });
  });

  it('counts a redelivery for each message that the former batch contained too', () => {
    const second = pop({ former: firstBatch(), attemptId: 'second', popTime: 1600, offsets: [11, 13, 14] });
    const countByOffset = Object.fromEntries(second.counts);
    expect(countByOffset).toEqual({ 11: 1, 13: 1 });
    // Offset 14 is delivered for the first time.
    expect(second.leastCount).toBe(0);

    const third = pop({ former: second, attemptId: NO_ATTEMPT_ID, popTime: 2200, offsets: [11] });
    expect(third.leastCount).toBe(2);
  });

  it('uses the Java JSON format', () => {
    const popTime = 2000;
    const ackedOffset = 13;
    const hiddenOffset = 15;
    const hiddenUntil = 2900;
    const batch = pop({ former: firstBatch(), attemptId: 'second', popTime, offsets: [11, ackedOffset, hiddenOffset] });
    batch.ack(ackedOffset, popTime);
    batch.hide(hiddenOffset, popTime, hiddenUntil);

    const json = {
      popTime,
      i: INVISIBLE_MS,
      o: [11, 2, 4], // The first offset, and the distances of the others from it.
      ot: { [hiddenOffset]: hiddenUntil },
      oc: { 11: 1, 13: 1 }, // The redeliveries, by offset.
      l: popTime,
      cm: 0b010, // The second message is acknowledged.
      a: 'second',
    };
    expect(batch.toJson()).toEqual(json);
    expect(OrderedBatch.fromJson(json)?.toJson()).toEqual(json);
  });

  it('is not restored from an incomplete JSON entry', () => {
    expect(OrderedBatch.fromJson({ o: [] })).toBeUndefined();
  });
});
