import { endOfTick, scheduleFlush } from './end-of-tick';

describe('a flush', () => {
  it('runs in the iteration of the task that scheduled it, after the task and its microtasks', async () => {
    const events: string[] = [];
    await new Promise<void>((resolve) =>
      endOfTick(() => {
        setImmediate(() => {
          events.push('next iteration');
          resolve();
        });
        scheduleFlush(() => events.push('flush'));
        void Promise.resolve().then(() => events.push('microtask'));
        events.push('task');
      }),
    );
    expect(events).toEqual(['task', 'microtask', 'flush', 'next iteration']);
  });

  it('runs once without a task, also if another flush schedules it', async () => {
    let count = 0;
    await new Promise<void>((resolve) =>
      scheduleFlush(() => {
        count++;
        scheduleFlush(resolve);
      }),
    );
    expect(count).toBe(1);
  });
});
