import { encodeBatch, pair } from '@batonmq/message';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { CLOCK_WENT_BACK, allowErrorLogs } from '../../support/error-logs';
import { ACL, PopScenario, bodies } from '../../support/pop-scenario';

const DAY_MS = 86_400_000;
const ABC = ['a', 'b', 'c'];

interface TopicType {
  readonly topic?: string;
  readonly attributes?: string;
  readonly keys?: Record<string, string>;
  fill(at: PopScenario): Promise<void>;
}

const sendWith =
  (properties: Record<string, string> = {}) =>
  async (at: PopScenario) => {
    for (const body of ABC) await at.send(body, { KEYS: body, ...properties });
  };
const lmq = (topic: string): TopicType => ({
  topic,
  keys: { enableLmq: 'true', enableMultiDispatch: 'true' },
  async fill(at) {
    await at.send('only in the parent topic');
    await sendWith({ INNER_MULTI_DISPATCH: topic })(at);
  },
});
const TYPES: Record<string, TopicType> = {
  'a normal topic': { fill: sendWith() },
  'a priority topic': { attributes: '+message.type=PRIORITY', fill: sendWith({ _SYS_MSG_PRIORITY_: '0' }) },
  'an LMQ': lmq('%LMQ%one'),
  'a compacted topic': { attributes: '+cleanup.policy=COMPACTION', fill: sendWith() },
  'a compacted topic that has outlived the log': {
    keys: { fileReservedTime: '0' },
    attributes: '+cleanup.policy=COMPACTION',
    async fill(at) {
      await sendWith()(at);
      await at.createTopic('Filler');
      for (let count = 0; count < 8; count++) await at.send(Buffer.alloc(6000), {}, { b: 'Filler' });
      await at.pass(20_000);

      await at.ok(RequestCode.DELETE_EXPIRED_COMMITLOG, {});
      // The restart empties the tail cache.
      await at.loseMaster('stop');
      expect(
        (
          await at.invoke(RequestCode.QUERY_MESSAGE, {
            topic: 'Orders',
            key: 'a',
            maxNum: 1,
            beginTimestamp: 0,
            endTimestamp: 2 ** 50,
          })
        ).code,
      ).toBe(ResponseCode.QUERY_NOT_FOUND);
    },
  },
  'a BatchCQ topic': {
    attributes: '+queue.type=BatchCQ',
    fill: (at) =>
      at.send(
        encodeBatch(ABC.map((body) => ({ body: Buffer.from(body), properties: pair('UNIQ_KEY', body) }))),
        { UNIQ_KEY: 'batch' },
        { m: true },
      ),
  },
  'a static topic': {
    async fill(at) {
      const item = { gen: 0, queueId: 0, bname: 'broker-a', logicOffset: 1000, startOffset: 0, endOffset: -1 };
      const mapping = {
        topic: 'Orders',
        scope: '__global__',
        totalQueues: 1,
        bname: 'broker-a',
        epoch: 1,
        hostedQueues: { 0: [item] },
      };
      await at.ok(
        RequestCode.UPDATE_AND_CREATE_STATIC_TOPIC,
        { topic: 'Orders', defaultTopic: 'TBW102', readQueueNums: 1, writeQueueNums: 1, perm: 6, force: true },
        mapping,
      );
      await sendWith()(at);
    },
  },
  'messages that carry an old handle': { fill: sendWith({ POP_CK: '7 1 1 0 0 broker-a 0 7' }) },
};

it.each(Object.entries(TYPES))('a user with only Sub acks, retries and dead-letters %s', async (_name, type) => {
  const { topic = 'Orders' } = type;
  const at = await PopScenario.start({ ...ACL, ...type.keys }, 1, type.attributes);
  await type.fill(at);
  await at.subscribeAs('worker', `Topic:${topic}`, 'Group:billing');
  const popped = [...(await at.pop({ topic, maxMsgNums: 1 })), ...(await at.pop({ topic }))];
  expect(bodies(popped)).toEqual(ABC);
  await at.ack(popped[0]);
  await at.deadLetter(popped[1]);
  await at.pass(8000);
  const again = await at.pop({ topic });
  expect(again).toMatchObject([{ body: 'c', reconsumeTimes: 1 }]);
  await at.deadLetter(again[0]);
  expect(await at.drain(8000, { topic })).toEqual([]);
  at.user = 'cluster';
  expect(await at.pull('%DLQ%billing')).toEqual(['b', 'c']);
});

it('an ordered pull consumer with only Sub dead-letters through its own retry topic', async () => {
  const at = await PopScenario.start(ACL);
  await at.subscribeAs('worker', 'Topic:Orders', 'Group:billing');
  await at.send('poison', {}, { b: '%RETRY%billing', j: 17, l: 16 });
  for (const b of ['%RETRY%other', 'Orders']) await expect(at.send('x', {}, { b })).rejects.toThrow('with 16');
  at.user = 'cluster';
  expect(await at.pull('%DLQ%billing')).toEqual(['poison']);
});

it('a forged handle or group name injects no property', async () => {
  const at = await PopScenario.start({ reviveQueueNum: '1' });
  await at.send('a');
  const [popped] = await at.pop();
  const injected = 'x\u0002TIMER_OUT_MS\u00011\u0002X\u0001';
  for (const forged of [{ extraInfo: `0 1 1000 0 0 ${injected} 0 0` }, { consumerGroup: injected }]) {
    for (const code of [RequestCode.ACK_MESSAGE, RequestCode.CHANGE_MESSAGE_INVISIBLETIME]) {
      expect((await at.invoke(code, { ...popped?.receipt, invisibleTime: 3e11, ...forged })).code).toBe(
        ResponseCode.INVALID_PARAMETER,
      );
    }
  }
  expect(await at.drain(8000)).toEqual(['a']);
});

it('a timed message that looks like a checkpoint hides nothing from the next master', async () => {
  const at = await PopScenario.start({}, 2);
  await at.send('a');
  await at.pass(4000);
  await at.send(JSON.stringify({ t: 'Orders', c: 'billing', q: 0, so: 0, n: 1 }), {
    TAGS: 'ck',
    TIMER_DELAY_SEC: '600',
  });
  await at.send('b');
  await at.loseMaster('switch');
  expect(await at.drain(1000)).toEqual(['a', 'b']);
});

describe('after the clock was ahead', () => {
  beforeEach(() => allowErrorLogs(CLOCK_WENT_BACK));

  it.each([
    [1, 0, false],
    [400, 0, true],
    [1, 4200, false],
  ])('by %d days for %d ms, unacked messages return once (failover: %s)', async (days, forMs, failsOver) => {
    const at = await PopScenario.start({ reviveQueueNum: '1' }, 2);
    await sendWith()(at);
    at.shiftClocks(days * DAY_MS);
    const [a, b] = await at.pop();
    await at.ack(a, ...(forMs > 0 ? [b] : []));
    await at.pass(forMs);
    at.shiftClocks(-days * DAY_MS);
    await at.ack(b);
    if (failsOver) await at.loseMaster('switch');
    await at.send('d');
    // The invisible time of c has ended if the clock stayed ahead.
    expect(bodies(await at.pop()).sort()).toEqual(forMs > 0 ? ['c', 'd'] : ['d']);
    expect((await at.drain(20_000)).sort()).toEqual(['c', 'd']);
    await at.loseMaster('switch');
    expect(await at.drain(10_000)).toEqual([]);
  });

  it('a FIFO queue is locked for one invisible time', async () => {
    const at = await PopScenario.start();
    await at.send('a');
    at.shiftClocks(DAY_MS);
    await at.pop({ order: true });
    at.shiftClocks(-DAY_MS);
    expect(await at.pop({ order: true })).toEqual([]);
    expect(await at.drain(4000, { order: true })).toEqual(['a']);
  });
});
