import type { Steps } from '@batonmq/host/internals';
import { DecompressionQueue } from './decompression-queue';

/** A queue whose steps take 2 ms each. `ticks` runs it until it is idle, and lists the steps of each tick. */
function setUp() {
  const due: (() => void)[] = [];
  const done: string[] = [];
  let nowMs = 0;
  const queue = new DecompressionQueue({
    clock: { monotonicMs: () => nowMs },
    timers: { endOfTick: (task) => void due.push(task) },
  });
  function* steps(names: string): Steps<string> {
    for (const name of names) {
      if (name === '!') throw new Error('failed');
      done.push(name);
      nowMs += 2;
      yield;
    }
    return names;
  }
  function ticks(): string[] {
    const all: string[] = [];
    for (let task = due.shift(); task !== undefined; task = due.shift()) {
      task();
      if (done.length > 0) all.push(done.splice(0).join(''));
    }
    return all;
  }
  return { run: (topic: string, names: string, bytes = 1) => queue.run(topic, bytes, steps(names)), ticks };
}

it('limits the work per tick, and lets topics take turns', async () => {
  const { run, ticks } = setUp();
  const results = Promise.all([run('busy', 'aaaa'), run('busy', 'bb'), run('busy', 'c'), run('quiet', 'q')]);
  expect(ticks()).toEqual(['aaa', 'qab', 'bc']);
  expect(await results).toEqual(['aaaa', 'bb', 'c', 'q']);
});

it('pauses only four tasks, because each holds its output', () => {
  const { run, ticks } = setUp();
  for (const topic of 'abcdef') void run(topic, topic.repeat(5));
  expect(ticks().join('')).toMatch(/^aaabbbcccdddeeeeefffff[a-d]{8}$/);
});

it('rejects the tasks of a topic while its backlog is full', async () => {
  const { run, ticks } = setUp();
  const accepted = [run('busy', 'a', 128 * 1024 * 1024), run('quiet', 'q')];
  await expect(run('busy', 'b')).rejects.toMatchObject({ code: 'TOO_MANY_REQUESTS' });
  ticks();
  accepted.push(run('busy', 'c'));
  ticks();
  expect(await Promise.all(accepted)).toEqual(['a', 'q', 'c']);
});

it('continues after a task that throws', async () => {
  const { run, ticks } = setUp();
  const results = Promise.allSettled([run('orders', '!'), run('orders', 'a')]);
  ticks();
  expect(await results).toMatchObject([{ status: 'rejected' }, { value: 'a' }]);
});
