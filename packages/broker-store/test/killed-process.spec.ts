import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Host, Logger } from '@batonmq/host';
import { bodiesOf } from './check-store';
import { Fixture, accepted, hostOfBoot, message, removeTempRoots, tempRoot } from './store-fixture';

afterAll(removeTempRoots);

const QUEUES = 5;
const BODIES = Array.from({ length: 40 }, (_, index) => `m${index}`);

interface InstrumentedHost {
  readonly host: Host;
  /** Where recovery began to read the log. */
  from: number;
  /** Queue files that were truncated or deleted. */
  cuts: number;
}

function instrumentedHost(bootId: string): InstrumentedHost {
  const host = hostOfBoot(bootId);
  const log: Logger = Object.assign(Object.create(host.log) as Logger, {
    info: (fields: { from: number }, text: string) => {
      if (text === 'commit log recovered') seen.from = fields.from;
    },
  });
  const files: Host['files'] = Object.assign(Object.create(host.files) as Host['files'], {
    open: (path: string, mode: 'read' | 'write' | 'create') => {
      const file = host.files.open(path, mode);
      const { truncateSync } = file;
      if (path.includes('consumequeue')) {
        file.truncateSync = (bytes) => {
          seen.cuts++;
          truncateSync.call(file, bytes);
        };
      }
      return file;
    },
    remove: (path: string) => {
      if (path.includes('consumequeue')) seen.cuts++;
      host.files.remove(path);
    },
  });
  const seen: InstrumentedHost = { host: { ...host, log, files }, from: -1, cuts: 0 };
  return seen;
}

/** A store killed during boot `a`, with all its data written. */
async function killedStore(): Promise<string> {
  const root = tempRoot();
  const first = await Fixture.open(root, {}, hostOfBoot('a'));
  await first.put(...BODIES.map((body, at) => message('T', at % QUEUES, body)));
  await first.kill();
  // Recovery writes the units that the first process had only buffered.
  const second = await Fixture.open(root, {}, hostOfBoot('a'));
  await second.kill();
  return root;
}

async function reopened(root: string, bootId: string): Promise<InstrumentedHost> {
  const seen = instrumentedHost(bootId);
  const fixture = await Fixture.open(root, {}, seen.host);
  for (let queue = 0; queue < QUEUES; queue++) {
    expect(bodiesOf(fixture.store, 'T', queue)).toEqual(BODIES.filter((_, at) => at % QUEUES === queue));
  }
  const put = accepted(fixture.store.put(message('T', 0, 'next')));
  expect(put.queueOffset).toBe(BODIES.length / QUEUES);
  await fixture.store.stop();
  return seen;
}

describe('recovery after a kill', () => {
  it('starts at the written mark and does not truncate queue files', async () => {
    const seen = await reopened(await killedStore(), 'a');
    expect(seen.from).toBeGreaterThan(0);
    expect(seen.cuts).toBe(0);
  });

  it('starts earlier after a power loss', async () => {
    expect((await reopened(await killedStore(), 'b')).from).toBe(0);
  });

  it('starts earlier after a Java broker used the directory', async () => {
    const root = await killedStore();
    writeFileSync(join(root, 'abort'), '4711');
    expect((await reopened(root, 'a')).from).toBe(0);
  });

  it('starts earlier after a failed log sync', async () => {
    const root = await killedStore();
    writeFileSync(join(root, 'unsynced'), '0\n');
    expect((await reopened(root, 'a')).from).toBe(0);
  });

  it('starts earlier if the written mark is corrupt', async () => {
    const root = await killedStore();
    const text = readFileSync(join(root, 'abort'), 'latin1');
    writeFileSync(join(root, 'abort'), text.replace(/written 0/, 'written 1'));
    expect((await reopened(root, 'a')).from).toBe(0);
  });

  it('starts earlier if the queues do not match the written mark', async () => {
    const root = await killedStore();
    rmSync(join(root, 'consumequeue', 'T', '3'), { recursive: true });
    expect((await reopened(root, 'a')).from).toBe(0);
  });

  it('withdraws such a mark before it rebuilds the queues, because it may be killed again', async () => {
    const root = await killedStore();
    rmSync(join(root, 'consumequeue', 'T', '3'), { recursive: true });
    const host = hostOfBoot('a');
    let markAtRebuild: string | undefined;
    const files: Host['files'] = Object.assign(Object.create(host.files) as Host['files'], {
      open: (path: string, mode: 'read' | 'write' | 'create') => {
        if (mode === 'create' && path.includes('consumequeue')) {
          markAtRebuild ??= readFileSync(join(root, 'abort'), 'latin1');
        }
        return host.files.open(path, mode);
      },
    });
    await (await Fixture.open(root, {}, { ...host, files })).store.stop();
    expect(markAtRebuild).toMatch(/^written -{16} a /m);
  });
});

it('the written mark is removed by a clean shutdown and recreated on startup', async () => {
  const root = await killedStore();
  const noted = /^written \d{16} a /m;
  expect(readFileSync(join(root, 'abort'), 'latin1')).toMatch(noted);
  const fixture = await Fixture.open(root, {}, hostOfBoot('a'));
  expect(readFileSync(join(root, 'abort'), 'latin1')).toMatch(noted);
  await fixture.store.stop();
  expect(() => readFileSync(join(root, 'abort'))).toThrow('ENOENT');
});

it('a failed queue sync invalidates the written mark', async () => {
  const root = tempRoot();
  const host = hostOfBoot('a');
  const files: Host['files'] = Object.assign(Object.create(host.files) as Host['files'], {
    open: (path: string, mode: 'read' | 'write' | 'create') => {
      const file = host.files.open(path, mode);
      if (path.includes('consumequeue')) file.datasync = () => Promise.reject(new Error('i/o error'));
      return file;
    },
  });
  const fixture = await Fixture.open(
    root,
    { flushIntervalConsumeQueue: 5, flushConsumeQueueThoroughInterval: 1 },
    {
      ...host,
      files,
    },
  );
  await fixture.put(message('T', 0, 'm'));
  while (!/^written -{16} a /m.test(readFileSync(join(root, 'abort'), 'latin1'))) {
    await new Promise((resolve) => setImmediate(resolve));
  }
  await fixture.kill();
});

it('records that were lost below the written mark are dispatched when they are replicated again', async () => {
  const root = tempRoot();
  const open = () => Fixture.open(root, { enableControllerMode: true }, hostOfBoot('a'));
  const confirm = ({ store }: Fixture, end: number) => {
    store.log.setConfirmOffset(end);
    return store.whenDispatched(end);
  };
  const first = await open();
  const durableEnd = await first.put(message('T', 0, 'synced'));
  await confirm(first, durableEnd);
  await first.store.stop();
  const checkpoint = readFileSync(join(root, 'checkpoint'));
  const second = await open();
  const end = await second.put(message('T', 0, 'lost'));
  await confirm(second, end);
  await second.store.stop();
  await (await open()).kill();

  const path = join(root, 'commitlog', '0'.repeat(20));
  const intact = readFileSync(path);
  writeFileSync(path, Buffer.from(intact).fill(0, durableEnd - 10));
  writeFileSync(join(root, 'checkpoint'), checkpoint);
  const damaged = await open();
  expect(damaged.store.log.maxOffset()).toBe(durableEnd);
  damaged.store.log.append(durableEnd, intact.subarray(durableEnd, end));
  await confirm(damaged, end);
  expect(damaged.store.maxOffsetInQueue('T', 0)).toBe(2);
  await damaged.store.stop();
});
