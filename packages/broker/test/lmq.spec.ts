import { Requests } from '@batonmq/protocol';
import { RequestCode, ResponseCode, type RemotingCommand } from '@batonmq/remoting';
import { decodeMessages, pair, parseOffsetMessageId } from '@batonmq/message';
import { BrokerFixture } from './broker-fixture';

const bodiesOf = ({ body = Buffer.alloc(0) }: RemotingCommand): string[] =>
  decodeMessages(body).map((message) => String(message.body));

describe('a broker with LMQ enabled', () => {
  const broker = new BrokerFixture({ enableLmq: 'true', enableMultiDispatch: 'true' });
  beforeAll(() => broker.start());
  afterAll(() => broker.end());

  it('dispatches a message to implicitly created LMQs', async () => {
    const names = pair('INNER_MULTI_DISPATCH', '%LMQ%room-1,%LMQ%room-2');
    const suspended = broker.pull('%LMQ%room-2', 0, { group: '%LMQ%guest', suspendMs: 25_000 });
    expect((await broker.send('Rooms', 'hello', { properties: names })).code).toBe(ResponseCode.SUCCESS);
    expect(bodiesOf(await suspended)).toEqual(['hello']);
    const nonsense = pair('INNER_MULTI_DISPATCH', '%LMQ%other') + pair('INNER_MULTI_QUEUE_OFFSET', 'x');
    await broker.send('Rooms', 'poison', { properties: nonsense });
    await broker.send('Rooms', 'later', { properties: names + pair('TIMER_DELAY_MS', '1200') });
    expect(bodiesOf(await broker.pull('%LMQ%room-1', 0, { group: '%LMQ%guest', commitOffset: 1 }))).toEqual(['hello']);
    expect(bodiesOf(await broker.pullSome('%LMQ%room-1', 1))).toEqual(['later']);
    expect(bodiesOf(await broker.pullSome('Rooms', 1))[0]).toBe('poison');
    expect(bodiesOf(await broker.pullSome('Rooms', 2))).toEqual(['later']);
    const topics = await broker.invoke(RequestCode.GET_ALL_TOPIC_CONFIG);
    expect(String(topics.body)).not.toContain('%LMQ%');
  }, 60_000);

  it.each([
    ['is too long', '%LMQ%'.padEnd(256, 'a')],
    ['is too long in UTF-8', `%LMQ%${'间'.repeat(84)}`],
    ['has a slash', '%LMQ%good,%LMQ%home/lamp'],
    ['lacks the prefix', 'room-1'],
    ['is only the prefix', '%LMQ%'],
  ])('rejects a send that names an LMQ whose name %s', async (_what, names) => {
    for (const timing of ['', pair('TIMER_DELAY_MS', '1200')]) {
      const response = await broker.send('Rooms', 'lost', { properties: pair('INNER_MULTI_DISPATCH', names) + timing });
      expect(response).toMatchObject({ code: ResponseCode.MESSAGE_ILLEGAL, remark: expect.stringContaining('255 B') });
    }
  });

  it('accepts the longest name, and a comma at the end of the list', async () => {
    const name = '%LMQ%'.padEnd(255, 'a');
    await broker.send('Longest', 'fits', { properties: pair('INNER_MULTI_DISPATCH', `${name},`) });
    expect(bodiesOf(await broker.pullSome(name, 0))).toEqual(['fits']);
  });

  it('keeps no delay histogram for each LMQ', async () => {
    await broker.send('%LMQ%timed', 'x', { properties: pair('TIMER_DELAY_SEC', '999') });
    expect(await broker.metrics()).not.toMatch(/rocketmq_delay_message_latency.*%LMQ%/);
  });

  it('keeps no transaction counter for each LMQ', async () => {
    const properties = pair('TRAN_MSG', 'true') + pair('PGROUP', 'p');
    const { extFields } = await broker.send('%LMQ%undone', 'x', { properties });
    const { code } = await broker.invoke(RequestCode.END_TRANSACTION, {
      producerGroup: 'p',
      tranStateTableOffset: String(extFields['queueOffset']),
      commitLogOffset: String(parseOffsetMessageId(String(extFields['msgId'])).physicalOffset),
      commitOrRollback: '12',
    });
    expect(code).toBe(ResponseCode.SUCCESS);
    expect(await broker.metrics()).not.toMatch(/rocketmq_rollback_messages_total.*%LMQ%/);
  });

  it('recovers LMQs after a restart', async () => {
    await broker.restart();
    expect(bodiesOf(await broker.pull('%LMQ%room-2', 0))).toEqual(['hello', 'later']);
    const asked = { topic: '%LMQ%room-1', consumerGroup: '%LMQ%guest', queueId: 0, setZeroIfNotFound: undefined };
    const header = Requests.QueryConsumerOffset.header.encode(asked);
    const { extFields } = await broker.invoke(RequestCode.QUERY_CONSUMER_OFFSET, header);
    expect(Requests.QueryConsumerOffset.response.header.decode(extFields).offset).toBe(1);
    await broker.send('Rooms', 'again', { properties: pair('INNER_MULTI_DISPATCH', '%LMQ%room-2') });
    expect(bodiesOf(await broker.pullSome('%LMQ%room-2', 2))).toEqual(['again']);
  }, 60_000);
});
