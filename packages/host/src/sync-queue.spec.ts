import type { Files } from './host';
import { SyncQueue, type SyncSteps } from './sync-queue';

function setUp() {
  const events: string[] = [];
  const files = {
    syncDir: (path: string) => events.push(`block ${path}`),
    syncDirs: async ([path]: string[]) => {
      if (path === 'bad') throw new Error('i/o error');
      events.push(`sync ${path}`);
    },
  };
  function* change(directory: string): SyncSteps {
    yield { directory };
    events.push(`done ${directory}`);
  }
  return { events, change, queue: new SyncQueue(files as unknown as Files) };
}

it('runs changes in order, and ends only the one whose sync fails', async () => {
  const { events, change, queue } = setUp();
  const results = await Promise.allSettled(['a', 'bad', 'b'].map((name) => queue.run(change(name))));
  expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
  expect(events).toEqual(['sync a', 'done a', 'sync b', 'done b']);
});

it('completes the earlier changes before a blocking one, and ignores the sync that it repeated', async () => {
  const { events, change, queue } = setUp();
  const first = queue.run(change('a'));
  queue.runBlocking(change('b'));
  await Promise.all([first, expect(queue.run(change('bad'))).rejects.toThrow('i/o error')]);
  expect(events).toEqual(['sync a', 'block a', 'done a', 'block b', 'done b']);
});
