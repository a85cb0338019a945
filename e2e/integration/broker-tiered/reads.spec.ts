import { decodeMessages, encodeBatch, parseOffsetMessageId } from '@batonmq/message';
import { RequestCode, ResponseCode, type ExtFields } from '@batonmq/remoting';
import { allowErrorLogs } from '../support/error-logs';
import { RawClient, bodiesOf, settle } from '../support/raw-client';
import { TieredGroup, bodies, numbered } from './tiered-group';

const PADDING = 'x'.repeat(700);
const ALL_TIME = { maxNum: '32', beginTimestamp: '0', endTimestamp: String(Number.MAX_SAFE_INTEGER) };

/** Sends 60 messages over several files, a tenth of a second apart, and deletes them from the master's disk. */
async function archived(properties: (index: number) => ExtFields = () => ({}), keys: Record<string, string> = {}) {
  const tiered = await TieredGroup.start(keys);
  const { group } = tiered;
  await group.createTopic('Orders');
  const sent: ExtFields[] = [];
  for (const [index, body] of numbered(60).entries()) {
    sent.push(await group.send('Orders', 1, { PADDING, KEYS: `${body} all`, ...properties(index) }, { body }));
    // Leaves some files without a message of the queue.
    if (index % 25 === 24) await group.fill();
    await tiered.cluster.world.run(100);
  }
  await group.expireLog();
  expect(group.store.minOffsetInQueue('Orders', 0)).toBe(60);
  const logOffsets = sent.map(({ msgId }) => String(parseOffsetMessageId(String(msgId)).physicalOffset));
  return { tiered, group, logOffsets };
}

const pop = ({ group }: TieredGroup, fields: ExtFields = {}) =>
  group.invoke(RequestCode.POP_MESSAGE, {
    consumerGroup: 'poppers',
    topic: 'Orders',
    queueId: '-1',
    maxMsgNums: '32',
    pollTime: '0',
    invisibleTime: '5000',
    initMode: '0',
    ...fields,
  });

describe('messages that only the object store has', () => {
  it('are pulled in order, from any offset, up to the local ones', async () => {
    const { tiered, group } = await archived();
    await group.send('Orders', 1, {}, { body: 'm60' });
    for (const from of [37, 0, 59, 12]) {
      expect(bodies(await tiered.readAll('Orders', from))).toEqual(numbered(61 - from, from));
    }
    expect((await tiered.pull('Orders', 60)).extFields).toMatchObject({ minOffset: '0', maxOffset: '61' });
    const min = await group.invoke(RequestCode.GET_MIN_OFFSET, { topic: 'Orders', queueId: '0' });
    expect(min.extFields).toMatchObject({ offset: '0' });
  });

  it.each([
    ['TAG', 'rare'],
    ['SQL92', 'n = 7 OR n = 47'],
  ])('are filtered by %s', async (expressionType, subscription) => {
    const properties = (n: number) => ({ TAGS: n % 40 === 7 ? 'rare' : 'common', n: String(n) });
    const { tiered } = await archived(properties, { enablePropertyFilter: 'true' });
    expect(bodies(await tiered.readAll('Orders', 0, { expressionType, subscription }))).toEqual(['m7', 'm47']);
  });

  it('are filtered within a block', async () => {
    const { tiered } = await archived((n) => ({ TAGS: n % 3 === 1 ? 'other' : 'wanted' }));
    const found = await tiered.readAll('Orders', 0, { subscription: 'wanted' });
    expect(bodies(found)).toEqual(numbered(60).filter((_, n) => n % 3 !== 1));
  });

  it('are found by id, key and tag, together with local ones', async () => {
    const { group, logOffsets } = await archived((n) => ({ TAGS: n === 3 ? 'rare' : 'common' }));
    await group.send('Orders', 1, { KEYS: 'all' }, { body: 'm60' });
    const byId = (offset = '') => group.invoke(RequestCode.VIEW_MESSAGE_BY_ID, { topic: 'Orders', offset });
    for (const index of [0, 31, 59]) expect(bodiesOf(await byId(logOffsets[index]))).toEqual([`m${index}`]);
    expect(await byId(String(Number(logOffsets[5]) + 1))).toMatchObject({ code: ResponseCode.SYSTEM_ERROR });
    const query = async (key: string, fields: ExtFields = {}) =>
      bodiesOf(await group.invoke(RequestCode.QUERY_MESSAGE, { topic: 'Orders', key, ...ALL_TIME, ...fields }));
    expect(await query('m17')).toEqual(['m17']);
    expect(await query('all')).toEqual(numbered(32, 29));
    expect(await query('rare', { indexType: 'T' })).toEqual(['m3']);
    expect(await query('m17', { endTimestamp: '1000' })).toEqual([]);
    expect(await query('none')).toEqual([]);
  });

  it('are not found after the deletion of their topic, and neither are local ones', async () => {
    const {
      group,
      logOffsets: [offset = ''],
    } = await archived();
    await group.send('Orders', 1, { KEYS: 'all' }, { body: 'old' });
    await group.invoke(RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'Orders' });
    await group.createTopic('Orders');
    await group.send('Orders', 1, { KEYS: 'all' }, { body: 'new' });
    expect(
      bodiesOf(await group.invoke(RequestCode.QUERY_MESSAGE, { topic: 'Orders', key: 'all', ...ALL_TIME })),
    ).toEqual(['new']);
    expect(await group.invoke(RequestCode.VIEW_MESSAGE_BY_ID, { topic: 'Orders', offset })).toMatchObject({
      code: ResponseCode.SYSTEM_ERROR,
    });
  });

  it('are found by time', async () => {
    const { tiered, group } = await archived();
    await group.send('Orders');
    const times = (await tiered.readAll('Orders')).map(({ storeTimestamp }) => storeTimestamp);
    const search = async (timestamp: number, boundaryType: string) => {
      const header = { topic: 'Orders', queueId: '0', timestamp: String(timestamp), boundaryType };
      return Number((await group.invoke(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, header)).extFields['offset']);
    };
    for (const [index, ms] of times.entries()) {
      const found = [
        await search(ms, 'LOWER'),
        await search(ms + 1, 'LOWER'),
        await search(ms, 'UPPER'),
        await search(ms - 1, 'UPPER'),
      ];
      expect(found).toEqual([index, index + 1, index, Math.max(0, index - 1)]);
    }
    const earliest = await group.invoke(RequestCode.GET_EARLIEST_MSG_STORETIME, { topic: 'Orders', queueId: '0' });
    expect(earliest.extFields).toMatchObject({ timestamp: String(times[0]) });
  });

  it('can be sent back for a retry', async () => {
    const { tiered, group, logOffsets } = await archived();
    const header = { group: 'billing', offset: logOffsets[9] ?? '', delayLevel: '-1', originTopic: 'Orders' };
    expect(await group.invoke(RequestCode.CONSUMER_SEND_MSG_BACK, header)).toMatchObject({ code: 0 });
    expect(bodies(await tiered.readAll('%DLQ%billing'))).toEqual(['m9']);
  });

  it('are popped, and redelivered by the next master although the object store was down', async () => {
    const { tiered, group } = await archived();
    await settle(tiered.cluster, group.slave.service!.store.deleteExpired());
    expect(group.slave.service!.store.minOffsetInQueue('Orders', 0)).toBe(60);
    const popped = bodiesOf(await pop(tiered));
    expect(popped).toEqual(numbered(Math.max(1, popped.length)));
    await tiered.cluster.world.run(2500);
    tiered.bucket.fault = 'down';
    await group.failOver();
    await tiered.cluster.world.run(10_000);
    expect(await pop(tiered)).toMatchObject({ code: ResponseCode.SYSTEM_ERROR });
    tiered.bucket.fault = undefined;
    // Several backoffs pass before the object store is tried again.
    await tiered.cluster.world.run(70_000);
    const again: string[] = [];
    for (let round = 0; round < 30; round++) again.push(...bodiesOf(await pop(tiered, { invisibleTime: '60000' })));
    expect(again.sort()).toEqual(numbered(60).sort());
  });

  it('do not hold up the retries of other groups, however many are to be redelivered', async () => {
    const { tiered, group } = await archived(() => ({ MORE: PADDING }), {
      reviveQueueNum: '1',
      tieredStoreGroupCommitSize: '1024',
    });
    await group.createTopic('Local');
    await group.send('Local');
    await pop(tiered);
    tiered.bucket.fault = 'slow';
    const forged = {
      consumerGroup: 'poppers',
      topic: 'Orders',
      queueId: 0,
      invisibleTime: 0,
      extraInfo: '0 1 1 0 0 b 0',
    };
    for (let offset = 59; offset >= 0; offset--) {
      await group.invoke(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, { ...forged, offset });
    }
    const other = { consumerGroup: 'others', topic: 'Local', invisibleTime: '1000' };
    expect(bodiesOf(await pop(tiered, other))).toEqual(['m']);
    await tiered.cluster.world.run(2500);
    expect(bodiesOf(await pop(tiered, other))).toEqual(['m']);
  });

  it('are read through their LMQs', async () => {
    const properties = (n: number) => ({ INNER_MULTI_DISPATCH: `%LMQ%all,%LMQ%room-${n % 20}` });
    const { tiered } = await archived(properties, { enableLmq: 'true', enableMultiDispatch: 'true' });
    expect(bodies(await tiered.readAll('%LMQ%all'))).toEqual(numbered(60));
    expect(bodies(await tiered.readAll('%LMQ%room-3'))).toEqual(['m3', 'm23', 'm43']);
    expect(bodies(await tiered.readAll('%LMQ%room-3', 2))).toEqual(['m43']);
  });

  it('keep their inner batches', async () => {
    const tiered = await TieredGroup.start();
    const { group } = tiered;
    await group.createTopic('Batches', '+queue.type=BatchCQ');
    const header = { a: 'shop', b: 'Batches', c: 'TBW102', d: '1', e: '0', f: '0', g: '1', h: '0', m: 'true' };
    for (const from of [0, 3, 6]) {
      const batch = encodeBatch(numbered(3, from).map((body) => ({ body: Buffer.from(body), properties: '' })));
      const fields = { ...header, i: `UNIQ_KEY\u0001b${from}\u0002` };
      expect(await group.invoke(RequestCode.SEND_BATCH_MESSAGE, fields, batch)).toMatchObject({ code: 0 });
    }
    const pull = async () => {
      const { body, extFields } = await tiered.pull('Batches', 4, { maxMsgNums: '4' });
      return { body: Buffer.from(body ?? []), extFields };
    };
    const local = await pull();
    expect(local.extFields).toMatchObject({ nextBeginOffset: '6' });
    await group.expireLog();
    expect(await pull()).toEqual(local);
  });

  it('do not return after their topic was deleted and created again', async () => {
    const { tiered, group } = await archived();
    await group.send('Orders', 3, {}, { body: 'deleted' });
    await group.invoke(RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'Orders' });
    await group.createTopic('Orders');
    expect(await tiered.readAll('Orders')).toEqual([]);
    await group.send('Orders', 2, {}, { body: 'new' });
    await group.expireLog();
    expect(bodies(await tiered.readAll('Orders'))).toEqual(['new', 'new']);
  });

  it('include those of a topic that was created again before its deletion was confirmed', async () => {
    const tiered = await TieredGroup.start();
    const { group, cluster } = tiered;
    const client = new RawClient(cluster);
    await group.createTopic('Orders');
    await client.send('deleted');
    const header = { topic: 'Orders', defaultTopic: 'TBW102', readQueueNums: '1', writeQueueNums: '1', perm: '6' };
    const requests = [
      client.invoke(RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'Orders' }),
      client.invoke(RequestCode.UPDATE_AND_CREATE_TOPIC, { ...header, topicFilterType: 'SINGLE_TAG', order: 'false' }),
      client.beginSend('new'),
    ];
    expect((await settle(cluster, Promise.all(requests)))[2]).toMatchObject({
      code: 0,
      extFields: { queueOffset: '1' },
    });
    await group.expireLog();
    expect(bodies(await tiered.readAll('Orders', 1))).toEqual(['new']);
    expect((await tiered.pull('Orders', 0)).extFields).toMatchObject({ minOffset: '1' });
  });

  it('count towards the age of a consumer backlog', async () => {
    const { tiered, group } = await archived();
    await tiered.cluster.world.run(30_000);
    const { queues, host } = group.master.service!.core;
    expect(host.clock.wallMs() - queues.latestTimeAt('Orders', 0, 5)).toBeGreaterThanOrEqual(30_000);
    expect(queues.latestTimeAt('Orders', 0, 5)).toBeGreaterThanOrEqual(
      (await tiered.readAll('Orders'))[5]!.storeTimestamp,
    );
  });
});

describe('a request that waits for the object store', () => {
  const QUEUE = { consumerGroup: 'billing', topic: 'Orders', queueId: '0' };
  const PULL = { ...QUEUE, queueOffset: '30', maxMsgNums: '32', subscription: '*', subVersion: '0' };
  const RESET = { group: 'billing', topic: 'Orders', isForce: 'true' };

  it('does not overwrite an offset reset with the offset that it commits', async () => {
    const { tiered, group } = await archived();
    const client = new RawClient(tiered.cluster);
    await tiered.pull('Orders', 60);
    tiered.bucket.fault = 'slow';
    const pulled = client.invoke(RequestCode.PULL_MESSAGE, { ...PULL, sysFlag: '5', commitOffset: '30' });
    const reset = client.invoke(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, { ...RESET, timestamp: '0' });
    // The pull is told to come again, because its messages are from before the reset.
    expect(await settle(tiered.cluster, Promise.all([pulled, reset]))).toMatchObject([{ code: 20 }, { code: 0 }]);
    expect((await tiered.pull('Orders', 30)).extFields).toMatchObject({ nextBeginOffset: '0' });
    expect((await group.invoke(RequestCode.QUERY_CONSUMER_OFFSET, QUEUE)).extFields).toMatchObject({ offset: '0' });
  });

  it('does not reset the offsets of a topic that was created again meanwhile', async () => {
    const { tiered, group } = await archived();
    await tiered.pull('Orders', 60);
    tiered.bucket.fault = 'slow';
    const timestamp = String(group.master.service!.core.queues.earliestTime('Orders', 0) + 4000);
    const client = new RawClient(tiered.cluster);
    const reset = client.invoke(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, { ...RESET, timestamp });
    await settle(tiered.cluster, client.invoke(RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'Orders' }));
    await group.createTopic('Orders');
    expect(await settle(tiered.cluster, reset)).toMatchObject({ remark: expect.stringMatching(/deleted during/) });
    await group.send('Orders', 1, {}, { body: 'new' });
    expect(bodies(await tiered.readAll('Orders'))).toEqual(['new']);
  });

  it('is one of a limited number of queries by key', async () => {
    const { tiered } = await archived();
    const client = new RawClient(tiered.cluster);
    tiered.bucket.fault = 'slow';
    const query = () => client.invoke(RequestCode.QUERY_MESSAGE, { topic: 'Orders', key: 'm7', ...ALL_TIME });
    const responses = await settle(tiered.cluster, Promise.all(Array.from({ length: 40 }, query)));
    expect(responses.filter(({ code }) => code === ResponseCode.SYSTEM_BUSY)).toHaveLength(12);
    expect(bodiesOf(await settle(tiered.cluster, query()))).toEqual(['m7']);
  });
});

describe('a consumer is not moved', () => {
  const expectStuck = async (tiered: TieredGroup, remark: RegExp): Promise<void> => {
    for (const response of [await tiered.pull('Orders', 0), await pop(tiered)]) {
      expect(response).toMatchObject({ code: ResponseCode.SYSTEM_ERROR, remark: expect.stringMatching(remark) });
      expect(response.extFields['nextBeginOffset']).toBeUndefined();
    }
    expect(tiered.status()['tieredProblem']).toMatch(remark);
  };

  it('past new messages if it starts popping at the end while the object store is down', async () => {
    const { tiered, group } = await archived();
    // A topic's first group would be owed the archived messages.
    await pop(tiered, { consumerGroup: 'first' });
    await group.send('Orders', 1, {}, { body: 'm60' });
    tiered.bucket.fault = 'down';
    expect(bodiesOf(await pop(tiered, { initMode: '1' }))).toEqual(['m60']);
    await group.send('Orders', 2, {}, { body: 'new' });
    expect(bodiesOf(await pop(tiered, { initMode: '1' }))).toEqual(['new', 'new']);
  });

  it.each([
    ['down', /down/],
    ['hung', /no response from the object store in 2000 ms/],
    ['denied', /denied/],
  ] as const)('while the object store is %s', async (fault, remark) => {
    const { tiered } = await archived();
    tiered.bucket.fault = fault;
    await expectStuck(tiered, remark);
    tiered.bucket.fault = undefined;
    expect(bodies(await tiered.readAll('Orders'))).toEqual(numbered(60));
    expect(decodeMessages((await pop(tiered)).body!)[0]).toMatchObject({ queueOffset: 0 });
  });

  it.each([
    [
      'changed',
      /000000 fails its checksum/,
      (object: Buffer) => Buffer.from(object.toString('latin1').replace('m0', 'm9'), 'latin1'),
    ],
    ['truncated', /000000 has an incomplete frame/, (object: Buffer) => object.subarray(0, 600)],
    ['missing', /000000 is missing/, () => undefined],
  ])('past an object that is %s', async (_, remark, damage) => {
    allowErrorLogs(remark);
    const { tiered } = await archived();
    const { objects } = tiered.bucket;
    const [key, object] = [...objects].find(([name]) => name.endsWith(`${tiered.segments()[0]}/000000`))!;
    const damaged = damage(object);
    if (damaged === undefined) objects.delete(key);
    else objects.set(key, damaged);
    await expectStuck(tiered, remark);
    expect(bodies(await tiered.readAll('Orders', 30))).toEqual(numbered(30, 30));
    objects.set(key, object);
    expect(bodies(await tiered.readAll('Orders'))).toEqual(numbered(60));
  });
});

it('rejects reads at once while 3,584 of the topic wait for the object store, and serves them again afterwards', async () => {
  const tiered = await TieredGroup.start();
  const { group, bucket, cluster } = tiered;
  await group.createTopic('Orders');
  await group.send('Orders', 1, {}, { body: 'm0' });
  await group.expireLog();
  bucket.fault = 'hung';
  const { queues } = group.master.service!.core;
  for (let count = 0; count < 3584; count++) expect(() => queues.getMessages('Orders', 0, 0, 1, 1000)).toThrow();
  const beganMs = cluster.world.now();
  expect(await tiered.pull('Orders', 0)).toMatchObject({ code: ResponseCode.SYSTEM_BUSY });
  expect(cluster.world.now() - beganMs).toBeLessThan(1000);
  bucket.fault = undefined;
  await cluster.world.run(3000);
  expect(bodies(await tiered.readAll('Orders'))).toEqual(['m0']);
});

it('gives a user one share of the waiting reads, however many topics it has', async () => {
  const { group, bucket, cluster } = await TieredGroup.start();
  for (const topic of ['A', 'B']) {
    await group.createTopic(topic);
    await group.send(topic, 1);
  }
  await group.expireLog();
  bucket.fault = 'hung';
  const { queues } = group.master.service!.core;
  const rejected: string[] = [];
  const search = (topic: string, user: string): void =>
    void queues
      .offsetByTime(topic, 0, queues.earliestTime(topic, 0) + 1, 'LOWER', user)
      .catch(() => rejected.push(user));
  for (let count = 0; count < 3584; count++) search('A', 'hostile');
  search('B', 'hostile');
  search('A', 'honest');
  await cluster.world.run(100);
  expect(rejected).toEqual(['hostile']);
});
