import { Countdown } from '../../../state/countdown';
import {
  acknowledge,
  batchLimit,
  blockedMs,
  committedOf,
  cursorAt,
  nextPopTime,
  deliver,
  endBatch,
  hide,
  skipBelow,
  standingOf,
  suspend,
  type Cursor,
} from './cursor';

/** A moment at which the wall clock is `stepMs` ahead of the true time. */
const at = (ms: number, stepMs = 0) => ({ wallMs: ms + stepMs, monotonicMs: ms });

const BEHIND = -120_000;

const batch = { popTime: 10_000, attemptId: 'x', now: at(10_000), invisibleMs: 500 };
const inFlight = deliver(cursorAt(4), [4, 5, 6], batch);
const failuresOf = ({ leases }: Cursor): number[] => leases.map(({ failures }) => failures);

describe('a cursor', () => {
  it('blocks until the last invisible time ends, except for a retry of its pop', () => {
    expect([
      blockedMs(inFlight, at(10_100)),
      blockedMs(inFlight, at(10_100), 'x'),
      blockedMs(inFlight, at(10_500)),
    ]).toEqual([400, 0, 0]);
    expect(blockedMs(hide(inFlight, 4, at(10_100), 0), at(10_100))).toBe(400);
    expect(blockedMs(acknowledge(inFlight, 4), at(10_100), 'x')).toBe(400);
  });

  it('commits the first unacknowledged offset, and does not repeat later acknowledged ones', () => {
    const gap = endBatch(suspend(acknowledge(inFlight, 5), 4, at(10_000), 0), 'y');
    expect([committedOf(gap), batchLimit(gap)]).toEqual([4, 1]);
    expect(committedOf([4, 5, 6].reduce(acknowledge, inFlight))).toBe(7);
    expect(committedOf(skipBelow(inFlight, 6))).toBe(6);
  });

  it.each<[string, Cursor, string, number[], number]>([
    ['timed out', inFlight, 'y', [1, 1, 1], 1],
    ['was lost', inFlight, 'x', [0, 0, 0], 3],
    ['was suspended', suspend(inFlight, 4, at(10_000), 0), 'y', [0, 0, 0], 3],
    ['failed at its first message', suspend(inFlight, 5, at(10_000), 0), 'y', [1, 0, 0], 1],
  ])('counts the attempts of a batch that %s', (_, cursor, attemptId, failures, limit) => {
    const ended = endBatch(cursor, attemptId);
    expect([failuresOf(ended), batchLimit(ended)]).toEqual([failures, limit]);
  });

  it('accepts only the handles of its latest batch', () => {
    const again = deliver(endBatch(inFlight, 'y'), [4], { ...batch, popTime: 10_001 });
    const standings = [
      standingOf(again, 3, 1),
      standingOf(again, 4, 10_000),
      standingOf(again, 4, 10_001),
      standingOf(again, 5, 10_001),
    ];
    expect(standings).toEqual(['done', 'outdated', 'leased', 'unknown']);
  });

  it('keeps a suspension despite a renewal', () => {
    expect(blockedMs(hide(suspend(inFlight, 4, at(10_000), 50), 6, at(10_000), 60_000), at(10_000))).toBe(50);
  });

  it.each([
    ['its own master', inFlight],
    ['the next master', { ...inFlight, countdown: new Countdown(10_000) }],
  ])('blocks for its whole time at %s, although the clock is briefly behind', (_, cursor) => {
    expect(blockedMs(cursor, at(10_100, BEHIND))).toBe(400);
    expect(blockedMs(cursor, at(10_200))).toBe(300);
  });

  it('keeps the times of all its messages if one is renewed while the clock is behind', () => {
    const renewed = hide(inFlight, 4, at(10_100, BEHIND), 1000);

    expect(blockedMs(renewed, at(10_200))).toBe(900);
    expect(blockedMs(acknowledge(renewed, 4), at(10_200))).toBe(300);
  });
});

it.each([
  ['an earlier pop', 900, 1000],
  ['a pop in the same millisecond', 1000, 1001],
  ['a pop under a clock that was ahead', 60_000, 1000],
])('the pop time after %s', (_, popTime, expected) => {
  expect(nextPopTime([{ ...cursorAt(0), popTime }], 1000)).toBe(expected);
});
