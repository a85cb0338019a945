import { ColdPulls } from './cold-pulls';

/** One cold read of 1 ms has ended, and eight pulls wait, each of which takes as long. */
function fixture() {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  const tasks: (() => void)[] = [];
  const pulls = new ColdPulls({ clock, timers: { endOfTick: (task) => void tasks.push(task) } });
  const served: number[] = [];
  const read = (): void => pulls.onRead(clock.nowMs++);
  read();
  for (let pull = 0; pull < 8; pull++) {
    void pulls.turn().then(() => {
      served.push(pull);
      read();
    });
  }

  /** @returns the pulls that are served after a tick with this much other work */
  const tick = async (otherMs: number): Promise<number[]> => {
    clock.nowMs += otherMs;
    for (const task of tasks.splice(0)) task();
    await new Promise(setImmediate);
    return served.splice(0);
  };
  return { pulls, tick };
}

it('serves one pull per tick, or as many as fit into the time of all other work', async () => {
  const { tick } = fixture();
  expect([await tick(0), await tick(3), await tick(0)]).toEqual([[0], [1, 2, 3], [4]]);
});

it('lets a pull pass once none has waited for a tick', async () => {
  const { pulls, tick } = fixture();
  await tick(8);
  expect(pulls.isBusy).toBe(true);
  await tick(0);
  expect(pulls.isBusy).toBe(false);
  await pulls.turn();
});
