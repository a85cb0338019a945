import { once } from 'node:events';
import { BatchConsumer, NonRetryableError, Producer, RetryLaterError, SimpleConsumer, json } from '@batonmq/client';
import { clientFixture, text } from '../support/client-fixture';

const order = { topic: 'orders', body: 'a book' };

describe.each([false, true])('a message that fails while the broker is down (ordered: %s)', (ordered) => {
  async function failDuringOutage(error: Error) {
    const fixture = await clientFixture();
    const { cluster, client, send, consume } = fixture;
    const broker = cluster.master?.name ?? '';
    const callsMs: number[] = [];
    await send('1');
    await consume({ ordered }, () => {
      if (callsMs.push(client.host.clock.monotonicMs()) > 1) return;
      cluster.kill(broker);
      throw error;
    });
    await cluster.world.run(15_000);
    cluster.restart(broker);
    return { ...fixture, callsMs };
  }

  it('is dead-lettered without another attempt', async () => {
    const { until, committed, deadLetters, callsMs } = await failDuringOutage(new NonRetryableError('declined'));
    await until(() => committed() === 1);
    expect(await deadLetters()).toMatchObject([{ failureReason: 'declined' }]);
    expect(callsMs).toHaveLength(1);
  });

  it.each([8000, 30_000])('keeps its retry delay of %d ms', async (delayMs) => {
    const { until, callsMs } = await failDuringOutage(new RetryLaterError(delayMs));
    await until(() => callsMs.length > 1);
    const [firstMs = 0, secondMs = 0] = callsMs;
    // An ordered queue also waits until the broker has confirmed its lock.
    const dueMs = ordered ? Math.max(delayMs, 15_000) : delayMs;
    expect(secondMs - firstMs).toBeGreaterThan(dueMs - 1000);
    expect(secondMs - firstMs).toBeLessThan(dueMs + 7000);
  });
});

it('resolves the pending transaction of an earlier producer without sending', async () => {
  const { client, run, consume, until } = await clientFixture({
    brokerProperties: { transactionCheckInterval: '1000', transactionTimeOut: '1000' },
  });
  const create = () => new Producer({ ...client, group: 'shop', checkTransaction: async () => 'commit' });
  const earlier = create();
  await run(earlier.sendInTransaction(order, async () => 'unknown').then(() => earlier.stop()));
  await run(create().register(['orders', 'not-created-yet']));
  const bodies: string[] = [];
  await consume({}, (message) => bodies.push(text(message)));
  await until(() => bodies.length > 0);
  expect(bodies).toEqual(['a book']);
});

it('flushes a send that its schema is still validating', async () => {
  const { client, run, admin } = await clientFixture();
  const producer = new Producer({ ...client, schema: json(), autoBatch: { lingerMs: 3_600_000 } });
  await run(Promise.all([producer.send({ topic: 'orders', value: 1 }), producer.flush()]));
  expect(await run(admin.messages.all('orders'))).toHaveLength(1);
});

it('aborts a send that waits for an earlier one with its order key', async () => {
  const { producer, run, admin } = await clientFixture();
  const first = new AbortController();
  const second = new AbortController();
  const keyed = { ...order, orderKey: 'k' };
  const blocked = producer.send({ ...keyed, brokerName: 'missing' }, { timeoutMs: 3_600_000, signal: first.signal });
  const waiting = producer.send(keyed, { signal: second.signal });
  second.abort();
  await expect(run(waiting)).rejects.toMatchObject({ code: 'ABORTED' });
  first.abort();
  await run(Promise.allSettled([blocked, producer.send({ ...keyed, body: 'third' })]));
  expect((await run(admin.messages.all('orders'))).map(text)).toEqual(['third']);
});

it('reports the real topic of a message that was forwarded with the properties of a retry', async () => {
  const { producer, run, admin } = await clientFixture();
  await run(producer.send({ ...order, properties: { RETRY_TOPIC: 'carts' } }));
  expect(await run(admin.messages.all('orders'))).toMatchObject([{ topic: 'orders' }]);
});

it('delivers large batches if the pulls are as large', async () => {
  const { member, send, run, until } = await clientFixture({
    brokerProperties: { maxTransferCountOnMessageInMemory: '50' },
  });
  for (let batch = 0; batch < 5; batch += 1) await send(...'0123456789');
  const sizes: number[] = [];
  await run(
    new BatchConsumer({ ...member, batchSize: 50, pullBatchSize: 50 }, ({ length }) => sizes.push(length)).start(),
  );
  await until(() => sizes.length > 0);
  expect(sizes).toEqual([50]);
});

it('explains a corrupt offset file and asynchronous credentials', async () => {
  const { client, consume, run } = await clientFixture();
  client.host.files.makeDirs('/data');
  for (const content of ['{torn', 'null', '{"queue":"x"}']) {
    client.host.files.replace('/data/offsets', content);
    await expect(consume({ broadcast: true, offsetFile: '/data/offsets' }, () => {})).rejects.toThrow(
      'cannot read the offsetFile /data/offsets',
    );
  }
  const credentials = (async () => ({ accessKey: 'a', secretKey: 's' })) as never;
  await expect(run(new Producer({ ...client, credentials }).send(order, { timeoutMs: 100 }))).rejects.toThrow(
    'synchronously',
  );
});

it('retries and dead-letters the original of a message that its handler modified', async () => {
  const { send, consume, until, committed, deadLetters } = await clientFixture();
  const bodies: string[] = [];
  await send('{"id":1}');
  await consume({ maxRetries: 1, retryDelayMs: 0 }, (message) => {
    bodies.push(text(message));
    Object.assign(message, { body: JSON.parse(text(message)), queueOffset: -1 });
    throw new Error('declined');
  });
  await until(() => bodies.length === 2);
  expect([...bodies, ...(await deadLetters()).map(text)]).toEqual(Array(3).fill('{"id":1}'));
  await until(() => committed() === 1);
});

it('parses the values of a failed batch again', async () => {
  const { member, send, run, until } = await clientFixture();
  await send('[1]', '[2]');
  const seen: unknown[] = [];
  const consumer = new BatchConsumer({ ...member, schema: json<number[]>() }, (messages) => {
    seen.push(messages.map(({ value }) => value.pop()));
    if (messages.length > 1) throw new Error('declined');
  });
  await run(consumer.start());
  await until(() => seen.length === 3);
  expect(seen).toEqual([[1, 2], [1], [2]]);
});

it('keeps consuming if its logger throws', async () => {
  const { send, consume, until, committed } = await clientFixture();
  const fail = (): never => {
    throw new Error('the log is closed');
  };
  await send('1');
  await consume({ maxRetries: 0, log: { debug: fail, info: fail, warn: fail, error: fail } }, fail);
  await until(() => committed() === 1);
});

it('creates the directory of the offset file', async () => {
  const { client, consume, run, send, until } = await clientFixture();
  const handler = jest.fn();
  await send('1');
  const consumer = await consume({ broadcast: true, offsetFile: '/new/directory/offsets' }, handler);
  await until(() => handler.mock.calls.length > 0);
  await run(consumer.stop());
  expect(String(client.host.files.readAll('/new/directory/offsets'))).toContain(':1');
});

it('calls a once listener once, and works with once() of node:events', async () => {
  const { send, consume, run, until, committed } = await clientFixture();
  const consumer = await consume({ maxRetries: 0 }, () => Promise.reject(new Error('declined')));
  const listener = jest.fn();
  const removed = jest.fn();
  consumer.once('deadLetter', listener).once('deadLetter', removed).off('deadLetter', removed);
  const failure = once(consumer as never, 'error');
  await send('1', '2');
  expect(await run(failure)).toMatchObject([{ code: 'HANDLER_FAILED' }]);
  await until(() => committed() === 2);
  expect([listener.mock.calls.length, removed.mock.calls.length]).toEqual([1, 0]);
});

describe('SimpleConsumer', () => {
  it('skips and acknowledges a tag that only has the hash of the subscribed one', async () => {
    const { member, producer, run, cluster } = await clientFixture();
    await run(producer.sendBatch(['BB', 'Aa'].map((tags) => ({ ...order, tags }))));
    const consumer = new SimpleConsumer({ ...member, subscription: 'Aa', invisibleMs: 5000 });
    const messages = await run(consumer.receive({ max: 1 }));
    expect(messages).toMatchObject([{ tags: 'Aa' }]);
    await run(consumer.acknowledge(...messages));
    await cluster.world.run(20_000);
    expect(await run(new SimpleConsumer(member).receive({ timeoutMs: 5000 }))).toEqual([]);
  });

  it('starts from last at its creation, and later members continue there', async () => {
    const { member, send, run, cluster } = await clientFixture();
    for (const [older, expected] of [
      ['1', ['new']],
      ['2', ['2', 'new']],
    ] as const) {
      await send(older);
      await cluster.world.run(2000);
      const consumer = new SimpleConsumer({ ...member, from: 'last' });
      await cluster.world.run(2000);
      await send('new');
      const messages = await run(consumer.receive());
      expect(messages.map(text)).toEqual(expected);
      await run(consumer.acknowledge(...messages));
    }
  });

  it('does not acknowledge a message of another topic', async () => {
    const { member, send, run } = await clientFixture();
    await send('1');
    const messages = await run(new SimpleConsumer(member).receive());
    await expect(run(new SimpleConsumer({ ...member, topic: 'carts' }).acknowledge(...messages))).rejects.toThrow(
      'is from the topic orders',
    );
  });
});

it('uses all queues evenly, although sends to other destinations come in between', async () => {
  const { cluster, producer, run } = await clientFixture({}, 4);
  await cluster.createTopic('reminders', 4);
  for (const other of [{ topic: 'reminders' }, { queueId: 0 }]) {
    const queueIds: number[] = [];
    while (queueIds.length < 4) {
      queueIds.push((await run(producer.send(order))).queueId);
      await run(producer.send({ ...order, ...other }));
    }
    expect(queueIds.sort()).toEqual([0, 1, 2, 3]);
  }
});

it('spreads the first messages of new producers over the queues', async () => {
  const { client, run } = await clientFixture({}, 4);
  const receipts = await run(Promise.all(Array.from({ length: 40 }, () => new Producer(client).send(order))));
  expect(new Set(receipts.map(({ queueId }) => queueId)).size).toBe(4);
});
