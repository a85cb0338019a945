import { pair, SYS_FLAG, javaHash } from '@batonmq/message';
import type { MessageStore } from '../src/index';
import { EdgeWorld, numbered } from './edges/edge-world';
import { message } from './store-fixture';

const ALL = numbered(12);
const FIRST = '0'.repeat(20);
const OPTIONS = { maxHashSlotNum: 4, maxIndexNum: 16, isBatchTopic: (topic: string) => topic === 'B' };

/** A cleanly stopped store with the same messages in a consume queue and a batch queue. */
async function stopped(): Promise<EdgeWorld> {
  const world = new EdgeWorld(OPTIONS);
  const fixture = await world.open();
  for (const body of ALL) {
    await fixture.put(message('T', 0, body, { properties: `TAGS\u0001red\u0002KEYS\u0001${body}\u0002` }));
    await fixture.put(message('B', 0, body, { sysFlag: SYS_FLAG.innerBatch, properties: 'INNER_NUM\u00011\u0002' }));
  }
  await world.leave('stop');
  return world;
}

function change({ disk }: EdgeWorld, path: string, edit: (bytes: Buffer) => unknown): void {
  const bytes = Buffer.from(disk.content(path) as Buffer);
  edit(bytes);
  const file = disk.boot().open(path, 'write');
  file.writeSync(bytes, 0, bytes.length, 0);
}

function consume(store: MessageStore, topic: string, tag?: string): string[] {
  const filter = tag === undefined ? undefined : { matchesTags: (code: number) => code === javaHash(tag) };
  const first = store.read(topic, 0, 0, { ...(filter && { filter }) });
  // A damaged size can make the response seem full.
  const second = store.read(topic, 0, first.nextBeginOffset, { ...(filter && { filter }) });
  return [...first.messages, ...second.messages].map(({ body }) => String(body));
}

it('a flipped bit in a tags code hides no message from a filter', async () => {
  const world = await stopped();
  change(world, `/store/consumequeue/T/0/${FIRST}`, (bytes) => {
    bytes[5 * 20 + 19]! ^= 1;
  });
  const { store } = await world.open();
  expect(consume(store, 'T', 'red')).toEqual(ALL);
  expect(consume(store, 'T', 'blue')).toEqual([]);
  await world.leave('stop');
});

describe.each([
  { topic: 'T', path: `/store/consumequeue/T/0/${FIRST}`, unitBytes: 20 },
  { topic: 'B', path: `/store/batchconsumequeue/B/0/${FIRST}`, unitBytes: 46 },
])('with two tags in the queue of $topic', ({ topic, path, unitBytes }) => {
  const RED = ALL.filter((_, index) => index % 2 === 1);

  async function withTwoTags(): Promise<EdgeWorld> {
    const world = new EdgeWorld(OPTIONS);
    const fixture = await world.open();
    for (const body of ALL) {
      await fixture.put(message(topic, 0, body, { properties: pair('TAGS', RED.includes(body) ? 'red' : 'blue') }));
    }
    await world.leave('stop');
    return world;
  }

  it('the scrubber repairs a code that has turned into the other one', async () => {
    const world = await withTwoTags();
    change(world, path, (bytes) => bytes.writeBigInt64BE(BigInt(javaHash('blue')), 5 * unitBytes + 12));
    const { store } = await world.open();
    expect(consume(store, topic, 'red')).not.toContain(ALL[5]);

    await store['services'].scrubber.step(1 << 20);
    expect(consume(store, topic, 'red')).toEqual(RED);
    expect(store.status().rebuiltUnits).toBe(1);
    await world.leave('stop');
  });

  it('a flipped bit in a skipped unit hides no other message', async () => {
    for (let at = 0; at < unitBytes; at++) {
      const world = await withTwoTags();
      change(world, path, (bytes) => {
        bytes[4 * unitBytes + at]! ^= 2;
      });
      const { store } = await world.open();
      expect({ at, got: consume(store, topic, 'red') }).toEqual({ at, got: RED });
      await world.leave('stop');
    }
  });
});

it.each([5, 11])('a flipped bit anywhere in batch unit %i changes no message or offset', async (index) => {
  const world = await stopped();
  // The lowest bytes of phy, size, base and count.
  for (const at of [7, 11, 35, 37]) {
    change(world, `/store/batchconsumequeue/B/0/${FIRST}`, (bytes) => {
      bytes[index * 46 + at]! ^= 2;
    });
    const { store } = await world.open();
    expect({ at, got: consume(store, 'B'), end: store.maxOffsetInQueue('B', 0) }).toEqual({ at, got: ALL, end: 12 });
    await world.leave('stop');
  }
});

it('an idle queue that has lost its end is rebuilt after a crash too', async () => {
  const world = await stopped();
  const fixture = await world.open();
  for (const body of numbered(40)) await fixture.put(message('Other', 0, body));
  await fixture.store.syncQueues();
  await world.leave('kill');
  change(world, `/store/consumequeue/T/0/${FIRST}`, (bytes) => bytes.fill(0, 8 * 20));
  await world.open();
  expect(await world.next()).toBe(12);
  expect(world.bodies()).toEqual([...ALL, 'next']);
  await world.leave('stop');
});

describe('the key index is rebuilt', () => {
  const found = (store: MessageStore): string[] =>
    ALL.filter((key) => store.queryByKey('T', key, 8, 0, Infinity).records.length === 1);
  const oldest = ({ disk }: EdgeWorld): string =>
    disk
      .paths()
      .filter((path) => path.includes('/index/'))
      .sort()[0]!;

  it('at the start if a file is missing', async () => {
    const world = await stopped();
    world.remove(oldest(world));
    expect(found((await world.open()).store)).toEqual(ALL);
    await world.leave('stop');
  });

  it.each([
    ['a slot', 40 + 3],
    ['an entry', 40 + 16 + 20 + 11],
  ])('in the background if %s has changed', async (_what, at) => {
    const world = await stopped();
    change(world, oldest(world), (bytes) => {
      bytes[at]! ^= 1;
    });
    const { store } = await world.open();
    while (!world.lines.some((line) => line.includes('key index was rebuilt'))) await new Promise(setImmediate);
    expect(found(store)).toEqual(ALL);
    await world.leave('stop');
  });
});

it('a queue whose messages have expired keeps its end if its file is lost', async () => {
  const world = await stopped();
  const fixture = await world.open();
  for (const body of numbered(40)) await fixture.put(message('Other', 0, body));
  await fixture.store.syncQueues();
  for (const path of world.disk.paths()) world.disk.touch(path, 0);
  await fixture.store.deleteExpired();
  expect(fixture.store.minOffsetInQueue('T', 0)).toBe(12);
  await world.leave('stop');
  world.remove('/store/consumequeue/T/');
  await world.open();
  expect(await world.next()).toBe(12);
  await world.leave('stop');
});
