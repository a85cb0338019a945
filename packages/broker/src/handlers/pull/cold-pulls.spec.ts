import type { Peer, RemotingCommand } from '@batonmq/remoting';
import { ColdPulls } from './cold-pulls';

const DEADLINE_MS = 1000;
const reader = () => ({ closed: false, busy: false });

/** Pulls that take 1 ms each, on an event loop that the test advances. One cold pull has just been served. */
class Loop {
  private nowMs = 0;
  private tasks: (() => void)[] = [];
  private timers: (() => void)[] = [];
  private served: number[] = [];
  private added = 0;
  readonly pulls: ColdPulls = new ColdPulls(
    {
      clock: { monotonicMs: () => this.nowMs },
      timers: {
        endOfTick: (task) => void this.tasks.push(task),
        after: (_delayMs, task) => {
          this.timers.push(task);
          return () => {};
        },
      },
    },
    ({ offset }) => {
      this.nowMs += 1;
      this.served.push(offset);
      this.pulls.onRead();
    },
  );

  constructor() {
    this.pulls.onRead();
  }

  /** Adds pulls with consecutive offsets. @returns how many were accepted */
  add(count: number, peer = reader()): number {
    const pull = { request: {} as RemotingCommand, peer: peer as Peer, deadlineMs: DEADLINE_MS };
    return Array.from({ length: count }, () => this.pulls.add({ ...pull, offset: this.added++ })).filter(Boolean)
      .length;
  }

  /** @returns the offsets of the pulls that were served at the end of a tick with this much other work */
  tick(otherWorkMs: number): number[] {
    for (const timer of this.timers.splice(0)) timer();
    this.nowMs += otherWorkMs;
    this.served = [];
    for (const task of this.tasks.splice(0)) task();
    return this.served;
  }
}

describe('ColdPulls', () => {
  let loop: Loop;
  beforeEach(() => {
    loop = new Loop();
  });

  it('serves one pull per tick, in order, while there is little other work', () => {
    loop.add(3);
    expect([0, 0.2, 0, 0].map((ms) => loop.tick(ms))).toEqual([[0], [1], [2], []]);
    expect(loop.pulls.isBusy).toBe(false);
  });

  it('gives the pulls as much time as other work takes, so that producers cannot starve a backlog', () => {
    loop.add(100);
    expect([10, 30, 5].map((ms) => loop.tick(ms).length)).toEqual([10, 30, 5]);
  });

  it('drops the pulls of closed connections', () => {
    loop.add(2, { closed: true, busy: true });
    loop.add(2);
    expect(loop.tick(10)).toEqual([2, 3]);
  });

  it('keeps the place of a connection with unsent output, which delays no other and does not keep the event loop spinning', () => {
    const slow = { closed: false, busy: true };
    loop.add(2, slow);
    loop.add(1);
    expect([loop.tick(10), loop.tick(10)]).toEqual([[2], []]);
    expect(loop.pulls.isBusy).toBe(false);
    slow.busy = false;
    expect(loop.tick(10)).toEqual([0, 1]);
  });

  it('passes on a pull of a connection that never reads at its deadline', () => {
    loop.add(1, { closed: false, busy: true });
    expect([loop.tick(DEADLINE_MS - 1), loop.tick(1)]).toEqual([[], [0]]);
  });

  it('holds a few thousand pulls, and has room again once they are served', () => {
    const accepted = loop.add(10_000);
    expect(accepted).toBeGreaterThan(2000);
    expect(accepted).toBeLessThan(4000);
    expect(loop.tick(10_000)).toHaveLength(accepted);
    expect(loop.add(10_000)).toBe(accepted);
  });
});
