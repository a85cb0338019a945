import { Requests } from '@batonmq/protocol';
import { RequestCode, ResponseCode, RemotingClient, writeJson } from '@batonmq/remoting';
import { BrokerFixture } from './broker-fixture';

describe('group and topic settings', () => {
  const broker = new BrokerFixture();
  const other = new RemotingClient(broker.host);
  const heard: string[] = [];

  beforeAll(async () => {
    broker.client.handle(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED, ({ extFields }) => {
      heard.push(String(extFields['consumerGroup']));
      return undefined;
    });
    await broker.start();
    await createTopic(undefined);
  });
  afterAll(async () => {
    await other.stop();
    await broker.end();
  });

  const createTopic = (attributes: string | undefined, topic = 'Orders') => {
    const queues = { readQueueNums: 1, writeQueueNums: 1, perm: 6, topicSysFlag: 0, order: false };
    const about = { topic, defaultTopic: 'TBW102', topicFilterType: 'SINGLE_TAG', attributes };
    return broker.invoke(
      RequestCode.UPDATE_AND_CREATE_TOPIC,
      Requests.UpdateAndCreateTopic.header.encode({ ...queues, ...about }),
    );
  };
  const createGroup = (groupName: string, settings: object) =>
    broker.invoke(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, writeJson({ groupName, ...settings }));
  const heartbeat = async (groupName: string, messageModel: string, client = broker.client): Promise<void> => {
    const subscriptionDataSet = [{ topic: 'Orders', subString: '*', subVersion: 1 }];
    const body = writeJson({ clientID: 'c', consumerDataSet: [{ groupName, messageModel, subscriptionDataSet }] });
    const request = { code: RequestCode.HEART_BEAT, body };
    expect((await client.invoke(`127.0.0.1:${broker.port}`, request, 30_000)).code).toBe(0);
  };

  it.each([
    ['BROADCASTING', false, ResponseCode.NO_PERMISSION],
    ['BROADCASTING', true, ResponseCode.PULL_NOT_FOUND],
    ['CLUSTERING', false, ResponseCode.PULL_NOT_FOUND],
  ] as const)('%s with consumeBroadcastEnable=%s: a pull returns %s', async (model, allowed, code) => {
    const group = `${model}-${allowed}`;
    await createGroup(group, { consumeBroadcastEnable: allowed });
    await heartbeat(group, model);
    expect((await broker.pull('Orders', 0, { group, asTold: { subVersion: 1 } })).code).toBe(code);
  });

  it('members are notified of changes unless notifyConsumerIdsChangedEnable=false', async () => {
    await createGroup('told', {});
    await createGroup('untold', { notifyConsumerIdsChangedEnable: false });
    heard.length = 0;
    for (const group of ['untold', 'told']) {
      await heartbeat(group, 'CLUSTERING');
      await heartbeat(group, 'CLUSTERING', other);
    }
    // Earlier notifications arrive before this response.
    await heartbeat('told', 'CLUSTERING');
    expect(heard).toEqual(['told', 'told']);
  });

  it.each([
    ['+message.type=FIFO', 0, ''],
    ['-message.type', 0, ''],
    ['+message.type=Other', 1, 'message.type=Other: expected UNSPECIFIED or NORMAL or'],
    ['+reserve.time=3', 0, ''],
    ['+reserve.time=3h', 1, 'reserve.time=3h: expected an integer'],
    ['+retention.ms=3', 1, 'unsupported attribute "retention.ms"'],
    ['+queue.type=SimpleCQ', 0, ''],
    ['+queue.type=BatchCQ', 1, 'queue.type of the topic Orders cannot be changed'],
    ['queue.type=BatchCQ', 1, 'must be +key=value or -key'],
  ])('the attribute %s of a topic: %s', async (attributes, code, remark) => {
    const response = await createTopic(attributes);
    expect([response.code, response.remark ?? '']).toEqual([code, expect.stringContaining(remark)]);
  });

  it('validates attributes in topic lists and of groups', async () => {
    const create = (attributes: object) => {
      const topicConfigList = [{ topicName: 'Batches', attributes }];
      return broker.invoke(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, {}, writeJson({ topicConfigList }));
    };
    expect((await create({ '+retention.ms': '3' })).code).toBe(ResponseCode.SYSTEM_ERROR);
    for (const form of ['+queue.type', 'queue.type']) {
      expect((await create({ [form]: 'BatchCQ' })).code).toBe(ResponseCode.SUCCESS);
    }
    expect((await create({ '-queue.type': '' })).code).toBe(ResponseCode.SYSTEM_ERROR);
    expect((await createGroup('told', { attributes: { '+a': 'b' } })).remark).toContain('"+a"');
  });
});
