import { encodeBatch } from '@batonmq/message';
import { RequestCode } from '@batonmq/remoting';
import { BrokerFixture } from './broker-fixture';

const { LOCK_BATCH_MQ, UPDATE_AND_CREATE_TOPIC_LIST, UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST } = RequestCode;

describe('an oversized request', () => {
  const broker = new BrokerFixture();
  beforeAll(() => broker.start());
  afterAll(() => broker.end());

  it.each([
    ['queues to lock', LOCK_BATCH_MQ, 10_000, (mqSet: object[]) => ({ consumerGroup: 'g', clientId: 'c', mqSet })],
    ['topics', UPDATE_AND_CREATE_TOPIC_LIST, 2000, (topicConfigList: object[]) => ({ topicConfigList })],
    ['groups', UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST, 2000, (groupConfigList: object[]) => ({ groupConfigList })],
  ])('%s: is rejected as a whole', async (_what, code, most, bodyOf) => {
    const items = Array.from({ length: most + 1 }, (_, at) => {
      const name = `a-name-of-usual-length-${at}`;
      return { topic: name, brokerName: 'broker-a', queueId: at, topicName: name, groupName: name };
    });
    const invoke = (list: object[]) => broker.invoke(code, {}, Buffer.from(JSON.stringify(bodyOf(list))));
    expect(await invoke(items)).toMatchObject({
      code: 1,
      remark: expect.stringContaining(`more than ${most} members`),
    });
    expect(await invoke(items.slice(1))).toMatchObject({ code: 0 });
  });

  it('a batch whose ids exceed the response size stores nothing', async () => {
    const batch = (count: number) =>
      encodeBatch(Array.from({ length: count }, () => ({ body: Buffer.from('x'), properties: '' })));
    const rejected = await broker.send('many', batch(7576), { batch: true });
    expect(rejected).toMatchObject({ code: 13, remark: expect.stringContaining('more than 7575 messages') });
    const taken = await broker.send('many', batch(7575), { batch: true });
    expect([taken.code, taken.extFields['queueOffset'], String(taken.extFields['msgId']).split(',').length]).toEqual([
      0,
      '0',
      7575,
    ]);
  });
});
