import { RequestCode } from '@batonmq/remoting';
import { pair, parseOffsetMessageId } from '@batonmq/message';
import { encodeRecallHandle } from '../src/capabilities/recall/recall';
import { clientBatch } from './broker-fixture';
import { AuthBrokerFixture } from './auth-broker-fixture';

const light = (names: string): string => pair('INNER_MULTI_DISPATCH', names);
const DELAYED = pair('DELAY', '1');

describe('properties that refer to an unauthorized topic', () => {
  const work = new AuthBrokerFixture({ enableLmq: 'true', enableMultiDispatch: 'true' });
  const send = async (user: string, topic: string, body: string, properties: string): Promise<number> =>
    (await work.as(user).send(topic, body, { properties })).code;

  beforeAll(async () => {
    await work.start();
    await work.allow('shop', ['Topic:orders', 'Topic:%LMQ%shop*', 'Group:readers']);
    await send('shop', 'orders', 'first', '');
  });
  afterAll(() => work.end());

  it('cannot recall its timer messages', async () => {
    const due = pair('TIMER_DELIVER_MS', String(work.host.clock.wallMs() + 2500));
    await send('admin', 'bills', 'a bill', due + pair('UNIQ_KEY', 'id'));
    await send('shop', 'orders', 'marker', due + pair('TIMER_DEL_UNIQKEY', 'bills+id') + pair('REAL_TOPIC', 'bills'));
    await send('admin', 'bills', 'last', due);
    expect(await work.bodiesBeforeLast('bills')).toEqual(['a bill']);
  });

  it('cannot redirect a delayed message, even if injected into a topic name', async () => {
    await send('shop', 'orders', 'named', DELAYED + pair('REAL_TOPIC', 'wages'));
    await send('shop', '%LMQ%shop\u0002REAL_TOPIC\u0001wages', 'hidden', DELAYED);
    await send('admin', 'wages', 'last', DELAYED);
    expect(await work.bodiesBeforeLast('wages')).toEqual([]);
  });

  it('require Pub permission on every LMQ', async () => {
    expect(await send('shop', 'orders', 'x', light('%LMQ%shop-1,%LMQ%shop-2'))).toBe(0);
    expect(await send('shop', 'orders', 'x', light('%LMQ%shop-1,%LMQ%bank'))).toBe(16);
    expect(await send('shop', 'orders', 'x', DELAYED + light('%LMQ%shop-1') + light('%LMQ%bank'))).toBe(16);
    const short = { b: 'orders', i: light('%LMQ%bank'), topic: '%RETRY%readers', properties: 'a' };
    const long = { topic: 'orders', properties: light('%LMQ%bank'), b: '%RETRY%readers', i: 'a' };
    for (const code of [RequestCode.SEND_BATCH_MESSAGE, RequestCode.SEND_REPLY_MESSAGE_V2]) {
      expect((await work.invoke(code, short)).code).toBe(16);
    }
    for (const code of [RequestCode.SEND_MESSAGE, RequestCode.SEND_REPLY_MESSAGE]) {
      expect((await work.invoke(code, long)).code).toBe(16);
    }
  });

  it('do not dispatch a retry message to an LMQ', async () => {
    const properties = light('%LMQ%vault');
    const batch = await work.as('shop').send('orders', clientBatch(['of a batch'], properties), { batch: true });
    expect([batch.code, batch.remark]).toEqual([13, expect.stringContaining('send them one by one')]);
    const first = await work.as('admin').send('orders', 'first', { properties });
    await work.pullSome('orders', Number(first.extFields['queueOffset']));
    const offset = String(parseOffsetMessageId(String(first.extFields['msgId'])).physicalOffset);
    const back = { offset, group: 'readers', delayLevel: '-1', originTopic: 'orders' };
    expect((await work.invoke(RequestCode.CONSUMER_SEND_MSG_BACK, back)).code).toBe(0);
    expect((await work.send('%RETRY%readers', 'buried', { properties, reconsumeTimes: 99 })).code).toBe(0);
    await send('shop', '%RETRY%readers', 'a half', properties + pair('TRAN_MSG', 'true') + pair('PGROUP', 'p'));
    await send('admin', 'orders', 'last', properties);
    expect(await work.bodiesBeforeLast('%LMQ%vault')).toEqual(['first']);
  });

  it('cannot be injected through recall fields', async () => {
    const hidden = `x\u0002${DELAYED}${light('%LMQ%safe')}`;
    const handle = { topic: 'orders', brokerName: 'broker-a', dueMs: work.host.clock.wallMs() + 600_000 };
    const recall = (producerGroup: string, uniqueKey: string): Promise<unknown> => {
      const recallHandle = encodeRecallHandle({ ...handle, uniqueKey });
      return work.as('shop').invoke(RequestCode.RECALL_MESSAGE, { topic: 'orders', producerGroup, recallHandle });
    };
    await recall(hidden, 'id');
    await recall('p', hidden);
    await send('admin', 'orders', 'last', DELAYED + light('%LMQ%safe'));
    expect(await work.bodiesBeforeLast('%LMQ%safe')).toEqual([]);
  });
});
