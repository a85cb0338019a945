import { BatchConsumer, Consumer, Producer, PullConsumer, SimpleConsumer, type Delivery } from '@batonmq/client';
import { clientFixture, text } from '../support/client-fixture';

const SEEDS = Array.from({ length: Math.max(1, 3 * Number(process.env['BATONMQ_DEPTH'] ?? 1)) }, (_, at) => at + 1);
const QUEUES = 3;

describe.each(['concurrent', 'ordered', 'batch', 'pull'])(
  'random starts, stops and rebalances: %s consumers',
  (kind) => {
    it.each(SEEDS)('seed %d', async (seed) => {
      const { cluster, member, producer, run, sleep, until, committed } = await clientFixture({ seed }, QUEUES);
      const random = (max: number): number => cluster.world.random.next() ** 3 * max;
      const violations: string[] = [];
      const finished = Array.from({ length: QUEUES }, (): number[] => []);
      const total = 240;
      await run(Promise.all(Array.from({ length: total }, () => producer.send({ topic: 'orders', body: 'x' }))));

      function join(maxHandlerMs: number): () => Promise<void> {
        let stopping = false;
        let running = 0;
        const handle = async (...messages: Delivery[]): Promise<void> => {
          const { queueId, queueOffset } = messages[0] as Delivery;
          if (stopping) violations.push('a handler started after stop()');
          if (kind === 'ordered' && queueOffset !== finished[queueId]?.length) violations.push('out of order');
          if (++running > 2) violations.push('concurrency exceeded');
          await sleep(random(maxHandlerMs));
          running -= 1;
          finished[queueId]?.push(...messages.map((message) => message.queueOffset));
        };
        const options = { ...member, concurrency: 2, ordered: kind === 'ordered' };
        const consumer =
          kind === 'pull'
            ? new PullConsumer(member)
            : kind === 'batch'
              ? new BatchConsumer({ ...options, batchSize: 2 }, (messages) => handle(...messages))
              : new Consumer(options, (message) => handle(message));
        const started = (async () => {
          if (consumer instanceof PullConsumer) for await (const message of consumer) await handle(message);
          else await consumer.start();
        })();
        return async () => {
          stopping = true;
          await Promise.race([consumer.stop(), consumer.stop()]);
          if (running > 0) violations.push('stop() resolved while a handler ran');
          await started;
        };
      }

      await run(
        Promise.all(
          Array.from({ length: 12 }, async () => {
            await sleep(random(20_000));
            const stop = join(7000);
            await sleep(random(15_000));
            await stop();
          }),
        ),
      );
      // A single member: here the commit must cover exactly what was processed.
      const before = finished.map((_, queueId) => committed(queueId) ?? 0);
      const counts = finished.map(({ length }) => length);
      const stopSingle = join(7000);
      await run(sleep(3000).then(stopSingle));
      expect(before.map((offset, id) => (committed(id) ?? 0) - offset)).toEqual(
        finished.map(({ length }, id) => length - (counts[id] ?? 0)),
      );

      const stopLast = join(1);
      await until(() => finished.every((_, queueId) => committed(queueId) === total / QUEUES));
      await run(stopLast());
      expect(violations).toEqual([]);
      expect(finished.flatMap((offsets) => [...new Set(offsets)])).toHaveLength(total);
      if (kind === 'ordered') expect(finished.flat()).toHaveLength(total);
    });
  },
);

describe('stop', () => {
  it('commits finished messages even if a handler hangs, and reports the handler', async () => {
    const { send, consume, run, until, committed } = await clientFixture();
    await send('done', 'hangs');
    const events: string[] = [];
    const consumer = await consume(
      { ordered: true },
      (message) => events.push(text(message)) === 2 && new Promise(() => {}),
    );
    consumer.on('error', ({ code }) => events.push(code));
    await until(() => events.length === 2);
    await run(consumer.stop());
    expect([committed(), events]).toEqual([1, ['done', 'hangs', 'TIMEOUT']]);
    await expect(consumer.start()).rejects.toMatchObject({ code: 'STOPPED' });
  });

  it('commits at the new master during a failover', async () => {
    const { cluster, send, consume, run, until, sleep, committed } = await clientFixture({ brokers: 2 });
    await send('1');
    let began = false;
    const consumer = await consume({}, () => {
      began = true;
      return sleep(50);
    });
    await until(() => began);
    cluster.kill(cluster.master?.name ?? '');
    await run(consumer.stop());
    expect(committed()).toBe(1);
  });

  it('flushes pending sends, including lingering batches', async () => {
    const { client, run, admin } = await clientFixture();
    const producer = new Producer({ ...client, autoBatch: { lingerMs: 3_600_000 } });
    const sends = [undefined, undefined, 'k', 'k'].map((orderKey) =>
      producer.send({ topic: 'orders', body: 'x', orderKey }),
    );
    await run(Promise.all([...sends, producer.stop()]));
    expect(await run(admin.messages.all('orders'))).toHaveLength(4);
  });

  it('rejects every call that is still waiting', async () => {
    const { client, member, run, sleep } = await clientFixture({
      brokerProperties: { autoCreateTopicEnable: 'false' },
    });
    const producer = new Producer({ ...client, sendTimeoutMs: Infinity, stopTimeoutMs: 100 });
    const consumers = [PullConsumer, SimpleConsumer].map(
      (Type) => new Type({ ...member, group: Type.name, subscription: 'none' }),
    );
    const calls = Promise.allSettled([
      producer.send({ topic: 'missing', body: 'x' }),
      producer.request({ topic: 'orders', body: 'x' }, { timeoutMs: 3_600_000 }),
      ...consumers.map((consumer) => consumer.receive()),
    ]);
    await run(sleep(1000).then(() => Promise.all([producer, ...consumers].map((one) => one.stop()))));
    expect(await run(calls)).toMatchObject(Array(4).fill({ reason: { code: 'STOPPED' } }));
  });
});

describe('a consumer that cannot work', () => {
  it.each([
    ['SQL filters are disabled', {}, { subscription: { sql: 'n = 1' } }, /SQL92/],
    ['the topic is new and SQL filters are disabled', {}, { topic: 'new', subscription: { sql: 'n = 1' } }, /SQL92/],
    ['the filter is malformed', { enablePropertyFilter: 'true' }, { subscription: { sql: 'n = = 1' } }, /code 23/],
    ['the group does not exist', { autoCreateSubscriptionGroup: 'false' }, {}, /code 26/],
  ])('rejects its start if %s', async (_, brokerProperties, more, problem) => {
    const { member, run } = await clientFixture({ brokerProperties });
    const options = { ...member, ...more };
    await expect(run(new Consumer(options, () => {}).start())).rejects.toThrow(problem);
    await expect(run(new PullConsumer(options)[Symbol.asyncIterator]().next())).rejects.toThrow(problem);
    await expect(run(new SimpleConsumer(options).receive())).rejects.toThrow(problem);
  });

  it('reports a missing topic once, and keeps trying', async () => {
    const { cluster, consume, producer, run, until } = await clientFixture();
    const events: string[] = [];
    const consumer = await consume({ topic: 'later' }, (message) => events.push(text(message)));
    consumer.on('error', ({ code }) => events.push(code));
    await cluster.world.run(20_000);
    await run(producer.send({ topic: 'later', body: 'here' }));
    await until(() => events.includes('here'));
    expect(events).toEqual(['NO_ROUTE', 'here']);
  });
});
