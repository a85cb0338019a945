import { Requests } from '@batonmq/protocol';
import { RequestCode, ResponseCode, readJson, writeJson, type RemotingCommand } from '@batonmq/remoting';
import { decodeMessages, pair, type ReceivedMessage, parseOffsetMessageId } from '@batonmq/message';
import { BrokerFixture, clientBatch } from './broker-fixture';

const messagesOf = (response: RemotingCommand): ReceivedMessage[] => decodeMessages(response.body ?? Buffer.alloc(0));
const bodiesOf = (response: RemotingCommand): string[] => messagesOf(response).map((message) => String(message.body));
const offsetOf = (response: RemotingCommand): number =>
  Requests.QueryConsumerOffset.response.header.of(response).offset;

describe('a broker without a controller', () => {
  const broker = new BrokerFixture();
  jest.setTimeout(60_000);

  const createTopic = (topic: string, queues: number): Promise<RemotingCommand> =>
    broker.invoke(
      RequestCode.UPDATE_AND_CREATE_TOPIC,
      Requests.UpdateAndCreateTopic.header.encode({
        topic,
        defaultTopic: 'TBW102',
        readQueueNums: queues,
        writeQueueNums: queues,
        perm: 6,
        topicFilterType: 'SINGLE_TAG',
        topicSysFlag: 0,
        order: false,
        attributes: undefined,
      }),
    );
  const commit = (topic: string, consumerGroup: string, queueId: number, commitOffset: number) =>
    broker.invoke(
      RequestCode.UPDATE_CONSUMER_OFFSET,
      Requests.UpdateConsumerOffset.header.encode({ topic, consumerGroup, queueId, commitOffset }),
    );
  const offsetFor = (topic: string, consumerGroup: string, queueId: number, setZeroIfNotFound?: boolean) =>
    broker.invoke(
      RequestCode.QUERY_CONSUMER_OFFSET,
      Requests.QueryConsumerOffset.header.encode({ topic, consumerGroup, queueId, setZeroIfNotFound }),
    );
  const heartbeat = (group: string, topic: string, subString = '*', subVersion = 1): Promise<RemotingCommand> => {
    const subscription = { topic, subString, expressionType: 'TAG', subVersion };
    const consumer = { groupName: group, consumeType: 'CONSUME_PASSIVELY', messageModel: 'CLUSTERING' };
    const consumerDataSet = [{ ...consumer, subscriptionDataSet: [subscription] }];
    return broker.invoke(RequestCode.HEART_BEAT, {}, writeJson({ clientID: 'client-1', consumerDataSet }));
  };

  beforeAll(() => broker.start());
  afterAll(() => broker.end());

  it('creates a topic and serves pulls for all three send requests', async () => {
    expect((await createTopic('Orders', 2)).code).toBe(ResponseCode.SUCCESS);
    const long = Requests.SendMessage.header.encode({
      producerGroup: 'producers',
      topic: 'Orders',
      defaultTopic: 'TBW102',
      defaultTopicQueueNums: 4,
      queueId: 1,
      sysFlag: 0,
      bornTimestamp: 1,
      flag: 7,
      properties: pair('TAGS', 'red'),
      reconsumeTimes: 0,
      unitMode: false,
      maxReconsumeTimes: undefined,
      batch: false,
    });
    const first = await broker.invoke(RequestCode.SEND_MESSAGE, long, Buffer.from('by 10'));
    const second = await broker.send('Orders', 'by 310', { queueId: 1, properties: pair('TAGS', 'blue') });
    const batch = clientBatch(['by 320 a', 'by 320 b'], pair('TAGS', 'red'));
    const third = await broker.send('Orders', batch, { queueId: 1, batch: true });
    expect([first, second, third].map(({ code, remark }) => ({ code, remark }))).toEqual(
      [0, 0, 0].map((code) => ({ code, remark: undefined })),
    );
    expect([first, second, third].map((response) => response.extFields['queueOffset'])).toEqual(['0', '1', '2']);
    expect(String(third.extFields['msgId']).split(',')).toHaveLength(2);
    expect(first.extFields).toMatchObject({ queueId: '1', MSG_REGION: 'DefaultRegion', TRACE_ON: 'true' });

    const all = await broker.pull('Orders', 0, { queueId: 1 });
    expect(bodiesOf(all)).toEqual(['by 10', 'by 310', 'by 320 a', 'by 320 b']);
    expect(all.extFields).toMatchObject({ nextBeginOffset: '4', minOffset: '0', maxOffset: '4' });
    expect(messagesOf(all)[0]).toMatchObject({ flag: 7, bornTimestamp: 1, queueId: 1 });
    expect(messagesOf(all)[0]?.properties.get('UNIQ_KEY')).toHaveLength(32);
    const red = await broker.pull('Orders', 0, { queueId: 1, subscription: 'red || green' });
    expect(bodiesOf(red)).toEqual(['by 10', 'by 320 a', 'by 320 b']);
    const none = await broker.pull('Orders', 0, { queueId: 1, subscription: 'green' });
    expect([none.code, none.extFields['nextBeginOffset']]).toEqual([ResponseCode.PULL_RETRY_IMMEDIATELY, '4']);
  });

  it('wakes a suspended pull on arrival and returns 19 on timeout', async () => {
    await createTopic('News', 1);
    const suspended = broker.pull('News', 0, { suspendMs: 25_000, subscription: 'good' });
    await broker.send('News', 'other', { properties: pair('TAGS', 'bad') });
    await broker.send('News', 'wanted', { properties: pair('TAGS', 'good') });
    expect(bodiesOf(await suspended)).toEqual(['wanted']);
    const late = await broker.pull('News', 2, { suspendMs: 1 });
    expect([late.code, late.extFields['nextBeginOffset']]).toEqual([ResponseCode.PULL_NOT_FOUND, '2']);
    const beyond = await broker.pull('News', 9, { suspendMs: 1 });
    expect([beyond.code, beyond.extFields['nextBeginOffset']]).toEqual([ResponseCode.PULL_OFFSET_MOVED, '2']);
  });

  it('filters by the last heartbeat, and not at all for a newer subscription', async () => {
    await createTopic('Tagged', 1);
    for (const tag of ['a', 'b']) await broker.send('Tagged', tag, { properties: pair('TAGS', tag) });
    const pulled = async (subVersion: number): Promise<string[]> =>
      bodiesOf(await broker.pull('Tagged', 0, { group: 'tagged', asTold: { subVersion } }));
    expect((await broker.pull('Tagged', 0, { group: 'tagged', asTold: { subVersion: 1 } })).code).toBe(
      ResponseCode.SUBSCRIPTION_NOT_EXIST,
    );
    await heartbeat('tagged', 'Tagged', 'a');
    expect(await pulled(1)).toEqual(['a']);
    expect(await pulled(2)).toEqual(['a', 'b']);
    await heartbeat('tagged', 'Tagged', 'b', 2);
    expect(await pulled(2)).toEqual(['b']);
    const sql = { subVersion: 3, expressionType: 'SQL92' };
    expect((await broker.pull('Tagged', 0, { group: 'tagged', asTold: sql })).code).toBe(ResponseCode.SYSTEM_ERROR);
  });

  it('returns one message for maxMsgNums=0, as sent by the Go pull consumer', async () => {
    expect(bodiesOf(await broker.pull('Orders', 1, { queueId: 1, maxMsgNums: 0 }))).toEqual(['by 310']);
  });

  it('rejects invalid pulls', async () => {
    expect((await broker.pull('Nowhere', 0)).code).toBe(ResponseCode.TOPIC_NOT_EXIST);
    expect((await broker.pull('Orders', 0, { queueId: 2 })).code).toBe(ResponseCode.INVALID_PARAMETER);
    expect((await broker.askFastPort(RequestCode.PULL_MESSAGE, { topic: 'Orders' })).code).toBe(
      ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
    );
    expect((await broker.askFastPort(RequestCode.GET_MAX_OFFSET, { topic: 'Orders', queueId: '1' })).code).toBe(0);
  });

  it('stores consumer offsets, including those committed by a pull', async () => {
    await broker.pull('Orders', 0, { group: 'pullers', queueId: 1, commitOffset: 3 });
    expect(offsetOf(await offsetFor('Orders', 'pullers', 1))).toBe(3);
    expect((await commit('Orders', 'pullers', 1, 2)).code).toBe(ResponseCode.SUCCESS);
    expect(offsetOf(await offsetFor('Orders', 'pullers', 1))).toBe(2);
    expect(offsetOf(await offsetFor('Orders', 'newcomers', 1))).toBe(0);
    expect((await offsetFor('Orders', 'newcomers', 1, false)).code).toBe(ResponseCode.QUERY_NOT_FOUND);
    expect((await commit('Orders', 'strangers', 1, 2)).code).toBe(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST);
    expect((await commit('Nowhere', 'pullers', 1, 2)).code).toBe(ResponseCode.TOPIC_NOT_EXIST);
    expect((await commit('Orders', 'pullers', 1, -7)).code).toBe(ResponseCode.INVALID_PARAMETER);
    expect(offsetOf(await offsetFor('Orders', 'pullers', 1))).toBe(2);
  });

  it('lists consumers after a heartbeat', async () => {
    const list = () => broker.invoke(RequestCode.GET_CONSUMER_LIST_BY_GROUP, { consumerGroup: 'members' });
    expect((await list()).code).toBe(ResponseCode.SYSTEM_ERROR);
    expect((await heartbeat('members', 'Orders')).code).toBe(ResponseCode.SUCCESS);
    expect(readJson((await list()).body ?? Buffer.alloc(0))).toEqual({ consumerIdList: ['client-1'] });
  });

  it('retries a failed message and dead-letters it after too many attempts', async () => {
    await broker.send('Orders', 'hard', { queueId: 0, properties: pair('KEYS', 'k-1') });
    const [failed] = messagesOf(await broker.pull('Orders', 0, { group: 'workers' }));
    const sendBack = (offset: number | undefined, maxReconsumeTimes: number): Promise<RemotingCommand> =>
      broker.invoke(
        RequestCode.CONSUMER_SEND_MSG_BACK,
        Requests.ConsumerSendMsgBack.header.encode({
          offset: offset ?? -1,
          group: 'workers',
          delayLevel: 1,
          originMsgId: 'ORIGIN',
          originTopic: 'Orders',
          unitMode: false,
          maxReconsumeTimes,
        }),
      );
    expect((await sendBack(failed?.physicalOffset, 1)).code).toBe(ResponseCode.SUCCESS);
    const [again] = messagesOf(await broker.pullSome('%RETRY%workers', 0));
    expect([String(again?.body), again?.reconsumeTimes]).toEqual(['hard', 1]);
    expect(again?.properties.get('RETRY_TOPIC')).toBe('Orders');
    // The level of the retry, which consumers read with getDelayTimeLevel().
    expect(['DELAY', 'REAL_TOPIC', 'REAL_QID'].map((name) => again?.properties.get(name))).toEqual([
      '1',
      '%RETRY%workers',
      '0',
    ]);
    expect(parseOffsetMessageId(again?.properties.get('ORIGIN_MESSAGE_ID') ?? '').physicalOffset).toBe(
      failed?.physicalOffset,
    );
    expect((await sendBack(again?.physicalOffset, 1)).code).toBe(ResponseCode.SUCCESS);
    const [dead] = messagesOf(await broker.pullSome('%DLQ%workers', 0));
    expect([String(dead?.body), dead?.reconsumeTimes, dead?.properties.get('RETRY_TOPIC')]).toEqual([
      'hard',
      2,
      'Orders',
    ]);
    expect((await sendBack(undefined, 1)).code).toBe(ResponseCode.SYSTEM_ERROR);
    await broker.send('%RETRY%workers', 'by itself', { reconsumeTimes: 3, maxReconsumeTimes: 2 });
    expect(bodiesOf(await broker.pullSome('%DLQ%workers', 1))).toEqual(['by itself']);
  });

  it('finds messages by key and by id', async () => {
    const sent = await broker.send('Orders', 'to be found', { properties: pair('KEYS', 'needle thread') });
    const [received] = messagesOf(await broker.pull('Orders', Number(sent.extFields['queueOffset'])));
    const query = { topic: 'Orders', key: 'thread', maxNum: 8, beginTimestamp: 0, endTimestamp: 2 ** 50 };
    // RocketMQ's tools and clients send Long.MAX_VALUE for an open range.
    const header = { ...Requests.QueryMessage.header.encode(query), endTimestamp: '9223372036854775807' };
    const byKey = await broker.invoke(RequestCode.QUERY_MESSAGE, header);
    expect(bodiesOf(byKey)).toEqual(['to be found']);
    const other = Requests.QueryMessage.header.encode({ ...query, key: 'haystack' });
    expect((await broker.invoke(RequestCode.QUERY_MESSAGE, other)).code).toBe(ResponseCode.QUERY_NOT_FOUND);
    const byId = Requests.ViewMessageById.header.encode({ offset: received?.physicalOffset ?? -1, topic: undefined });
    expect(bodiesOf(await broker.invoke(RequestCode.VIEW_MESSAGE_BY_ID, byId))).toEqual(['to be found']);
  });

  it('stores a batch as one record in a BatchCQ topic', async () => {
    const header = (attributes: string | undefined) =>
      Requests.UpdateAndCreateTopic.header.encode({
        topic: 'Batches',
        defaultTopic: 'TBW102',
        readQueueNums: 1,
        writeQueueNums: 1,
        perm: 6,
        topicFilterType: 'SINGLE_TAG',
        topicSysFlag: 0,
        order: false,
        attributes,
      });
    const create = RequestCode.UPDATE_AND_CREATE_TOPIC;
    expect((await broker.invoke(create, header('+queue.type=BatchCQ'))).code).toBe(ResponseCode.SUCCESS);
    expect((await broker.invoke(create, header('+queue.type=SimpleCQ'))).code).toBe(ResponseCode.SYSTEM_ERROR);
    expect((await broker.invoke(create, header('+queue.type=Other'))).code).toBe(ResponseCode.SYSTEM_ERROR);
    const body = clientBatch(['a', 'b', 'c'], pair('KEYS', 'k'));
    const fields = { batch: true, properties: pair('UNIQ_KEY', 'BATCH-1') + pair('INNER_NUM', '99') };
    const sent = await broker.send('Batches', body, fields);
    expect([sent.code, sent.extFields['queueOffset'], sent.extFields['batchUniqId']]).toEqual([0, '0', 'BATCH-1']);
    expect((await broker.send('Batches', 'single')).extFields['queueOffset']).toBe('3');
    expect((await broker.send('Batches', body.subarray(1), fields)).code).toBe(ResponseCode.MESSAGE_ILLEGAL);
    const negativeLength = Buffer.from(body).fill(0xff, 21, 23);
    const asSingle = (count: string) => ({ sysFlag: 0xc0, properties: pair('INNER_NUM', count) });
    expect((await broker.send('Batches', negativeLength, fields)).code).toBe(ResponseCode.MESSAGE_ILLEGAL);
    expect((await broker.send('Batches', negativeLength, asSingle('3'))).code).toBe(ResponseCode.MESSAGE_ILLEGAL);
    expect((await broker.send('Batches', body, asSingle('2'))).code).toBe(ResponseCode.MESSAGE_ILLEGAL);
    const pulled = await broker.pull('Batches', 1);
    expect(pulled.extFields).toMatchObject({ nextBeginOffset: '4', minOffset: '0', maxOffset: '4' });
    const [batch, single] = messagesOf(pulled);
    expect(batch?.body).toEqual(body);
    expect([batch?.sysFlag, batch?.queueOffset, single?.queueOffset]).toEqual([0xc0, 0, 3]);
    expect(batch?.properties.get('INNER_NUM')).toBe('3');
    expect(batch?.properties.get('INNER_BASE')).toBe('0');
  });

  it('auto-creates a topic from TBW102', async () => {
    expect((await broker.send('Sudden', 'x', { queueId: 3 })).code).toBe(ResponseCode.SUCCESS);
    const made = await broker.invoke(RequestCode.GET_TOPIC_CONFIG, { topic: 'Sudden' });
    expect(readJson(made.body ?? Buffer.alloc(0))).toMatchObject({ readQueueNums: 4, writeQueueNums: 4, perm: 6 });
  });

  it.each([
    [
      'a half message without a producer group',
      'Orders',
      { properties: pair('TRAN_MSG', 'true') },
      ResponseCode.MESSAGE_ILLEGAL,
    ],
    ['the half topic', 'RMQ_SYS_TRANS_HALF_TOPIC', {}, ResponseCode.NO_PERMISSION],
    ['the schedule topic', 'SCHEDULE_TOPIC_XXXX', {}, ResponseCode.NO_PERMISSION],
    ['a bad name', 'No spaces', {}, ResponseCode.INVALID_PARAMETER],
    ['a queue that is not there', 'Orders', { queueId: 2 }, ResponseCode.INVALID_PARAMETER],
    ['a time too far ahead', 'Orders', { properties: pair('TIMER_DELAY_SEC', '259201') }, ResponseCode.MESSAGE_ILLEGAL],
    ['the timer topic', 'rmq_sys_wheel_timer', {}, ResponseCode.NO_PERMISSION],
    ['a batch to a retry topic', '%RETRY%workers', { batch: true }, ResponseCode.MESSAGE_ILLEGAL],
  ])('rejects %s', async (_what, topic, fields, code) => {
    const response = await broker.send(topic, 'x', fields);
    expect(response.code).toBe(code);
    expect(response.extFields['MSG_REGION']).toBe('DefaultRegion');
  });

  it('delivers timer messages on time unless they were recalled', async () => {
    await createTopic('Later', 1);
    const dueMs = broker.host.clock.wallMs() + 3000;
    const timed = { properties: pair('TIMER_DELIVER_MS', String(dueMs)) + pair('TAGS', 'late') };
    const kept = await broker.send('Later', 'kept', timed);
    const taken = await broker.send('Later', 'taken back', timed);
    expect([kept.code, kept.extFields['queueId'], taken.code]).toEqual([0, '0', 0]);
    const recall = { producerGroup: 'producers', topic: 'Later', recallHandle: taken.extFields['recallHandle'] ?? '' };
    const recalled = await broker.invoke(RequestCode.RECALL_MESSAGE, recall);
    expect([recalled.code, recalled.extFields['msgId']]).toEqual([0, taken.extFields['transactionId']]);
    // The timer reads its topic some time after the response.
    await broker.until('the timer has read it', async () => {
      const metrics = await broker.invoke(RequestCode.GET_TIMER_METRICS);
      const { timingCount } = readJson(metrics.body ?? Buffer.alloc(0)) as { timingCount: object };
      return 'Later' in timingCount;
    });
    expect((await broker.pull('Later', 0)).code).not.toBe(ResponseCode.SUCCESS);
    const [message] = messagesOf(await broker.pullSome('Later', 0));
    expect(String(message?.body)).toBe('kept');
    expect(message?.storeTimestamp).toBeGreaterThanOrEqual(dueMs);
    expect(message?.properties.get('TIMER_OUT_MS')).toBe(
      String(dueMs - (dueMs % 1000) - (dueMs % 1000 === 0 ? 1000 : 0)),
    );
    await broker.send('Later', 'behind');
    expect(bodiesOf(await broker.pullSome('Later', 1))).toEqual(['behind']);
    expect((await broker.invoke(RequestCode.RECALL_MESSAGE, recall)).code).toBe(ResponseCode.ILLEGAL_OPERATION);
    const check = await broker.invoke(RequestCode.GET_TIMER_CHECK_POINT);
    expect(check.body?.readBigInt64BE(24)).toBe(3n);
  });

  it('rejects creating or deleting system topics', async () => {
    for (const topic of ['TBW102', 'broker-a', 'DefaultCluster']) {
      expect((await createTopic(topic, 1)).code).toBe(ResponseCode.INVALID_PARAMETER);
      expect((await broker.invoke(RequestCode.DELETE_TOPIC_IN_BROKER, { topic })).code).toBe(
        ResponseCode.INVALID_PARAMETER,
      );
    }
    await createTopic('Passing', 1);
    expect((await broker.invoke(RequestCode.DELETE_TOPIC_IN_BROKER, { topic: 'Passing' })).code).toBe(0);
    expect((await broker.pull('Passing', 0)).code).toBe(ResponseCode.TOPIC_NOT_EXIST);
  });

  it('recovers its state after a restart', async () => {
    await broker.send('Later', 'over a restart', { properties: pair('TIMER_DELAY_MS', '2500') });
    await commit('Orders', 'pullers', 1, 4);
    await broker.restart();
    expect(bodiesOf(await broker.pull('Orders', 0, { queueId: 1 }))).toHaveLength(4);
    expect(offsetOf(await offsetFor('Orders', 'pullers', 1))).toBe(4);
    expect(bodiesOf(await broker.pull('%DLQ%workers', 0))).toEqual(['hard', 'by itself']);
    expect(bodiesOf(await broker.pullSome('Later', 2))).toEqual(['over a restart']);
    expect((await broker.pull('Batches', 0)).extFields).toMatchObject({ nextBeginOffset: '4', maxOffset: '4' });
    const next = await broker.send('Orders', 'after', { queueId: 1 });
    expect(next.extFields['queueOffset']).toBe('4');
    const query = { topic: 'Orders', key: 'k-1', maxNum: 8, beginTimestamp: 0, endTimestamp: 2 ** 50 };
    const byKey = await broker.invoke(RequestCode.QUERY_MESSAGE, Requests.QueryMessage.header.encode(query));
    expect(bodiesOf(byKey)).toContain('hard');
  });
});
