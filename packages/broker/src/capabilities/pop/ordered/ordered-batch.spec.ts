import { OrderedBatch } from './ordered-batch';

const INVISIBLE_MS = 500;

/** A moment at which the wall clock is `stepMs` ahead of the true time. */
const at = (ms: number, stepMs = 0) => ({ wallMs: ms + stepMs, monotonicMs: ms });

interface Pop {
  readonly attemptId: string | undefined;
  readonly popTime: number;
  readonly offsets: readonly number[];
  /** The batch that this pop replaces. */
  readonly former?: OrderedBatch;
}

const pop = ({ former, attemptId, popTime, offsets }: Pop): OrderedBatch =>
  OrderedBatch.after(former, attemptId, at(popTime), INVISIBLE_MS, offsets);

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
    expect(batch.blockedUntil(at(WHILE_INVISIBLE), NO_ATTEMPT_ID)).toBe(VISIBLE_AGAIN);
    expect(batch.blockedUntil(at(WHILE_INVISIBLE), 'other')).toBe(VISIBLE_AGAIN);
    expect(batch.blockedUntil(at(VISIBLE_AGAIN), NO_ATTEMPT_ID)).toBeUndefined();
  });

  it('blocks its queue while one message is hidden for longer, until all are acknowledged', () => {
    const batch = firstBatch();
    const lastOffset = 13;
    const hiddenUntil = VISIBLE_AGAIN + 300;
    batch.hide(lastOffset, POP_TIME, hiddenUntil, at(POP_TIME));
    expect(batch.blockedUntil(at(VISIBLE_AGAIN), NO_ATTEMPT_ID)).toBe(hiddenUntil);

    for (const offset of OFFSETS) batch.ack(offset, POP_TIME);
    expect(batch.blockedUntil(at(WHILE_INVISIBLE), NO_ATTEMPT_ID)).toBeUndefined();
  });

  it('neither blocks a retry with the same attempt id, nor counts it as a redelivery', () => {
    const batch = firstBatch();
    expect(batch.blockedUntil(at(WHILE_INVISIBLE), 'first')).toBeUndefined();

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
    batch.hide(hiddenOffset, popTime, hiddenUntil, at(popTime));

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

describe('an ordered batch under a wrong clock', () => {
  const BEHIND = -120_000;
  const MONTH_MS = 30 * 86_400_000;
  const inherited = (batch: OrderedBatch): OrderedBatch => OrderedBatch.fromJson(batch.toJson()) as OrderedBatch;
  const isBlocked = (batch: OrderedBatch, now: ReturnType<typeof at>): boolean =>
    batch.blockedUntil(now, NO_ATTEMPT_ID) !== undefined;

  it.each([
    ['its own master', firstBatch()],
    ['the next master', inherited(firstBatch())],
  ])('blocks for its whole time at %s, although the clock is briefly behind', (_, batch) => {
    expect(isBlocked(batch, at(POP_TIME + 10, BEHIND))).toBe(true);
    expect(batch.noticeFutureStart(POP_TIME + 10 + BEHIND)).toBe(true);

    expect(batch.blockedUntil(at(WHILE_INVISIBLE), NO_ATTEMPT_ID)).toBe(VISIBLE_AGAIN);
    expect(inherited(batch).blockedUntil(at(WHILE_INVISIBLE), NO_ATTEMPT_ID)).toBe(VISIBLE_AGAIN);
    expect(batch.expiresMs(WHILE_INVISIBLE)).toBe(VISIBLE_AGAIN);
  });

  it('blocks for its whole time if it was popped while the clock was behind', () => {
    const batch = OrderedBatch.after(undefined, 'first', at(POP_TIME, BEHIND), INVISIBLE_MS, OFFSETS);

    expect(batch.copy().blockedUntil(at(WHILE_INVISIBLE), NO_ATTEMPT_ID)).toBe(VISIBLE_AGAIN);
  });

  it('keeps the times of all its messages if one is renewed while the clock is behind', () => {
    const batch = firstBatch();
    const now = at(POP_TIME + 100, BEHIND);
    batch.hide(10, POP_TIME, now.wallMs + 1000, now);
    expect(batch.blockedUntil(at(WHILE_INVISIBLE), NO_ATTEMPT_ID)).toBe(POP_TIME + 1100);

    batch.ack(10, POP_TIME);
    expect(batch.blockedUntil(at(WHILE_INVISIBLE), NO_ATTEMPT_ID)).toBe(VISIBLE_AGAIN);
  });

  it('counts from when the next master notices that it was popped a month ahead', () => {
    const batch = inherited(OrderedBatch.after(undefined, 'first', at(0, MONTH_MS), INVISIBLE_MS, OFFSETS));

    expect(batch.blockedUntil(at(POP_TIME), NO_ATTEMPT_ID)).toBe(VISIBLE_AGAIN);
    expect(isBlocked(batch, at(VISIBLE_AGAIN))).toBe(false);
    expect([batch.noticeFutureStart(POP_TIME), batch.noticeFutureStart(VISIBLE_AGAIN)]).toEqual([true, false]);
    expect(inherited(batch).expiresMs(VISIBLE_AGAIN)).toBe(VISIBLE_AGAIN);
  });
});
