import { RequestCode } from '@batonmq/remoting';
import { ACL, PopScenario, bodies } from '../../support/pop-scenario';

describe.each([
  ['pop', false, {}],
  ['buffered pop', false, { enablePopBufferMerge: 'true' }],
  ['FIFO pop', true, {}],
])('with a %s in flight', (_kind, order, keys) => {
  const start = async (brokers: number) => {
    const at = await PopScenario.start(keys, brokers);
    for (const body of 'abc') await at.send(body);
    return { at, held: await at.pop({ order, invisibleTime: 6000 }) };
  };

  it.each([1, 2])('a reset redelivers each message once, despite a late ack (%d brokers)', async (brokers) => {
    const { at, held } = await start(brokers);
    await at.reset(0);
    await at.ack(held[0]);
    if (brokers > 1) await at.loseMaster('kill');
    expect(await at.drain(500, { order })).toEqual(['a', 'b', 'c']);
    expect(await at.drain(12_000, { order })).toEqual([]);
  });

  it('a reset into the batch redelivers the rest of it once', async () => {
    const at = await PopScenario.start(keys);
    for (const body of 'abc') await at.send(body);
    await at.pop({ order, invisibleTime: 6000 });
    await at.reset(1);
    expect((await at.drain(15_000, { order })).filter((body) => body !== 'a')).toEqual(['b', 'c']);
  });

  it.each([1, 2])('a recreated topic delivers its new messages once (%d brokers)', async (brokers) => {
    const { at } = await start(brokers);
    await at.ok(RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'Orders' });
    await at.createTopic('Orders');
    for (const body of 'xyz') await at.send(body);
    if (brokers > 1) await at.loseMaster('kill');
    expect(await at.drain(500, { order })).toEqual(['x', 'y', 'z']);
    expect(await at.drain(12_000, { order })).toEqual([]);
  });
});

describe('a pending retry', () => {
  const start = async (keys = {}) => {
    const at = await PopScenario.start(keys);
    await at.send('poison');
    await at.pop();
    await at.pass(8000);
    return at;
  };

  it.each([true, false])('is deleted with its topic if clearRetryTopicWhenDeleteTopic is %s', async (clears) => {
    const at = await start({ clearRetryTopicWhenDeleteTopic: String(clears) });
    await at.ok(RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'Orders' });
    expect((await at.invoke(RequestCode.GET_TOPIC_CONFIG, { topic: '%RETRY%billing_Orders' })).code).toBe(
      clears ? 17 : 0,
    );
    await at.createTopic('Orders');
    expect(await at.drain(1000)).toEqual(clears ? [] : ['poison']);
  });

  it.each([
    [true, 0],
    [false, 1],
  ])(
    'after deleting the group with cleanOffset=%s, the message has %d reconsumes',
    async (cleanOffset, reconsumeTimes) => {
      const at = await start();
      await at.ok(RequestCode.DELETE_SUBSCRIPTIONGROUP, { groupName: 'billing', cleanOffset });
      expect(await at.pop()).toMatchObject([{ reconsumeTimes }]);
    },
  );
});

describe('groups whose retry topics have the same name', () => {
  const RETRY = '%RETRY%shop_eu_Orders';
  const first = { consumerGroup: 'shop', topic: 'eu_Orders' };
  const second = { consumerGroup: 'shop_eu', topic: 'Orders' };
  let at: PopScenario;
  beforeEach(async () => {
    at = await PopScenario.start(ACL);
    await at.createTopic('eu_Orders');
    for (const consumer of [first, second]) {
      await at.send(consumer.topic, {}, { b: consumer.topic });
      await at.pop(consumer);
      await at.pass(8000);
    }
  });

  it('each get only their own retries', async () => {
    await at.send('pulled', { RETRY_TOPIC: 'Other' }, { b: RETRY });
    expect(bodies(await at.pop(first))).toEqual(['eu_Orders']);
    expect(bodies(await at.pop(second))).toEqual(['Orders']);
    expect(await at.pull(RETRY, 'shop_eu_Orders')).toEqual(['pulled']);
  });

  it("cannot reach the other's retries with a forged request", async () => {
    const [secret] = await at.pop(first);
    await at.subscribeAs('guest', 'Topic:Orders', 'Group:shop_eu');
    const receipt = { ...secret?.receipt, consumerGroup: 'shop_eu' };
    await expect(at.deadLetter(secret && { ...secret, receipt })).rejects.toThrow('with 16');
    await at.ok(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, { ...receipt, invisibleTime: 0 });
    expect(await at.drain(8000, second)).toEqual(['Orders']);
  });

  it("keep their retries when the other's topic is deleted", async () => {
    await at.ok(RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'eu_Orders' });
    await at.createTopic('eu_Orders');
    expect([await at.drain(500, first), await at.drain(500, second)]).toEqual([[], ['Orders']]);
  });
});

describe('a pull group whose retry topic is that of a pop group', () => {
  const group = 'billing_Orders';
  const topic = '%RETRY%billing_Orders';
  const start = async () => {
    const at = await PopScenario.start({ messageDelayLevel: '1s' });
    await at.ok(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, { groupName: group });
    return at;
  };

  it("is deleted without the other's retries", async () => {
    const at = await start();
    await at.send('retried');
    await at.pop();
    await at.pass(8000);
    await at.ok(RequestCode.DELETE_SUBSCRIPTIONGROUP, { groupName: group, cleanOffset: true });
    await expect(at.ok(RequestCode.DELETE_TOPIC_IN_BROKER, { topic })).rejects.toThrow('retries of the group billing');
    expect(await at.drain(1000)).toEqual(['retried']);
  });

  it('does not leak a message that claims to have been popped', async () => {
    const at = await start();
    await at.createTopic('Secrets');
    await at.send('secret', { '1ST_POP_TIME': '1' }, { b: 'Secrets' });
    const [popped] = await at.pop({ topic: 'Secrets', consumerGroup: 'auditors' });
    await at.ok(RequestCode.CONSUMER_SEND_MSG_BACK, { group, offset: popped?.message.physicalOffset, delayLevel: 0 });
    await at.send('secret', { '1ST_POP_TIME': '1', RETRY_TOPIC: 'Secrets' }, { b: topic });
    expect(await at.drain(3000)).toEqual([]);
    expect(await at.pull(topic, group)).toEqual(['secret', 'secret']);
  });
});
