import { Reachability } from './reachability';

/** Observes a shortage once a second, for a minute. @returns the second from which the master is unreachable */
function unreachableAt(ackAt: (second: number) => number | undefined, runsFrom = 0, watch = new Reachability(10_000)) {
  for (let second = 0; second < 60; second++) {
    const ack = ackAt(second);
    const acks = new Map(ack === undefined ? [] : [[2, ack]]);
    watch.observeShortage(
      { hasRunningCandidate: second >= runsFrom, canHandOver: true, acks, written: 100 },
      second * 1000,
    );
    if (watch.isUnreachable(second * 1000)) return second;
  }
  return undefined;
}

it('counts from the moment when an eligible replica runs', () => {
  expect(unreachableAt(() => undefined, 30)).toBe(40);
});

it('waits for a slave that catches up, or that has the log and copies other state', () => {
  expect(unreachableAt((second) => second)).toBeUndefined();
  expect(unreachableAt(() => 100)).toBeUndefined();
});

it('does not take it for progress that a slave keeps connecting', () => {
  expect(unreachableAt((second) => [50, undefined, -1][second % 3])).toBe(10);
});

it('outlasts the time in which the controllers report a slave without power as running', () => {
  expect(unreachableAt(() => undefined, 0, new Reachability(30_000))).toBe(30);
});

it('leaves a former master unfit for five minutes, and less preferred until it has had enough members', () => {
  const watch = new Reachability(10_000);
  unreachableAt(() => undefined, 0, watch);
  watch.observeOtherRole(11_000);
  expect([watch.isUnreachable(310_000), watch.isUnreachable(312_000), watch.wasUnreachable]).toEqual([
    true,
    false,
    true,
  ]);
  watch.observeEnough();
  expect(watch.wasUnreachable).toBe(false);
});

describe('a member that falls silent, and leaves the set after 15 s', () => {
  function verdictAt(isReportedAt: (second: number) => boolean, watch = new Reachability(10_000), stallMs = 0) {
    for (let second = 0; second < 60; second++) {
      if (second === 12) watch.observeStall(stallMs);
      const known = { hasRunningCandidate: isReportedAt(second), canHandOver: second >= 15 };
      watch.observeShortage({ ...known, acks: new Map([[2, 50]]), written: 100 }, second * 1000);
      if (watch.isUnreachable(second * 1000)) return second;
    }
    return undefined;
  }

  it('makes the master unreachable as soon as it has left', () => {
    expect(verdictAt(() => true)).toBe(15);
  });

  it('does not count the time without a controller', () => {
    expect(verdictAt((second) => second < 2 || second >= 31)).toBe(41);
  });

  it('does not count a stall of the master', () => {
    expect(verdictAt(() => true, undefined, 8000)).toBe(18);
  });

  it('is not blamed on the master if it is frozen, however long the controllers take to notice that', () => {
    expect(verdictAt((second) => second < 30, new Reachability(30_000))).toBeUndefined();
  });
});
