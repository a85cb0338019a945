import { compaction, delayLevels, liteTopics, pop, timers, transactions } from '@batonmq/broker';
import { decodeMessages, pair, propertyOf, HALF_TOPIC, TIMER_TOPIC, type StoredMessage } from '@batonmq/message';
import { RequestCode, type ExtFields } from '@batonmq/remoting';
import type { StateSubject, TestBroker } from '@batonmq/testing';
import { isDeep } from '../../support/depth';

/** Each crash point starts several brokers, so only a sample is tested unless BATONMQ_DEPTH is raised. */
export const CRASH_STEP = isDeep ? 1 : 5;

const COMMIT = '8';

async function invoke(broker: TestBroker, code: number, header: ExtFields, body?: string): Promise<ExtFields> {
  const response = await broker.invoke({ code, header, ...(body === undefined ? {} : { body: Buffer.from(body) }) });
  if (response.code !== 0) throw new Error(`request ${code} failed with ${response.code}: ${response.remark}`);
  return response.extFields;
}

/** SEND_MESSAGE_V2 to queue 0 of the topic T. */
export const send = (broker: TestBroker, body: string, properties: string, sysFlag = 0): Promise<ExtFields> => {
  const header = { a: 'producers', b: 'T', c: 'TBW102', d: '1', e: '0', f: String(sysFlag), g: '1', h: '0' };
  return invoke(broker, RequestCode.SEND_MESSAGE_V2, { ...header, i: properties + pair('UNIQ_KEY', body) }, body);
};

const commit = (broker: TestBroker, { queueOffset, physicalOffset, body }: StoredMessage): Promise<ExtFields> =>
  invoke(broker, RequestCode.END_TRANSACTION, {
    producerGroup: 'producers',
    msgId: String(body),
    commitOrRollback: COMMIT,
    fromTransactionCheck: 'true',
    tranStateTableOffset: String(queueOffset),
    commitLogOffset: String(physicalOffset),
  });

const halvesOf = (broker: TestBroker): StoredMessage[] => broker.records.filter(({ topic }) => topic === HALF_TOPIC);

const popOne = (broker: TestBroker, more: ExtFields): Promise<unknown> => {
  const bornTime = String(broker.broker.core.host.clock.wallMs());
  const header = { consumerGroup: 'g', topic: 'T', queueId: '0', maxMsgNums: '32', pollTime: '0', initMode: '0' };
  return broker.invoke({ code: RequestCode.POP_MESSAGE, header: { ...header, bornTime, ...more } });
};

/** The bodies that the checkpoints in the log refer to. */
function poppedIn(log: readonly StoredMessage[]): string[] {
  return log
    .filter(({ topic, properties }) => topic === TIMER_TOPIC && propertyOf(properties, 'TAGS') === 'ck')
    .map(({ body }) => JSON.parse(String(body)) as { t: string; so: number; d: number[] })
    .flatMap(({ t, so, d }) => log.filter((one) => t === 'T' && one.topic === t && d.includes(one.queueOffset - so)))
    .map(({ body }) => String(body));
}

/** Unless it exists: each update would be another record. */
async function createTopic(broker: TestBroker, attributes: string): Promise<void> {
  if (broker.broker.core.topics.get('T') !== undefined) return;
  const queues = { readQueueNums: '1', writeQueueNums: '1', perm: '6', topicFilterType: 'SINGLE_TAG', order: 'false' };
  await invoke(broker, RequestCode.UPDATE_AND_CREATE_TOPIC, {
    topic: 'T',
    defaultTopic: 'TBW102',
    attributes,
    ...queues,
  });
}

const sentIn = (log: readonly StoredMessage[]): string[] =>
  log.filter(({ topic }) => topic === 'T').map(({ body }) => String(body));

/** The built-in state machines, and the state that outlives the log. */
export const subjects = {
  'delay levels': {
    capabilities: [delayLevels],
    properties: { messageDelayLevel: '2s' },
    send: (broker, body) => send(broker, body, pair('DELAY', '1')),
    settleMs: 3500,
    outputTopic: 'T',
  },
  timers: {
    capabilities: [timers],
    properties: { timerRollWindowSlot: '3' },
    // The second message is rolled.
    send: (broker, body) => send(broker, body, pair('TIMER_DELAY_SEC', body === 'second' ? '4' : '2')),
    settleMs: 5500,
    outputTopic: 'T',
  },
  transactions: {
    capabilities: [transactions],
    async send(broker, body) {
      await send(broker, body, pair('TRAN_MSG', 'true') + pair('PGROUP', 'producers'), 4);
      // The second transaction stays open until `recover`.
      if (body !== 'second') await commit(broker, halvesOf(broker).at(-1) as StoredMessage);
    },
    async recover(broker) {
      for (const half of halvesOf(broker)) await commit(broker, half);
    },
    settleMs: 100,
    outputTopic: 'T',
  },
  'pop redeliveries': {
    capabilities: [timers, pop],
    properties: { reviveQueueNum: '1', popFromRetryProbability: '0' },
    send: (broker, body) => send(broker, body, '').then(() => popOne(broker, { invisibleTime: '3000' })),
    settleMs: 9000,
    outputTopic: '%RETRY%g_T',
    expected: poppedIn,
    allowsDuplicates: true,
  },
  'FIFO locks': {
    capabilities: [timers, pop],
    send: (broker, body) => send(broker, body, '').then(() => popOne(broker, { invisibleTime: '3000', order: 'true' })),
    settleMs: 100,
  },
  'queue locks': {
    capabilities: [],
    async send(broker, body) {
      await send(broker, body, '');
      const mqSet = [{ topic: 'T', brokerName: 'broker-a', queueId: 0 }];
      await invoke(
        broker,
        RequestCode.LOCK_BATCH_MQ,
        {},
        JSON.stringify({ consumerGroup: body, clientId: 'c', mqSet }),
      );
    },
    settleMs: 100,
  },
  metadata: {
    capabilities: [],
    async send(broker, body) {
      await invoke(broker, RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, {}, JSON.stringify({ groupName: body }));
      await send(broker, body, '');
    },
    settleMs: 100,
    problems: ({ broker }, log) =>
      sentIn(log).flatMap((name) => (broker.core.groups.get(name) ? [] : [`the group ${name} is missing`])),
  },
  compaction: {
    capabilities: [compaction],
    properties: { compactionMappedFileSize: '4096', compactionCqMappedFileSize: '460' },
    send: (broker, body) =>
      createTopic(broker, '+cleanup.policy=COMPACTION').then(() => send(broker, body, pair('KEYS', body))),
    settleMs: 1100,
    problems({ broker }, log) {
      const { chunks } = broker.core.queues.getMessages('T', 0, 0, 32, 1 << 20);
      const served = chunks.flatMap(decodeMessages).map(({ body }) => String(body));
      return served.join() === sentIn(log).join() ? [] : [`expected ${sentIn(log).join()}, found ${served.join()}`];
    },
  },
  'lite deletions': {
    capabilities: [timers, pop, liteTopics],
    properties: { minLiteTTl: '0', liteTtlCheckInterval: '1000' },
    async send(broker, body) {
      await createTopic(broker, '+message.type=LITE,+lite.topic.expiration=1');
      await send(broker, body, pair('__LITE_TOPIC', body));
      // Makes this lite topic and the earlier ones expire.
      if (body === 'second') broker.world.machine('broker').shiftWallClock(120_000);
    },
    // A truncation can remove a deletion, and the rebuilt lite topic would then expire again.
    async recover(broker) {
      await broker.pass(2100);
      for (const body of new Set(sentIn(broker.records))) await send(broker, 'again', pair('__LITE_TOPIC', body));
    },
    settleMs: 100,
    problems: ({ broker: { store } }, log) =>
      log
        .filter(({ topic }) => topic.endsWith('LITE_DELETIONS'))
        .map(({ body }) => JSON.parse(String(body)) as { below: number; queues: string[] })
        .flatMap(({ below, queues }) => queues.filter((name) => store.logOffsetOf(name, 0, 0) < below))
        .map((name) => `${name} has a deleted message`),
  },
} satisfies Record<string, StateSubject>;
