import { nodeHost, silentLog, type Host, type OpenMode } from '@batonmq/host';
import { Fixture, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

const TOPICS = 20;
const FLUSH_MS = 777;

/** Regression: creating the files of thousands of new queues blocked the event loop for 6 ms at a time. */
it.each([
  { when: 'in one round', isDueAgain: false },
  { when: 'also when the next round is due before the end', isDueAgain: true },
])('writes new queues in 1 ms slices, yielding to the event loop: $when', async (one) => {
  const host = nodeHost(silentLog);
  let nowMs = 0;
  let made = 0;
  let flush = (): unknown => undefined;
  const files = Object.assign(Object.create(host.files) as Host['files'], {
    open: (path: string, mode: OpenMode) => {
      if (mode === 'create' && path.includes('consumequeue')) {
        made = made + 1;
        nowMs = nowMs + 1;
      }
      return host.files.open(path, mode);
    },
  });
  const timers: Host['timers'] = {
    ...host.timers,
    every: (ms, task, first) => {
      if (ms !== FLUSH_MS) return host.timers.every(ms, task, first);
      flush = task;
      return () => {};
    },
  };
  const clock = { ...host.clock, monotonicMs: () => nowMs };
  const fixture = await Fixture.open(
    tempRoot(),
    { flushIntervalConsumeQueue: FLUSH_MS },
    { ...host, files, timers, clock },
  );
  await fixture.put(...Array.from({ length: TOPICS }, (_, index) => message(`topic-${index}`, 0, 'a')));
  flush();
  const inTurns = [made];
  while (made < TOPICS) {
    const before = made;
    if (one.isDueAgain) flush();
    await new Promise((resolve) => setImmediate(resolve));
    inTurns.push(made - before);
  }
  expect(inTurns).toEqual(Array.from({ length: TOPICS }, () => 1));
  await fixture.store.stop();
});
