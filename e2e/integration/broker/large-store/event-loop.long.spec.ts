import { LiteConsumer } from '@batonmq/client';
import { prometheusText } from '@batonmq/metrics';
import { RequestCode, type ExtFields } from '@batonmq/remoting';
import { switchMaster } from '../../support/raw-client';
import { ColdGroup, messagesOf, range } from './cold-group';

const QUEUES = 64;
const PER_QUEUE = 40;
const KEYS = {
  enablePropertyFilter: 'true',
  recallMessageEnable: 'true',
  messageDelayLevel: '20s',
  transactionCheckInterval: '30000',
  liteLagLatencyMetricsEnable: 'true',
  maxHashSlotNum: '32',
  maxIndexNum: '128',
};

// The steps share one store, which has 64 interleaved queues and over 40 index files.
describe.each([
  ['that it knows to be old', { accessMessageInMemoryMaxRatio: '0' }],
  ['that it expects to be cached', {}],
])('a broker does not wait for uncached data %s', (_, keys) => {
  let cold: ColdGroup;
  const endOf = (topic: string): number => cold.broker.store.maxOffsetInQueue(topic, 0);
  const until = (condition: () => boolean) => cold.cluster.until(String(condition), 120_000, condition);

  beforeAll(async () => {
    cold = await ColdGroup.start(QUEUES, { ...KEYS, ...keys });
    for (const round of range(PER_QUEUE)) {
      const TAGS = round === 30 ? 'refund' : 'order';
      await cold.all(QUEUES, (queueId) =>
        cold.send('Orders', queueId, { UNIQ_KEY: `${queueId}-${round}`, TAGS, round }),
      );
    }
    await cold.age();
  });
  beforeEach(() => cold.evict());
  afterEach(() => expect(cold.violations.splice(0)).toEqual([]));

  async function scrape(): Promise<string> {
    let text = '';
    for await (const part of prometheusText(cold.broker.core.host, cold.broker.metrics)) text += part;
    return text;
  }

  it('except where it reads without an attempt, which the check reports with its stack', () => {
    for (const queueId of range(QUEUES)) cold.broker.store.earliestTime('Orders', queueId);
    expect(cold.violations.splice(0)).toEqual([expect.stringMatching(/33 uncached reads.*earliestTime/s)]);
  });

  it.each<[string, ExtFields, number[]]>([
    ['without a filter', { maxMsgNums: 8 }, range(8)],
    ['with a tag', { subscription: 'refund' }, [30]],
    ['with SQL', { expressionType: 'SQL92', subscription: 'round = 35' }, [35]],
  ])('for pulls %s', async (_name, fields, offsets) => {
    for (const response of await cold.all(QUEUES, (queueId) => cold.pull(queueId, 0, fields))) {
      expect(messagesOf(response).map(({ queueOffset }) => queueOffset)).toEqual(offsets);
    }
  });

  it('for pops, which deliver each message once, and for their retries', async () => {
    const responses = await cold.all(48, () => cold.pop({ maxMsgNums: 8, invisibleTime: 20_000 }));
    const popped = responses.flatMap(messagesOf).map(({ physicalOffset }) => physicalOffset);
    expect(new Set(popped).size).toBe(48 * 8);
    await cold.age();
    await until(() => endOf('%RETRY%billing_Orders') === popped.length);
  });

  it('for a new group that starts at the end of every queue', async () => {
    const response = await cold.run(
      cold.pop({ consumerGroup: 'late', initMode: 1, maxMsgNums: 1, invisibleTime: 5000 }),
    );
    expect(messagesOf(response)).toHaveLength(1);
    expect(range(QUEUES).map((queueId) => cold.broker.core.offsets.query('Orders', 'late', queueId))).not.toContain(
      undefined,
    );
  });

  it('for a reset by time', async () => {
    const timestamp = cold.broker.store.timeAt('Orders', 0, 20);
    await cold.run(
      cold.invoke(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, { topic: 'Orders', group: 'billing', timestamp }),
    );
    for (const queueId of range(QUEUES)) expect(cold.broker.core.offsets.query('Orders', 'billing', queueId)).toBe(20);
  });

  it.each<[keyof typeof RequestCode, ExtFields]>([
    ['GET_BROKER_CONSUME_STATS', {}],
    ['GET_CONSUME_STATS', { consumerGroup: 'billing' }],
    ['GET_TOPIC_STATS_INFO', { topic: 'Orders' }],
    ['QUERY_CONSUME_TIME_SPAN', { topic: 'Orders', group: 'billing' }],
  ])('for %s', async (name, header) => {
    const { body } = await cold.run(cold.invoke(RequestCode[name], header));
    const offset = name === 'GET_TOPIC_STATS_INFO' ? PER_QUEUE - 1 : 19;
    const storedMs = cold.broker.store.timeAt('Orders', QUEUES - 1, offset);
    expect(String(body)).toContain(String(storedMs));
    expect(String(body).match(/(last|lastUpdate|consume)Timestamp":\d{13}/gi)?.length).toBeGreaterThanOrEqual(QUEUES);
  });

  it('for the lag metrics', async () => {
    expect(await cold.run(scrape())).toMatch(
      /lag_latency_milliseconds\{consumer_group="billing",topic="Orders".* [1-9]/,
    );
  });

  it('for doctor', async () => {
    const { findings } = await cold.run(cold.admin.doctor({ gracePeriodMs: 0 }));
    expect(findings.filter(({ severity }) => severity === 'critical')).toEqual([]);
  });

  it('for a query by key', async () => {
    const header = { topic: 'Orders', key: '7-0', maxNum: 32, beginTimestamp: 0, endTimestamp: 2 ** 50 };
    const response = await cold.run(cold.invoke(RequestCode.QUERY_MESSAGE, header));
    expect(messagesOf(response)).toMatchObject([{ queueId: 7, queueOffset: 0 }]);
  });

  it.each([
    ['Timers', { TIMER_DELAY_SEC: 20 }],
    ['Delayed', { DELAY: 1 }],
  ])('for %s, which are delivered once and in order', async (topic, delay) => {
    await cold.group.createTopic(topic);
    await cold.all(300, (index) => cold.send(topic, 0, { ...delay, UNIQ_KEY: index }));
    await cold.age();
    await cold.cluster.world.run(12_000);
    const { messages } = cold.broker.store.read(topic, 0, 0, { maxCount: 400, maxBytes: 4 << 20 });
    expect(messages.map(({ properties }) => Number(/UNIQ_KEY.(\d+)/.exec(properties)?.[1]))).toEqual(range(300));
  });

  it.each([
    ['is in its slot', 60],
    ['will be rolled', 250_000],
  ])('for the recall of a message that %s', async (_name, seconds) => {
    const sent = await cold.all(10, (index) =>
      cold.send('Timers', 0, { TIMER_DELAY_SEC: seconds, UNIQ_KEY: `r${index}` }),
    );
    await cold.age();
    const recalled = await cold.all(10, (index) =>
      cold.invoke(RequestCode.RECALL_MESSAGE, {
        topic: 'Timers',
        recallHandle: sent[index]?.extFields['recallHandle'],
      }),
    );
    expect(recalled.map(({ code }) => code)).toEqual(range(10).map(() => 0));
  });

  it('for the checks and commits of inherited transactions', async () => {
    await cold.group.createTopic('Paid');
    const halves = await cold.all(50, (index) =>
      cold.send('Paid', 0, { TRAN_MSG: 'true', PGROUP: 'shop', UNIQ_KEY: `t${index}` }, 4),
    );
    await switchMaster(cold.cluster);
    await cold.age();
    const heartbeat = { clientID: 'producer', producerDataSet: [{ groupName: 'shop' }], consumerDataSet: [] };
    await cold.run(cold.invoke(RequestCode.HEART_BEAT, {}, JSON.stringify(heartbeat)));
    await until(() => cold.checks > 0);
    await cold.evict();
    expect(cold.checks).toBe(50);
    // Each commit is sent twice.
    await cold.all(100, (index) => {
      const { queueOffset, msgId } = halves[index % 50]!.extFields;
      const commitLogOffset = parseInt(String(msgId).slice(16), 16);
      const header = { producerGroup: 'shop', tranStateTableOffset: queueOffset, commitLogOffset, commitOrRollback: 8 };
      return cold.invoke(RequestCode.END_TRANSACTION, header);
    });
    await cold.cluster.world.run(1000);
    expect(endOf('Paid')).toBe(50);
  });

  it('for lite topics and their lag', async () => {
    const { cluster, group, admin } = cold;
    await group.createTopic('Replies', '+message.type=LITE');
    const attributes = { '+lite.bind.topic': 'Replies', '+lite.sub.wildcard': 'true' };
    await cold.run(admin.groups.save(group.master.address, { groupName: 'gateway', attributes }));
    await cold.all(240, (index) => cold.send('Replies', 0, { __LITE_TOPIC: `s${index % 60}` }));
    await cold.age();
    expect(await cold.run(scrape())).toMatch(/lite_lag_latency_milliseconds\{consumer_group="gateway".* [1-9]/);
    await cold.evict();
    let received = 0;
    const options = { host: cluster.client('gateway'), nameServers: cluster.namesrvAddress };
    const consumer = new LiteConsumer({ ...options, group: 'gateway', topic: 'Replies' }, () => void received++);
    await cold.run(consumer.start());
    await cluster.world.run(5000);
    await cold.run(consumer.stop());
    expect(received).toBe(240);
  });

  it('for a new slave', async () => {
    await cold.group.replaceDisk();
    await cold.group.inSync(2);
  });

  it('for the expiry of log files, with which the minimum offsets move', async () => {
    const { store } = cold.broker;
    await cold.run(store.deleteExpired());
    expect(range(QUEUES).map((queueId) => store.minOffsetInQueue('Orders', queueId))).toEqual(
      range(QUEUES).map(() => PER_QUEUE),
    );
  });
});
