import { decodeMessages, pair, parseOffsetMessageId, HALF_TOPIC, SCHEDULE_TOPIC, TIMER_TOPIC } from '@batonmq/message';
import { RequestCode, ResponseCode, writeJson, type OutgoingRequest } from '@batonmq/remoting';
import { queueOf, send, startTenants } from './tenants';

const { SUCCESS, INVALID_PARAMETER, NO_PERMISSION, SYSTEM_ERROR } = ResponseCode;

const reply = (address: string): OutgoingRequest => ({
  ...send('replies', pair('REPLY_TO_CLIENT', address)),
  code: RequestCode.SEND_REPLY_MESSAGE_V2,
});

describe("a tenant who reports another's client id", () => {
  it('cannot take the replies from a registered producer, even next to Java brokers', async () => {
    const { honest, hostile } = await startTenants({ haTrustedAddresses: '192.0.2.9' });
    await hostile.join('other', 'older');
    await honest.join('shop', 'newer');
    await hostile.join('shop', 'older');
    await honest.invoke(reply('shop'));
    expect([honest.pushed, hostile.pushed]).toEqual([['replies'], []]);
  });

  it('receives no reply, even if it was first', async () => {
    const { honest, hostile, connect } = await startTenants({});
    await hostile.join('shop', 'p');
    await hostile.invoke(send('hostile', pair('REPLY_TO_CLIENT', 'shop#user=honest')));
    expect((await honest.invoke(reply('shop#user=honest'))).code).toBe(SYSTEM_ERROR);

    await honest.invoke(send('honest', pair('REPLY_TO_CLIENT', 'shop')));
    const pull = { queueOffset: 0, sysFlag: 6, commitOffset: 0, subscription: '*', subVersion: 0 };
    const header = { ...queueOf('honest'), ...pull, suspendTimeoutMillis: 1000 };
    const { body = Buffer.alloc(0) } = await honest.invoke({ code: RequestCode.PULL_MESSAGE, header });
    const address = decodeMessages(body)[0]?.properties.get('REPLY_TO_CLIENT') ?? '';
    await hostile.join(address, 'q');
    await honest.invoke(reply(address));
    const reconnected = connect('honest');
    await reconnected.join('shop', 'p');
    await honest.invoke(reply(address));
    expect([honest.pushed, reconnected.pushed, hostile.pushed]).toEqual([['replies'], ['replies'], []]);
  });
});

describe("a tenant whose group is named like another's pop retry topic", () => {
  const SHARED = '%RETRY%honest_honest';
  const pop: OutgoingRequest = {
    code: RequestCode.POP_MESSAGE,
    header: { ...queueOf('honest'), queueId: -1, invisibleTime: 1000, pollTime: 0, bornTime: 0, initMode: 0 },
  };

  async function share(group: string) {
    const tenants = await startTenants({});
    await tenants.at.operate(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, { groupName: group });
    await tenants.at.user('hostile', { resource: `Group:${group}`, actions: ['All'], decision: 'Allow' });
    return tenants;
  }

  const wholeTopicRequests = (topic: string): OutgoingRequest[] => [
    {
      code: RequestCode.QUERY_MESSAGE,
      header: { topic, key: 'order', maxNum: 8, beginTimestamp: 0, endTimestamp: Number.MAX_SAFE_INTEGER },
    },
    {
      code: RequestCode.UPDATE_AND_CREATE_TOPIC,
      header: { topic, defaultTopic: 'TBW102', readQueueNums: 1, writeQueueNums: 1, perm: 2 },
    },
    { code: RequestCode.DELETE_TOPIC_IN_BROKER, header: { topic } },
  ];

  it('cannot query, change or delete that topic', async () => {
    const { honest, hostile, world } = await share('honest_honest');
    await honest.invoke(send('honest', pair('KEYS', 'order')));
    expect((await honest.invoke(pop)).code).toBe(SUCCESS);
    await world.run(10_000);
    for (const request of wholeTopicRequests(SHARED)) {
      expect(await hostile.invoke(request)).toMatchObject({
        code: NO_PERMISSION,
        remark: expect.stringContaining('Group:honest ('),
      });
    }
    expect((await honest.invoke(pop)).code).toBe(SUCCESS);
  });

  it('manages a retry topic that is not shared', async () => {
    const { hostile } = await share('honest_nothing');
    for (const request of wholeTopicRequests('%RETRY%honest_nothing')) {
      expect((await hostile.invoke(request)).code).not.toBe(NO_PERMISSION);
    }
  });

  it('cannot prepare that topic to drop retries', async () => {
    const { at, honest, world } = await startTenants({});
    const create = (more: Record<string, string | number>): OutgoingRequest => ({
      code: RequestCode.UPDATE_AND_CREATE_TOPIC,
      header: { topic: SHARED, defaultTopic: 'TBW102', readQueueNums: 0, writeQueueNums: 0, perm: 0, ...more },
    });
    await at.user(
      'honest',
      ...['Topic:honest', 'Group:honest*'].map((resource) => ({ resource, actions: ['All'], decision: 'Allow' })),
    );
    for (const more of [{ attributes: '+cleanup.policy=COMPACTION' }, { readQueueNums: 1025 }] as Record<
      string,
      string | number
    >[]) {
      expect((await honest.invoke(create(more))).code).toBe(INVALID_PARAMETER);
    }
    expect((await honest.invoke(create({}))).code).toBe(SUCCESS);
    await honest.invoke(send('honest', ''));
    expect((await honest.invoke(pop)).code).toBe(SUCCESS);
    await world.run(10_000);
    expect((await honest.invoke(pop)).code).toBe(SUCCESS);
  });

  it('cannot send messages to the other group', async () => {
    const { honest, hostile, world } = await share('honest_honest');
    for (const properties of ['', pair('1ST_POP_TIME', '1'), pair('DELAY', '1')]) {
      expect((await hostile.invoke(send(SHARED, properties))).code).toBe(SUCCESS);
    }
    await world.run(3000);
    expect((await honest.invoke(pop)).body).toBeUndefined();
  });
});

describe('a tenant cannot use up', () => {
  it('the frames that carry offsets and groups', async () => {
    const { at, hostile } = await startTenants({});
    await at.user(
      'hostile',
      ...['Topic:hostile', 'Group:hostile'].map((resource) => ({ resource, actions: ['All'], decision: 'Allow' })),
    );
    const commit = (queueId: number) =>
      hostile.invoke({
        code: RequestCode.UPDATE_CONSUMER_OFFSET,
        header: { ...queueOf('hostile'), queueId, commitOffset: 0 },
      });
    expect((await commit(0)).code).toBe(SUCCESS);
    for (const queueId of [-1, 16]) expect((await commit(queueId)).code).toBe(INVALID_PARAMETER);
    for (const settings of [{ retryQueueNums: 1025 }, { groupRetryPolicy: { type: 'x'.repeat(8000) } }]) {
      const body = writeJson({ groupName: 'hostile', ...settings });
      expect((await hostile.invoke({ code: RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, body })).code).toBe(
        INVALID_PARAMETER,
      );
    }
  });

  it('transactions, timers or LMQs with the copies of dead letters and replies', async () => {
    const { at, hostile, world } = await startTenants({ enableLmq: 'true', enableMultiDispatch: 'true' });
    const { store, core } = at.cluster.master?.service ?? {};
    const half = pair('TRAN_MSG', 'true') + pair('PGROUP', 'nobody');
    const retried = send('hostile', half + pair('DELAY', '0'));
    const { extFields } = await hostile.invoke({ ...retried, header: { ...retried.header, j: 1 } });
    const offset = parseOffsetMessageId(String(extFields['msgId'])).physicalOffset;
    const header = { offset, group: 'hostile', delayLevel: -1, originTopic: 'hostile' };
    expect((await hostile.invoke({ code: RequestCode.CONSUMER_SEND_MSG_BACK, header })).code).toBe(SUCCESS);
    await at.user('hostile', { resource: 'Topic:%LMQ%other', actions: ['Pub'], decision: 'Allow' });
    await hostile.join('me', 'p');
    const replyTopic = `${core?.config.brokerClusterName}_REPLY_TOPIC`;
    for (const more of [
      half,
      pair('DELAY', '9'),
      pair('TIMER_DELAY_SEC', '60'),
      pair('INNER_MULTI_DISPATCH', '%LMQ%other'),
    ]) {
      await hostile.invoke({
        ...send(replyTopic, pair('REPLY_TO_CLIENT', 'me#user=hostile') + more),
        code: RequestCode.SEND_REPLY_MESSAGE_V2,
      });
    }
    await world.run(500);
    const counts = ['%DLQ%hostile', replyTopic, HALF_TOPIC, TIMER_TOPIC, '%LMQ%other'].map((topic) =>
      store?.maxOffsetInQueue(topic, 0),
    );
    expect([...counts, store?.maxOffsetInQueue(SCHEDULE_TOPIC, 8)]).toEqual([1, 4, 0, 0, 0, 0]);
  });

  it('the bytes of a round of transaction checks', async () => {
    const store = { mappedFileSizeCommitLog: String(32 << 20), maxMessageSize: String(4 << 20) };
    const { honest, hostile, world } = await startTenants(store);
    const half = (group: string): string => pair('TRAN_MSG', 'true') + pair('PGROUP', group);
    for (let count = 0; count < 6; count++) {
      expect((await hostile.invoke(send('hostile', half('large'), 3 << 20))).code).toBe(SUCCESS);
    }
    await honest.invoke(send('honest', half('small')));
    await world.run(1000);
    await hostile.join('hostile', 'large');
    await honest.join('honest', 'small');
    await world.run(2500);
    expect([hostile.pushed[0], honest.pushed[0]]).toEqual(['hostile', 'honest']);
  });
});
