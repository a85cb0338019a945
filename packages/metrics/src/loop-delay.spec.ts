import { LoopDelay } from './loop-delay';

it('records the delay when a busy event loop runs a timer late', () => {
  let nowMs = 0;
  let due: () => void = () => {};
  const after = (_: number, task: () => void) => {
    due = task;
    return () => {
      due = () => {};
    };
  };
  const delay = new LoopDelay({ clock: { monotonicMs: () => nowMs }, timers: { after } });
  delay.start();
  for (const lateMs of [0, 70, 0]) {
    nowMs += 100 + lateMs;
    due();
  }
  const { metric } = delay;
  const [told] = metric.kind === 'histogram' ? [...metric.read()] : [];
  expect(told).toMatchObject({ sum: 70, buckets: [2, 0, 0, 0, 1, 0, 0, 0, 0] });
  delay.stop();
  due();
  expect(told?.sum).toBe(70);
});
