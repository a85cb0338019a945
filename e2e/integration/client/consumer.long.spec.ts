import {
  Consumer,
  Producer,
  PullConsumer,
  SimpleConsumer,
  type ConsumerOptions,
  type Delivery,
  type LeasedDelivery,
} from '@batonmq/client';
import { startCluster, type LiveCluster } from '@batonmq/testing';
import { Inbox } from './inbox';

const LIMIT_MS = 120_000;

describe('consumers at a real broker', () => {
  let mq: LiveCluster;
  let producer: Producer;
  const stops: (() => Promise<void>)[] = [];
  const send = async (topic: string, ...bodies: string[]): Promise<void> => {
    for (const body of bodies) await producer.send({ topic, body, tags: body[0] ?? '', queueId: 0 });
  };
  const consume = async (
    options: Omit<ConsumerOptions, 'nameServers'>,
    handler: (message: Delivery) => unknown,
  ): Promise<Consumer> => {
    const consumer = new Consumer({ nameServers: mq.nameServers, ...options }, handler);
    stops.push(() => consumer.stop());
    await consumer.start();
    return consumer;
  };
  const text = ({ body }: Delivery): string => String(body);

  beforeAll(async () => {
    mq = await startCluster({
      brokerProperties: { messageDelayLevel: '1s 1s 1s 1s 1s 1s', enablePropertyFilter: 'true' },
    });
    producer = new Producer({ nameServers: mq.nameServers });
  }, LIMIT_MS);
  afterAll(async () => {
    await Promise.all(stops.map((stop) => stop()));
    await producer?.stop();
    await mq?.stop();
  }, LIMIT_MS);

  const test = (name: string, run: () => Promise<void>): void => it(name, run, LIMIT_MS);

  test('handles messages concurrently', async () => {
    await send('side', '1', '2', '3');
    const waiting = new Inbox<() => void>();
    await consume({ group: 'side', topic: 'side', concurrency: 3 }, () => new Promise<void>(waiting.take));
    // Each handler waits for the others, so sequential handling would deadlock.
    await waiting.count(3);
    for (const finish of waiting.items) finish();
  });

  test('retries a message with backoff, then dead-letters it', async () => {
    await send('hard', 'good', 'bad');
    const inbox = new Inbox<string>();
    await consume({ group: 'hard', topic: 'hard', maxRetries: 2 }, (message) => {
      inbox.take(`${text(message)} ${message.attempt} ${message.topic}`);
      if (text(message) === 'bad') throw new Error('cannot be handled');
    });
    await inbox.count(4);
    expect([...inbox.items].sort()).toEqual(['bad 1 hard', 'bad 2 hard', 'bad 3 hard', 'good 1 hard']);
    const dead = new PullConsumer({ nameServers: mq.nameServers, group: 'undertaker', topic: '%DLQ%hard' });
    stops.push(() => dead.stop());
    expect((await dead.receive()).map(text)).toEqual(['bad']);
  });

  test('consumes in order, retrying each message until it succeeds', async () => {
    await send('steps', '1', '2', '3');
    const inbox = new Inbox<string>();
    await consume({ group: 'steps', topic: 'steps', ordered: true }, (message) => {
      inbox.take(text(message));
      if (text(message) === '2' && inbox.items.length === 2) throw new Error('not yet');
    });
    await inbox.count(4);
    expect(inbox.items).toEqual(['1', '2', '2', '3']);
  });

  test('delivers every message to every broadcast consumer', async () => {
    const inboxes = [new Inbox<string>(), new Inbox<string>()];
    for (const inbox of inboxes) {
      await consume({ group: 'news', topic: 'news', broadcast: true }, (message) => inbox.take(text(message)));
    }
    await send('news', '1', '2');
    await Promise.all(inboxes.map((inbox) => inbox.count(2)));
    expect(inboxes.map(({ items }) => [...items].sort())).toEqual([
      ['1', '2'],
      ['1', '2'],
    ]);
  });

  test('filters by tag across several topics', async () => {
    await send('red', 'a', 'b');
    await send('blue', 'a', 'b');
    const inbox = new Inbox<string>();
    await consume({ group: 'colours', topics: { red: 'a', blue: 'b || c' } }, (message) =>
      inbox.take(`${message.topic} ${text(message)}`),
    );
    await inbox.count(2);
    expect([...inbox.items].sort()).toEqual(['blue b', 'red a']);
  });

  test('filters by an SQL expression on properties', async () => {
    for (const price of ['3', '7', '9']) {
      await producer.send({ topic: 'priced', body: price, properties: { price }, queueId: 0 });
    }
    const inbox = new Inbox<string>();
    await consume({ group: 'rich', topic: 'priced', subscription: { sql: 'price > 5' } }, (message) =>
      inbox.take(text(message)),
    );
    await inbox.count(2);
    expect([...inbox.items].sort()).toEqual(['7', '9']);
  });

  test('shares the queues with another member, and takes all when that one stops', async () => {
    await mq.createTopic('shared', 2);
    const members = [new PullConsumer(group('shared')), new PullConsumer(group('shared'))] as const;
    stops.push(...members.map((member) => () => member.stop()));
    const counts = async (): Promise<number[]> => {
      await Promise.all(members.map((member) => member.receive({ timeoutMs: 50 }).catch(() => [])));
      return members.map(({ queues }) => queues.length);
    };
    while (String(await counts()) !== '1,1');
    await members[0].stop();
    while ((await counts())[1] !== 2);
  });

  test('supports async iteration and resumes after the last completed message', async () => {
    await send('audit', '1', '2', '3');
    const seen: string[] = [];
    for await (const message of new PullConsumer(group('audit'))) {
      seen.push(text(message));
      if (seen.length === 2) break;
    }
    const next = new PullConsumer(group('audit'));
    stops.push(() => next.stop());
    // The loop exited while handling 2, so 2 does not count as completed.
    expect((await next.receive({ max: 1 })).map(text)).toEqual(['2']);
    await next.commit();
    next.seek({ topic: 'audit', brokerName: 'broker-a', queueId: 0 }, 0);
    expect((await next.receive({ max: 1 })).map(text)).toEqual(['1']);
  });

  test('redelivers popped messages unless they are acknowledged', async () => {
    await send('lent', '1', '2');
    const members = [1, 2].map(() => new SimpleConsumer({ ...group('lent'), invisibleMs: 2000 }));
    stops.push(...members.map((member) => () => member.stop()));
    const [one, other] = members as [SimpleConsumer, SimpleConsumer];
    const got = await one.receive();
    expect(got.map(text)).toEqual(['1', '2']);
    expect(await other.receive({ timeoutMs: 0 })).toEqual([]);
    await one.acknowledge(got[0] as LeasedDelivery);
    const [again] = await other.receive();
    expect([again?.attempt, again && text(again)]).toEqual([2, '2']);
    await other.acknowledge(await other.extend(again as LeasedDelivery, 60_000));
  });

  test('resumes on the new master without loss', async () => {
    const inbox = new Inbox<string>();
    await consume({ group: 'survivor', topic: 'survivor' }, (message) => inbox.take(text(message)));
    await send('survivor', '1');
    await inbox.count(1);
    const killed = await mq.killMaster();
    await send('survivor', '2');
    await inbox.until((items) => items.includes('2'));
    await mq.restart(killed);
    await mq.waitForSync();
  });

  const group = (name: string) => ({ nameServers: mq.nameServers, group: name, topic: name });
});
