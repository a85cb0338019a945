import { Consumer, Producer, type Delivery, type TransactionResolution } from '@batonmq/client';
import { startCluster, type LiveCluster } from '@batonmq/testing';
import { Inbox } from './inbox';

const LIMIT_MS = 120_000;

describe('a producer at a real broker', () => {
  let mq: LiveCluster;
  let producer: Producer;
  const stops: (() => Promise<void>)[] = [];
  const bodies = async (topic: string): Promise<string[]> => (await mq.messages(topic)).map(({ body }) => String(body));
  const read = async (topic: string, options: object = {}): Promise<Inbox<Delivery>> => {
    const inbox = new Inbox<Delivery>();
    const consumer = new Consumer(
      { nameServers: mq.nameServers, group: `readers-of-${topic}`, topic, ...options },
      inbox.take,
    );
    stops.push(() => consumer.stop());
    await consumer.start();
    return inbox;
  };

  beforeAll(async () => {
    mq = await startCluster({
      brokerProperties: { transactionCheckInterval: '200', transactionTimeOut: '100', recallMessageEnable: 'true' },
    });
    producer = new Producer({
      nameServers: mq.nameServers,
      group: 'shop',
      checkTransaction: async ({ body }) => (String(body) === 'asked' ? 'commit' : 'unknown'),
    });
  }, LIMIT_MS);
  afterAll(async () => {
    await Promise.all(stops.map((stop) => stop()));
    await producer?.stop();
    await mq?.stop();
  }, LIMIT_MS);

  const test = (name: string, run: () => Promise<void>): void => it(name, run, LIMIT_MS);

  test('sends a batch to one queue, in its order', async () => {
    const receipts = await producer.sendBatch(['a', 'b', 'c'].map((body) => ({ topic: 'batches', body, keys: body })));
    expect(receipts.map(({ queueOffset }) => queueOffset)).toEqual([0, 1, 2]);
    expect(new Set(receipts.map(({ queueId }) => queueId)).size).toBe(1);
    expect(await bodies('batches')).toEqual(['a', 'b', 'c']);
    const [found] = await mq.admin.messages.byKey('batches', 'b');
    expect(found?.messageId).toBe(receipts[1]?.messageId);
  });

  test('keeps messages with the same key in order even if sends are not awaited', async () => {
    await mq.createTopic('ordered', 4);
    const numbers = Array.from({ length: 40 }, (_, index) => index);
    await Promise.all(
      numbers.map((number) => producer.send({ topic: 'ordered', body: String(number), orderKey: `key ${number % 3}` })),
    );
    for (const key of [0, 1, 2]) {
      const own = (await mq.messages('ordered'))
        .filter(({ properties }) => properties.get('__SHARDINGKEY') === `key ${key}`)
        .sort((a, b) => a.queueOffset - b.queueOffset);
      expect(new Set(own.map(({ queueId }) => queueId)).size).toBe(1);
      expect(own.map(({ body }) => Number(body))).toEqual(numbers.filter((number) => number % 3 === key));
    }
  });

  test('sends delayed messages and recalls one', async () => {
    const inbox = await read('later');
    const sentMs = Date.now();
    const lost = await producer.send({ topic: 'later', body: 'taken back', delayMs: 2000 });
    await producer.recall('later', lost);
    await producer.send({ topic: 'later', body: 'later', delayMs: 2500 });
    await inbox.count(1);
    expect(inbox.items.map(({ body }) => String(body))).toEqual(['later']);
    expect(Date.now() - sentMs).toBeGreaterThanOrEqual(2000);
  });

  test('compresses large bodies transparently', async () => {
    const body = 'all work and no play '.repeat(1000);
    await producer.send({ topic: 'large', body });
    expect(await bodies('large')).toEqual([body]);
    const [range] = await mq.admin.messages.ranges('large');
    expect(range).toBeDefined();
    const inbox = await read('large');
    await inbox.count(1);
    expect(String(inbox.items[0]?.body)).toBe(body);
  });

  test('delivers a transactional message after a commit or a transaction check', async () => {
    const inbox = await read('transactions');
    const send = (body: string, end: TransactionResolution) =>
      producer.sendInTransaction({ topic: 'transactions', body }, async () => end);
    await send('no', 'rollback');
    await send('asked', 'unknown');
    const failing = producer.sendInTransaction({ topic: 'transactions', body: 'failed' }, async () => {
      throw new Error('the database said no');
    });
    await expect(failing).rejects.toThrow('the database said no');
    await send('yes', 'commit');
    await inbox.count(2);
    expect(inbox.items.map(({ body }) => String(body)).sort()).toEqual(['asked', 'yes']);
  });

  test('gets the reply of a consumer to its request', async () => {
    const replying = new Producer({ nameServers: mq.nameServers });
    const consumer = new Consumer({ nameServers: mq.nameServers, group: 'prices', topic: 'prices' }, (message) =>
      replying.reply(message, `${String(message.body)} costs 7`),
    );
    stops.push(
      () => replying.stop(),
      () => consumer.stop(),
    );
    await consumer.start();
    const replies = await Promise.all(
      ['a book', 'a pen'].map((body) => producer.request({ topic: 'prices', body }, { timeoutMs: 60_000 })),
    );
    expect(replies.map(({ body }) => String(body))).toEqual(['a book costs 7', 'a pen costs 7']);
  });

  test('stops waiting when aborted', async () => {
    const controller = new AbortController();
    const impatient = new Producer({ nameServers: '127.0.0.1:1' });
    const sending = impatient.send({ topic: 'never', body: '' }, { signal: controller.signal });
    controller.abort(new Error('enough'));
    await expect(sending).rejects.toMatchObject({ code: 'ABORTED', cause: new Error('enough') });
    await impatient.stop();
  });
});
