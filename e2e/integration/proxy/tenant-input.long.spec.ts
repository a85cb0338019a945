import { encodeBatch, pair, parseOffsetMessageId } from '@batonmq/message';
import { RequestCode, ResponseCode, writeJson, type OutgoingRequest, type RemotingCommand } from '@batonmq/remoting';
import { clientMemoryOf } from '@batonmq/remoting/internals';
import { settle } from '../support/raw-client';
import { queueOf, send, startTenants } from './tenants';

const { SUCCESS, SYSTEM_BUSY, MESSAGE_ILLEGAL, INVALID_PARAMETER } = ResponseCode;
const LITE = { topic: '+message.type=LITE', group: (user: string) => ({ '+lite.bind.topic': user }) };
const COMPLETE_REMOVE = 3;
const LONG = 'x'.repeat(20_000);
const BUDGET = 640 << 10;
const STORE = { mappedFileSizeCommitLog: String(4 << 20), maxMessageSize: String(1 << 20) };

const deadLetter = ({ extFields }: RemotingCommand, user = 'hostile'): OutgoingRequest => {
  const offset = parseOffsetMessageId(String(extFields['msgId'])).physicalOffset;
  return {
    code: RequestCode.CONSUMER_SEND_MSG_BACK,
    header: { offset, group: user, delayLevel: -1, originTopic: user },
  };
};
const poll = (user: string) => ({
  ...queueOf(user),
  invisibleTime: 60_000,
  pollTime: 0,
  bornTime: 0,
  attemptId: 'same',
});

describe('a tenant', () => {
  it('cannot stop replication with a property that ends like the CRC of a record', async () => {
    const { at, world, honest, hostile } = await startTenants({
      forceVerifyPropCRC: 'true',
      enabledAppendPropCRC: 'false',
    });
    // A copy keeps each name at its first position and drops DELAY, so the forged property becomes the last.
    const added = ['MSG_REGION', 'TRACE_ON', 'CLUSTER', 'RETRY_TOPIC', 'ORIGIN_MESSAGE_ID'];
    const properties = [...added, 'a__CRC32#', 'DELAY'].map((name) => pair(name, '0000000000')).join('');
    const header = { ...send('hostile', '').header, m: true };
    const body = encodeBatch([{ body: Buffer.alloc(1), properties }]);
    const sent = await hostile.invoke({ code: RequestCode.SEND_BATCH_MESSAGE, header, body });
    const copied = await hostile.invoke(deadLetter(sent));
    expect([copied.code, (await honest.invoke(send('honest', ''))).code]).toEqual([SUCCESS, SUCCESS]);
    await world.run(3000);
    expect(at.cluster.brokers.map(({ service }) => service?.store.maxOffsetInQueue('honest', 0))).toEqual([1, 1]);
  });

  it('cannot make a broker delete a path by naming it as an LMQ', async () => {
    const { at, hostile } = await startTenants({ enableLmq: 'true', enableMultiDispatch: 'true' });
    await at.user('hostile', { resource: 'Topic:%LMQ%own*', actions: ['All'], decision: 'Allow' });
    const remove = (topic: string) => hostile.invoke({ code: RequestCode.DELETE_TOPIC_IN_BROKER, header: { topic } });
    for (const separator of ['/', '\\']) {
      expect((await remove(['%LMQ%own', '..', '..', '..', 'commitlog'].join(separator))).code).toBe(INVALID_PARAMETER);
    }
    for (const end of ['\0', '\ud800', '单'.repeat(100)]) {
      expect((await remove(`%LMQ%own${end}`)).code).toBe(INVALID_PARAMETER);
    }
    expect((await remove('%LMQ%own.room')).code).toBe(SUCCESS);
  });

  it.each([0x80, 0x81, 0xc1])('cannot understate the size of an inner batch with the flags %i', async (f) => {
    const { hostile } = await startTenants(STORE, { topic: '+queue.type=BatchCQ', group: () => ({}) });
    const body = encodeBatch(Array.from({ length: 3 }, () => ({ body: Buffer.alloc(1), properties: '' })));
    const codeWith = async (count: string) => {
      const { code, header } = send('hostile', pair('INNER_NUM', count));
      return (await hostile.invoke({ code, header: { ...header, f }, body })).code;
    };
    expect([await codeWith('1'), await codeWith('3')]).toEqual([MESSAGE_ILLEGAL, SUCCESS]);
  });

  it('is charged for the lite topics of pipelined sends', async () => {
    const { hostile, world } = await startTenants({ maxLmqEntries: '16' }, LITE);
    const sends = Array.from({ length: 20 }, (_, n) => hostile.start(send('hostile', pair('__LITE_TOPIC', `t${n}`))));
    await world.run(1000);
    expect((await Promise.all(sends)).filter(({ code }) => code === SUCCESS)).toHaveLength(14);
  });

  it('is charged for the offsets that a slave commits for it', async () => {
    const { at, hostile, world } = await startTenants(STORE);
    await hostile.invoke(send('hostile', ''));
    const { master, brokers } = at.cluster;
    const charge = jest.spyOn(master!.service!.core.limits.offsets, 'charge');
    const header = { ...queueOf('hostile'), queueOffset: 0, sysFlag: 5, commitOffset: 1, subscription: '*' };
    await at.invoke(
      'hostile',
      { code: RequestCode.PULL_MESSAGE, header },
      brokers.find((one) => one !== master)?.address,
    );
    await world.run(500);
    expect(charge.mock.calls.map(([user]) => user)).toEqual(['hostile']);
  });
});

describe('a tenant cannot stall the event loop', () => {
  it('with a recall that has many targets', async () => {
    const { at, hostile } = await startTenants(STORE);
    const { store, core } = at.cluster.master!.service!;
    const timer = pair('UNIQ_KEY', 'K') + pair('TIMER_DELIVER_MS', String(core.host.clock.wallMs() + 60_000));
    for (let count = 0; count < 10; count++) await hostile.invoke(send('hostile', timer));
    const query = jest.spyOn(store, 'keyQuery');
    const { code } = await hostile.invoke(send('hostile', timer + pair('TIMER_DEL_UNIQKEY', 'hostile+K')));
    expect([code, query.mock.calls.length]).toEqual([SUCCESS, 2]);
  });

  it('with names that are too long to be hashed', async () => {
    const { hostile } = await startTenants({});
    const body = writeJson({ clientID: 'c', producerDataSet: [{ groupName: LONG }] });
    expect((await hostile.invoke({ code: RequestCode.HEART_BEAT, body })).code).not.toBe(SUCCESS);
  });

  it('with renewals of large messages that expire together', async () => {
    const { at, hostile, world } = await startTenants({ ...STORE, mappedFileSizeCommitLog: String(32 << 20) });
    const { store, core } = at.cluster.master!.service!;
    for (let count = 0; count < 8; count++) await hostile.invoke(send('hostile', '', 1 << 20));
    const dueMs = core.host.clock.wallMs() + 4000;
    for (let offset = 0; offset < 8; offset++) {
      const invisibleTime = dueMs - core.host.clock.wallMs();
      const header = { ...queueOf('hostile'), offset, extraInfo: '0 1 1 0 0 broker-a 0 0', invisibleTime };
      await hostile.invoke({ code: RequestCode.CHANGE_MESSAGE_INVISIBLETIME, header });
      await world.run(2);
    }
    const sizesMb = new Set<number>();
    await at.cluster.until('all are revived', 20_000, () => sizesMb.add(store.log.maxOffset() >> 20).has(16));
    expect(sizesMb.size).toBe(9);
  });
});

describe('a tenant cannot fill the memory', () => {
  it('by asking for queues that its compacted topic does not have', async () => {
    const { at, hostile } = await startTenants({}, { topic: '+cleanup.policy=COMPACTION', group: () => ({}) });
    const list = jest.spyOn(at.cluster.master!.service!.core.host.files, 'list');
    for (const queueId of [-777, 777]) {
      expect(
        (await hostile.invoke({ code: RequestCode.GET_MIN_OFFSET, header: { topic: 'hostile', queueId } })).code,
      ).toBe(SUCCESS);
    }
    expect(list.mock.calls.filter(([path]) => path.endsWith('777'))).toEqual([]);
  });

  it("with its own consumers' responses to a status request", async () => {
    const { at, hostile } = await startTenants({ maxClientMemoryBytes: String(168 << 20) });
    await at.user(
      'hostile',
      ...['Topic:hostile', 'Group:hostile'].map((resource) => ({
        resource,
        actions: ['Sub', 'Get'],
        decision: 'Allow',
      })),
    );
    await hostile.invoke({
      code: RequestCode.HEART_BEAT,
      body: writeJson({ clientID: 'c', consumerDataSet: [{ groupName: 'hostile' }] }),
    });
    const paddings = [...[2 << 20, 600_000, 600_000].map((size) => 'x'.repeat(size)), Array(50_000).fill(0)];
    hostile.client.handle(RequestCode.GET_CONSUMER_STATUS_FROM_CLIENT, () => ({
      code: SUCCESS,
      body: writeJson({ padding: paddings.shift() }),
    }));
    const ask = {
      code: RequestCode.INVOKE_BROKER_TO_GET_CONSUMER_STATUS,
      header: { topic: 'hostile', group: 'hostile' },
    };
    for (const code of [SYSTEM_BUSY, SUCCESS, SUCCESS]) expect((await hostile.invoke(ask)).code).toBe(code);
    expect((await hostile.invoke(ask)).remark).toContain('10000');
  });

  it('of a proxy with text that a response repeats for every queue', async () => {
    const { at } = await startTenants({});
    const route = (resourceNamespace: string, count: number) =>
      at.client('hostile').invoke('QueryRoute', {
        topic: { name: 'hostile', resourceNamespace },
        endpoints: { addresses: Array(count).fill({ host: '192.168.100.100', port: 8081 }) },
      });
    expect([await route('shop', 64), await route(LONG, 1), await route('', 1000)]).toEqual([
      'OK',
      'ILLEGAL_TOPIC',
      'BAD_REQUEST',
    ]);
  });

  it('with the names in traffic counters', async () => {
    const { at, hostile } = await startTenants(STORE);
    await hostile.invoke(deadLetter(await hostile.invoke(send('hostile', pair('RETRY_TOPIC', LONG)))));
    const counted = [...(at.cluster.master?.service?.core.traffic.deadLettered ?? [])];
    expect(counted.map(({ topic }) => topic.length)).toEqual([0]);
  });

  it('with the keys of delete markers, or with text that grows in the snapshots of transactions and locks', async () => {
    const { at, hostile, world } = await startTenants(STORE);
    const marker = (key: string): string => pair('TIMER_DELAY_SEC', '60') + pair('TIMER_DEL_UNIQKEY', key);
    const half = (group: string): string => pair('TRAN_MSG', 'true') + pair('PGROUP', group);
    const escaped = '\u0003'.repeat(200);
    const codes = [];
    for (const properties of [
      marker(LONG),
      marker('a') + pair('batondeletecrc', LONG),
      marker('a') + half('p'),
      half(escaped),
    ]) {
      codes.push((await hostile.invoke(send('hostile', properties))).code);
    }
    expect(codes).toEqual(Array(4).fill(MESSAGE_ILLEGAL));
    expect((await hostile.invoke(send('hostile', marker('a')))).code).toBe(SUCCESS);

    const header = { ...poll('hostile'), order: true, attemptId: escaped };
    expect((await hostile.invoke({ code: RequestCode.POP_MESSAGE, header })).code).toBe(INVALID_PARAMETER);
    const { core, store } = at.cluster.master?.service ?? {};
    const mqSet = [{ topic: 'hostile', brokerName: core?.config.brokerName, queueId: 0 }];
    for (const [consumerGroup, clientId, records] of [
      ['hostile', escaped, 0],
      [`%RETRY%hostile+${escaped}`, 'c', 0],
      ['hostile', 'c', 1],
    ]) {
      const body = writeJson({ consumerGroup, clientId, mqSet });
      await hostile.invoke({ code: RequestCode.LOCK_BATCH_MQ, body });
      await world.run(500);
      expect(store?.maxOffsetInQueue('rmq_sys_QUEUE_LOCKS', 0)).toBe(records);
      await hostile.invoke({ code: RequestCode.UNLOCK_BATCH_MQ, body });
    }
  });

  it.each<[string, (sent: RemotingCommand, user: string) => OutgoingRequest]>([
    ['send-backs', deadLetter],
    ['ordered pops', (_, user) => ({ code: RequestCode.POP_MESSAGE, header: { ...poll(user), order: true } })],
    [
      'lite pops',
      (_, user) => ({ code: RequestCode.POP_LITE_MESSAGE, header: { ...poll(user), clientId: 'c', maxMsgNum: 1 } }),
    ],
  ])('with the messages that %s hold until they are replicated', async (name, requestOf) => {
    const isLite = name === 'lite pops';
    const tenants = await startTenants(
      { ...STORE, slaveTimeout: '30000', maxClientMemoryBytes: String(128 << 20) },
      isLite ? LITE : undefined,
    );
    const { cluster } = tenants.at;
    const prepare = async (user: 'honest' | 'hostile') => {
      const { invoke, start } = tenants[user];
      const subscriptionSet = [{ action: 'PARTIAL_ADD', clientId: 'c', topic: user, group: user, liteTopicSet: ['a'] }];
      if (isLite) await invoke({ code: RequestCode.LITE_SUBSCRIPTION_CTL, body: writeJson({ subscriptionSet }) });
      const sent = await invoke(send(user, isLite ? pair('__LITE_TOPIC', 'a') : '', 1 << 20));
      return () => start(requestOf(sent, user)).then(({ code }) => code);
    };
    const honest = await prepare('honest');
    const hostile = await prepare('hostile');
    await tenants.world.run(100);
    cluster.brokers.find((one) => one !== cluster.master)?.machine.freeze(500);
    const codes = await settle(cluster, Promise.all([...Array.from({ length: 40 }, hostile), honest()]));
    expect(codes.pop()).toBe(SUCCESS);
    expect(new Set(codes)).toEqual(new Set([SUCCESS, SYSTEM_BUSY]));
    expect(codes.filter((code) => code === SUCCESS).length).toBeLessThanOrEqual(32);
    expect(await settle(cluster, hostile())).toBe(SUCCESS);
  });

  it.each([
    ['removals', 1],
    ['full lists', 2],
  ])('of a proxy with %s of lite topics', async (_, greedyAction) => {
    const { at } = await startTenants({}, LITE);
    clientMemoryOf(at.proxy.host).state.capacity = BUDGET;
    const liteTopicSet = Array.from({ length: 500 }, (_, n) => `room${n}`);
    const sync = (name: string, clientId: string, action = greedyAction) =>
      at
        .client(name, clientId)
        .invoke('SyncLiteSubscription', { action, topic: { name }, group: { name }, liteTopicSet });
    const outcomes = new Set();
    for (let count = 0; count < 10; count++) outcomes.add(await sync('hostile', `c${count}`));
    expect([...outcomes, await sync('honest', 'c')]).toEqual(['OK', 'TOO_MANY_REQUESTS', 'OK']);
    for (let count = 0; count < 10; count++) await sync('hostile', `c${count}`, COMPLETE_REMOVE);
    expect(await sync('hostile', 'again')).toBe('OK');
  });
});
