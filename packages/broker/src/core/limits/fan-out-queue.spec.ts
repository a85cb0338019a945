import { FanOutQueue } from './fan-out-queue';

const TASK_MS = 1 / 8;

/** An event loop whose clock advances only by the work that it does. */
class Loop {
  nowMs = 0;
  readonly endOfTickTasks: (() => void)[] = [];
  readonly queue = new FanOutQueue({
    clock: { monotonicMs: () => this.nowMs },
    timers: { after: () => () => {}, endOfTick: (task) => void this.endOfTickTasks.push(task) },
  });

  private work(): void {
    this.nowMs += TASK_MS;
  }

  /** @param newMs the duration of the tasks that are added in this tick @returns how long the queue's tasks have run */
  tick(newMs: number): number {
    const beganMs = this.nowMs;
    const due = this.endOfTickTasks.splice(0);
    for (let ms = 0; ms < newMs; ms += TASK_MS) this.queue.run('user', () => this.work());
    for (const task of due) task();
    return this.nowMs - beganMs;
  }
}

it('serves each burst in its own tick while the load is low', () => {
  const loop = new Loop();
  for (let burst = 0; burst < 100; burst++) {
    expect(loop.tick(10)).toBe(10);
    loop.nowMs += 90;
  }
});

it('leaves most of each tick to other work under lasting overload, and recovers afterwards', () => {
  const loop = new Loop();
  const slicesMs = Array.from({ length: 50 }, () => {
    loop.nowMs += 2;
    return loop.tick(10);
  });
  expect(Math.max(...slicesMs.slice(5))).toBe(1);

  // Without other work, the remaining tasks run without a pause.
  while (loop.endOfTickTasks.length > 0) loop.tick(0);
  expect(loop.nowMs).toBe(50 * (2 + 10));
  loop.nowMs += 200;
  expect(loop.tick(10)).toBe(10);
});

it('gives waiting tasks a share of ticks that are full of other work', () => {
  const loop = new Loop();
  loop.tick(1000);
  loop.nowMs += 80;
  expect(loop.tick(0)).toBeGreaterThanOrEqual(10);
});
