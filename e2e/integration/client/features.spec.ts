import { BatchConsumer, Consumer, NonRetryableError, Producer, RetryLaterError, SimpleConsumer } from '@batonmq/client';
import * as v from 'valibot';
import { z } from 'zod';
import { clientFixture, text } from '../support/client-fixture';

describe.each([false, true])('failed messages (ordered: %s)', (ordered) => {
  it('are retried after the chosen delays, dead-lettered with the reason, and redriven once', async () => {
    const { cluster, producer, admin, run, consume, until, deadLetters } = await clientFixture();
    const message = { topic: 'orders', body: 'x'.repeat(9000), keys: 'k', tags: 't', delayMs: 1000.5 };
    const { messageId } = await run(producer.send(message));
    const times: number[] = [];
    let isDead = false;
    const consumer = await consume(
      { ordered, maxRetries: 2, retryDelayMs: (attempt) => attempt * 3000 },
      ({ attempt }) => {
        times.push(cluster.world.now());
        if (!isDead) throw attempt === 2 ? new RetryLaterError(20_000) : new Error(`declined\u0002${attempt}`);
      },
    );
    consumer.on('deadLetter', () => {
      isDead = true;
    });
    await until(() => isDead);
    const [first = 0, second = 0, third = 0] = times;
    expect(Math.abs(second - first - 3000)).toBeLessThan(1500);
    expect(Math.abs(third - second - 20_000)).toBeLessThan(1500);
    const dead = await deadLetters();
    expect(dead).toMatchObject([{ messageId, topic: 'orders', keys: ['k'], tags: 't', failureReason: 'declined 3' }]);
    expect(dead.map(text)).toEqual([message.body]);
    expect(await run(admin.deadLetters.redrive('billing'))).toBe(1);
    await until(() => times.length === 4);
    expect(await run(admin.deadLetters.redrive('billing'))).toBe(0);
  });

  it('do not take the rest of their batch to the dead-letter queue', async () => {
    const { member, send, run, until, deadLetters } = await clientFixture();
    await send('1', '2', '3', '4', 'bad', '6');
    const batches: string[] = [];
    const consumer = new BatchConsumer({ ...member, ordered, batchSize: 3 }, (messages) => {
      if (messages.map(text).includes('bad')) throw new NonRetryableError('never');
      batches.push(messages.map(text).join());
    });
    await run(consumer.start());
    await until(() => batches.length === 3);
    expect(batches).toEqual(['1,2,3', '4', '6']);
    expect((await deadLetters()).map(text)).toEqual(['bad']);
  });
});

it("falls back to the broker's backoff if timer messages are disabled, whatever the handler throws", async () => {
  const { send, consume, until } = await clientFixture({ brokerProperties: { timerWheelEnable: 'false' } });
  await send('x');
  const attempts: number[] = [];
  await consume(
    { retryDelayMs: 2000 },
    ({ attempt }) => attempts.push(attempt) === 1 && Promise.reject(Object.create(null)),
  );
  await until(() => attempts.length === 2);
  expect(attempts).toEqual([1, 2]);
});

it('redrives to a topic, and rejects a retry topic that no consumer reads', async () => {
  const { cluster, member, producer, admin, run } = await clientFixture();
  await cluster.createTopic('%DLQ%billing', 1);
  for (const body of ['1', '2']) await run(producer.send({ topic: '%DLQ%billing', body }));
  await expect(run(admin.deadLetters.redrive('billing'))).rejects.toMatchObject({ code: 'BAD_OPTION' });
  expect(await run(admin.deadLetters.redrive('billing', { topic: 'orders', max: 1 }))).toBe(1);
  expect((await run(new SimpleConsumer(member).receive())).map(text)).toEqual(['1']);
  expect(await run(admin.deadLetters.count('billing'))).toBe(1);
});

it.each([
  ['zod', z.object({ id: z.number() })],
  ['valibot, asynchronously', v.objectAsync({ id: v.number() })],
])('validates JSON payloads with %s', async (_, schema) => {
  const { client, send, run, consume, deadLetters } = await clientFixture();
  const producer = new Producer<{ id: number }>({ ...client, schema });
  // @ts-expect-error the id is not a number
  await expect(producer.send({ topic: 'orders', value: { id: '1' } })).rejects.toMatchObject({
    code: 'INVALID_PAYLOAD',
  });
  await send('{', '{}');
  await run(producer.send({ topic: 'orders', value: { id: 7 } }));
  const ids: number[] = [];
  await consume<{ id: number }>({ schema, concurrency: 1 }, ({ value }) => ids.push(value.id));
  expect((await deadLetters()).map(({ failureReason }) => failureReason?.split(':')[0])).toEqual([
    'the body is not JSON',
    'value.id',
  ]);
  expect(ids).toEqual([7]);
});

it('pauses one topic, even with buffered messages, and resumes it', async () => {
  const { cluster, member, producer, send, run, until } = await clientFixture();
  await send('1', '2');
  const seen: string[] = [];
  const consumer: Consumer = new Consumer({ ...member, topics: { other: '*' } }, (message) => {
    if (seen.push(text(message)) === 1) consumer.pause(['orders']);
  });
  await run(consumer.start());
  await run(producer.send({ topic: 'other', body: 'other' }));
  await cluster.world.run(10_000);
  expect(seen).toEqual(['1', 'other']);
  consumer.resume();
  await until(() => seen.includes('2'));
});

it('batches concurrent sends, and fails only the message that the broker rejects', async () => {
  const { client, run } = await clientFixture({ brokerProperties: { maxMessageSize: '2000' } }, 4);
  const producer = new Producer({ ...client, autoBatch: { maxMessages: 3 } });
  const send = (bytes: number) => producer.send({ topic: 'orders', body: new Uint8Array(bytes) });
  const receipts = await run(Promise.all([1, 1, 1, 1, 1].map(send)));
  expect(receipts.map(({ queueId, queueOffset }) => `${queueId}:${queueOffset}`)).toEqual([
    '0:0',
    '0:1',
    '0:2',
    '1:0',
    '1:1',
  ]);
  const results = await run(Promise.allSettled([1, 3000, 1].map(send)));
  expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
});

it('stores a send once if it is retried after a late response', async () => {
  const { cluster, producer, admin, send, run } = await clientFixture({}, 4);
  await send('first');
  cluster.partition([cluster.master?.name ?? ''], ['application'], { oneWay: true });
  cluster.world.after(4000, () => cluster.heal());
  expect((await run(producer.send({ topic: 'orders', body: 'once' }))).attempts).toBeGreaterThan(1);
  expect((await run(admin.messages.all('orders'))).map(text)).toEqual(['first', 'once']);
});

it("starts at 'last' in a short queue, and skips tags with a colliding hash", async () => {
  const { cluster, producer, run, consume, until } = await clientFixture();
  const send = (body: string, tags: string) => run(producer.send({ topic: 'orders', body, tags }));
  await send('old', 'Aa');
  await cluster.world.run(100);
  const seen: string[] = [];
  await consume({ from: 'last', subscription: 'Aa' }, (message) => seen.push(text(message)));
  await send('collision', 'BB');
  await send('new', 'Aa');
  await until(() => seen.includes('new'));
  expect(seen).toEqual(['new']);
});

it('emits connection and rebalance events, and survives a listener that throws', async () => {
  const { cluster, member, run, until } = await clientFixture({}, 2);
  const { name = '', address: master } = cluster.master ?? {};
  const events: string[] = [];
  const consumer = new Consumer(member, () => {})
    .on('connect', () => Promise.reject(new Error('a bug in the listener')))
    .on('connect', ({ address }) => address === master && events.push('connect'))
    .on('rebalance', ({ topic, assigned }) => topic === 'orders' && events.push(`${assigned.length} queues`))
    .on('disconnect', () => events.push('disconnect'));
  await run(consumer.start());
  cluster.kill(name);
  await until(() => events.length === 3);
  expect(events).toEqual(['connect', '2 queues', 'disconnect']);
});
