import { InterruptibleSleep } from './interruptible-sleep';

function setUp() {
  const timers = new Map<number, () => void>();
  const after = (delayMs: number, task: () => void) => {
    timers.set(delayMs, task);
    return () => void timers.delete(delayMs);
  };
  return { pause: new InterruptibleSleep({ after }), timers };
}

const hasEnded = async (wait: Promise<void>) => (await Promise.race([wait, Promise.resolve('pending')])) !== 'pending';

it('ends when its timer fires, and ignores an earlier wake', async () => {
  const { pause, timers } = setUp();
  pause.wake();
  const wait = pause.wait(100);
  expect(await hasEnded(wait)).toBe(false);

  timers.get(100)!();
  expect(await hasEnded(wait)).toBe(true);
});

it('ends when it is woken, and cancels its timer', async () => {
  const { pause, timers } = setUp();
  const wait = pause.wait(100);
  pause.wake();
  expect(await hasEnded(wait)).toBe(true);
  expect(timers.size).toBe(0);
});

it('ends a wait when the next one begins', async () => {
  const { pause, timers } = setUp();
  const first = pause.wait(100);
  const second = pause.wait(200);
  expect(await hasEnded(first)).toBe(true);
  expect(await hasEnded(second)).toBe(false);
  expect([...timers.keys()]).toEqual([200]);
});
