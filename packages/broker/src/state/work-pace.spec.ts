import { WorkPace } from './work-pace';

/**
 * Every `period` ticks, requests take `requestMs` and add that many rounds of work.
 * @returns the largest backlog and tick
 */
function flood(requestMs: number, roundMs: number, period = 1) {
  let nowMs = 0;
  let backlog = 0;
  const most = { backlog: 0, tickMs: 0 };
  const pace = new WorkPace({ monotonicMs: () => nowMs });
  for (let tick = 0; tick < 1000; tick++) {
    const takenMs = tick % period === 0 ? requestMs : 0;
    nowMs += takenMs;
    const beganMs = nowMs;
    backlog += takenMs;
    most.backlog = Math.max(most.backlog, backlog);
    if (backlog > 0) {
      pace.run(() => {
        nowMs += roundMs;
        return --backlog > 0 ? 0 : 10;
      });
    }
    most.tickMs = Math.max(most.tickMs, nowMs - beganMs);
  }
  return most;
}

it('keeps up with requests that cause many rounds per tick', () => {
  expect(flood(10, 1.5).backlog).toBeLessThan(300);
});

it('keeps up with rare, slow requests', () => {
  expect(flood(500, 1, 50).backlog).toBeLessThan(1000);
});

it('limits its part of a tick', () => {
  expect(flood(1000, 1).tickMs).toBe(50);
});

it('runs one round per tick if the clock stands still', () => {
  expect(flood(10, 0).backlog).toBe(9001);
});
