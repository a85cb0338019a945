import { yieldToEventLoop } from '@batonmq/host/internals';
import { PROPERTY } from '@batonmq/message';
import { RequestCode } from '@batonmq/remoting';
import { bodiesOf, settle } from '../support/raw-client';
import { TieredGroup, bodies, numbered } from './tiered-group';

jest.mock('@batonmq/host/internals', () => {
  const actual = jest.requireActual<{ yieldToEventLoop: typeof yieldToEventLoop }>('@batonmq/host/internals');
  return { ...actual, yieldToEventLoop: jest.fn(actual.yieldToEventLoop) };
});

const FILE_BYTES = 1 << 20;
const QUEUES = 'batonTieredQueues';

async function start(keys: Record<string, string> = {}) {
  const tiered = await TieredGroup.start({
    mappedFileSizeCommitLog: String(FILE_BYTES),
    maxMessageSize: String(FILE_BYTES),
    tieredStoreGroupCommitSize: String(FILE_BYTES),
    enableLmq: 'true',
    enableMultiDispatch: 'true',
    ...keys,
  });
  const { group } = tiered;
  group.fill = async () => void (await group.send('Filler', 3, {}, { body: 'x'.repeat(FILE_BYTES / 2) }));
  await group.createTopic('Orders');
  const query = (key: string) =>
    group.invoke(RequestCode.QUERY_MESSAGE, {
      topic: 'Orders',
      key,
      maxNum: 64,
      beginTimestamp: 0,
      endTimestamp: 9e12,
    });
  const fanOut = async (body: string) => {
    for (const from of [0, 1000, 2000]) {
      const names = numbered(1000, from).map((name) => `%LMQ%${name}`);
      await group.send('Orders', 1, { INNER_MULTI_DISPATCH: names.join() }, { body });
    }
  };
  return { tiered, ...tiered, core: group.master.service!.core, query, fanOut };
}

describe('a query by key in the object store', () => {
  const QUERY = {
    topic: 'Orders',
    key: 'Aa',
    kind: 'key',
    isUnique: false,
    maxNum: 64,
    beginMs: 0,
    endMs: 9e12,
  } as const;

  it('ends after 16 MiB of matches, including the local ones', async () => {
    const { group, cluster, core } = await start();
    const send = (count: number) => group.send('Orders', count, { KEYS: 'Aa' }, { body: 'x'.repeat(1e6) });
    await send(18);
    await group.expireLog();
    await send(2);
    const { records, isTruncated } = await settle(
      cluster,
      Promise.resolve(core.queues.queryByKey(QUERY, {} as never, {} as never)),
    );
    expect([records.length, isTruncated]).toEqual([17, true]);
  });

  it('gives up on hash collisions, and says so', async () => {
    const { group, query } = await start();
    await group.send('Orders', 1, { KEYS: 'BB' });
    await group.send('Orders', 110, { KEYS: 'Aa', PADDING: 'B'.repeat(30_000) });
    await group.expireLog();
    expect((await query('BB')).remark).toMatch(/search is incomplete/);
    expect(bodiesOf(await query('Aa'))).toHaveLength(64);
  });

  it('yields to the event loop for each block', async () => {
    const { group, cluster, core } = await start({ tieredStoreGroupCommitSize: '1024' });
    await group.send('Orders', 20, { KEYS: 'Aa' }, { body: 'x'.repeat(1024) });
    await group.expireLog();
    const yields = jest.mocked(yieldToEventLoop).mockClear();
    const result = core.queues.queryByKey({ ...QUERY, user: 'tenant' }, {} as never, {} as never);
    await settle(cluster, Promise.resolve(result));
    expect(yields.mock.calls.length).toBeGreaterThan(20);
  });

  it('does not search bodies for the whole of a long key', async () => {
    const { group, query } = await start();
    const key = `${'a'.repeat(500)}b${'a'.repeat(500)}`;
    await group.send('Orders', 1, { KEYS: key });
    await group.expireLog();
    const includes = jest.spyOn(Buffer.prototype as Buffer, 'includes');
    const found = bodiesOf(await query(key));
    const lengths = includes.mock.calls.map(([value]) => String(value).length);
    includes.mockRestore();
    expect([found, Math.max(...lengths)]).toEqual([['m'], 32]);
  });
});

describe('the catalog', () => {
  it('adds and expires thousands of LMQs in parts', async () => {
    const { tiered, group, cluster, core, fanOut } = await start({ tieredStoreFileReservedTime: String(100 / 3600) });
    const commit = jest.spyOn(core.metadataLog, 'commit');
    for (const body of ['old', 'new']) {
      await fanOut(body);
      await group.expireLog();
      await cluster.world.run(60_000);
    }
    expect(new Set(numbered(3000).map((name) => core.queues.minOffsetInQueue(`%LMQ%${name}`, 0)))).toEqual(
      new Set([1]),
    );
    expect(bodies(await tiered.readAll('%LMQ%m2999', 1))).toEqual(['new']);
    expect(Math.max(...commit.mock.calls.map(([changes]) => changes.length))).toBe(1000);
  });

  it('is completed by the successor of a master that failed between two parts', async () => {
    const { tiered, group, cluster, core, fanOut } = await start();
    const { confirmed } = core.metadata.tables.get(QUEUES)!;
    const commit = core.metadataLog.commit.bind(core.metadataLog);
    core.metadataLog.commit = (changes) => (confirmed.size > 0 ? new Promise(() => {}) : commit(changes));
    await fanOut('m');
    await group.fill();
    await cluster.until('the first part', 20_000, () => confirmed.size > 0);
    expect(tiered.status()).toMatchObject({ tieredMaxOffset: '0' });
    await group.failOver();
    await group.expireLog();
    for (const name of ['%LMQ%m0', '%LMQ%m2999']) expect(bodies(await tiered.readAll(name))).toEqual(['m']);
  });

  it('gets no snapshot while an upload is partly committed', async () => {
    const { tiered, group, cluster, bucket, core, fanOut } = await start();
    const { confirmed } = core.metadata.tables.get(QUEUES)!;
    const commit = core.metadataLog.commit.bind(core.metadataLog);
    core.metadataLog.commit = (changes) =>
      confirmed.size > 0 && changes[0]?.[0] === QUEUES ? Promise.reject(new Error('not confirmed')) : commit(changes);
    await fanOut('m');
    await group.fill();
    await cluster.until('the first part', 20_000, () => confirmed.size > 0);
    const snapshots = () => [...bucket.objects.keys()].filter((key) => key.includes('snapshots'));
    const before = snapshots();
    await cluster.world.run(5000);
    expect(snapshots()).toEqual(before);
    core.metadataLog.commit = commit;
    await tiered.uploaded();
    await cluster.world.run(2000);
    expect(snapshots()).not.toEqual(before);
  });

  it('has no rows for lite topics or deleted LMQs', async () => {
    const { group, core } = await start();
    await group.createTopic('Chats', '+message.type=LITE');
    await group.send('Chats', 1, { [PROPERTY.liteTopic]: 'room' });
    await group.send('Orders', 1, { INNER_MULTI_DISPATCH: '%LMQ%kept,%LMQ%deleted' });
    await group.expireLog();
    for (const topic of ['Chats', '%LMQ%deleted']) await group.invoke(RequestCode.DELETE_TOPIC_IN_BROKER, { topic });
    const names = core.metadata.tables.get(QUEUES)!.keys();
    expect(names.filter((name) => name.startsWith('%LMQ%'))).toEqual(['%LMQ%kept']);
  });
});

it('a chunk ends early after many LMQ entries', async () => {
  const { tiered, group, bucket, fanOut } = await start();
  for (const body of numbered(5)) await fanOut(body);
  await group.expireLog();
  expect([...bucket.objects.keys()].some((key) => key.endsWith(`${tiered.segments()[0]}/000001`))).toBe(true);
  expect(bodies(await tiered.readAll('%LMQ%m7'))).toEqual(numbered(5));
});

it('index pages stay small despite repeated keys and colliding names', async () => {
  const { tiered, group, bucket, query } = await start();
  const colliding = (n: number) =>
    `%LMQ%${[...n.toString(2).padStart(13, '0')].map((bit) => (bit === '0' ? 'Aa' : 'BB')).join('')}`;
  for (let from = 0; from < 8000; from += 500) {
    const names = Array.from({ length: 500 }, (_, at) => colliding(from + at));
    await group.send('Other', 1, { INNER_MULTI_DISPATCH: names.join() });
  }
  await group.send('Orders', 1, { INNER_MULTI_DISPATCH: colliding(8000), KEYS: 'x '.repeat(15_000) });
  await group.expireLog();
  await tiered.uploaded();
  const sizes: number[] = [];
  for (const [key, object] of bucket.objects) {
    for (let at = 0; key.includes('/index-') && at < object.length; at += 8 + sizes.at(-1)!) {
      sizes.push(object.readUInt32BE(at));
    }
  }
  expect(Math.max(...sizes)).toBeLessThan(150_000);
  expect(bodies(await tiered.readAll(colliding(8000)))).toEqual(['m']);
  expect(bodiesOf(await query('x'))).toEqual(['m']);
});

it("finds a queue's messages without reading the indexes of other queues' segments", async () => {
  const tiered = await TieredGroup.start();
  const { group } = tiered;
  await group.createTopic('Orders');
  for (const body of numbered(5)) {
    await group.send('Orders', 1, {}, { body });
    for (let file = 0; file < 3; file++) await group.fill();
  }
  await group.expireLog();
  const yields = jest.mocked(yieldToEventLoop).mockClear();
  const { queues } = group.master.service!.core;
  const found = queues.offsetByTime('Orders', 0, queues.earliestTime('Orders', 0) + 1, 'LOWER', 'tenant');
  expect(await settle(tiered.cluster, found)).toBe(1);
  // One tick per index: those of messages 0, 4, 2 and 1, and a guess by time.
  expect(yields.mock.calls.length).toBeLessThanOrEqual(5);
});

it('keeps tombstones for the uploaded log, with access control', async () => {
  const { group, core } = await start();
  await group.expireLog();
  core.tenants.access = {} as never;
  const keptFrom = [core.topics, core.groups].map(({ tombstones }) => tombstones.keptFrom());
  core.tenants.access = undefined;
  expect(core.store.log.minOffset()).toBeGreaterThan(0);
  expect(keptFrom).toEqual([0, 0]);
});
