import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Consumer, NonRetryableError, Producer, PullConsumer, SimpleConsumer, type Delivery } from '@batonmq/client';
import { main } from '@batonmq/mqadmin';
import { eventually } from '../../harness/deadline';
import { JavaBrokerOnStore } from '../../harness/java-standalone';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { interopSuite } from '../../harness/jest/interop-suite';

for (const version of ['5.4.0', '4.9.7'] as const) {
  interopSuite(`@batonmq/client and mqadmin at RocketMQ's broker ${version}`, ['jdk', 'maven'], () =>
    atBroker(version),
  );
}

function atBroker(version: '5.4.0' | '4.9.7'): void {
  let directory: string;
  let broker: JavaBrokerOnStore;
  let producer: Producer;
  const stops: (() => Promise<void>)[] = [];
  const text = ({ body }: Delivery): string => String(body);
  const where = (topic: string) => ({ nameServers: broker.namesrvAddress, group: `readers-of-${topic}`, topic });

  const consume = async (topic: string, options: object, handler: (message: Delivery) => unknown): Promise<void> => {
    const consumer = new Consumer({ ...where(topic), ...options }, handler);
    stops.push(() => consumer.stop());
    await consumer.start();
  };
  const admin = async (...argv: string[]): Promise<string> => {
    let out = '';
    const code = await main([...argv, '-n', broker.namesrvAddress], {
      out: (line) => {
        out += line;
      },
      error: (line) => {
        out += line;
      },
    });
    return `${out}exit ${code}`;
  };

  beforeAll(async () => {
    directory = await temporaryDirectory('typescript-client');
    const properties = {
      messageDelayLevel: '1s 1s 1s 1s 1s 1s',
      transactionCheckInterval: '1000',
      transactionTimeOut: '1000',
      mappedFileSizeCommitLog: String(16 << 20),
    };
    broker = await JavaBrokerOnStore.open(join(directory, 'store'), directory, properties, `server-${version}`);
    producer = new Producer({
      nameServers: broker.namesrvAddress,
      group: 'shop',
      // A timed-out attempt may have stored its messages, and these tests expect exact counts.
      attemptTimeoutMs: 120_000,
      sendTimeoutMs: 240_000,
      checkTransaction: async ({ body }) => (String(body) === 'asked' ? 'commit' : 'rollback'),
    });
  });

  afterAll(async () => {
    await Promise.all(stops.map((stop) => stop()));
    await producer?.stop();
    await broker?.kill();
    await removeTemporaryDirectory(directory);
  });

  it('sends to an auto-created topic, in batches and by key, and reads the messages back', async () => {
    await producer.send({ topic: 'orders', body: 'x'.repeat(10_000), keys: 'large' });
    const receipts = await producer.sendBatch(['a', 'b'].map((body) => ({ topic: 'orders', body, orderKey: 'k' })));
    expect(receipts[1]?.queueOffset).toBe((receipts[0]?.queueOffset ?? 0) + 1);
    const consumer = new PullConsumer(where('orders'));
    stops.push(() => consumer.stop());
    const got: string[] = [];
    while (got.length < 3) got.push(...(await consumer.receive()).map(text));
    expect(got.sort()).toEqual(['a', 'b', 'x'.repeat(10_000)]);
  });

  it('retries a failed message, then moves it to the dead-letter queue', async () => {
    const attempts: number[] = [];
    await consume('hard', { maxRetries: 1 }, ({ attempt }) => {
      attempts.push(attempt);
      throw new Error('never');
    });
    await producer.send({ topic: 'hard', body: 'bad' });
    await eventually(60_000, 'a dead letter', async () =>
      /BODY: bad/.test(await admin('printMsg', '-t', '%DLQ%readers-of-hard')),
    );
    expect(attempts).toEqual([1, 2]);
  });

  it('consumes in order', async () => {
    const got: string[] = [];
    await consume('steps', { ordered: true }, (message) => {
      got.push(text(message));
      if (got.length === 1) throw new Error('not yet');
    });
    for (const body of ['1', '2', '3']) await producer.send({ topic: 'steps', body, orderKey: 'k' });
    await eventually(60_000, 'all steps', () => got.length >= 4);
    expect(got).toEqual(['1', '1', '2', '3']);
  });

  it('ends transactions and responds to transaction checks', async () => {
    const got: string[] = [];
    await consume('transactions', {}, (message) => got.push(text(message)));
    await producer.sendInTransaction({ topic: 'transactions', body: 'yes' }, async () => 'commit');
    await producer.sendInTransaction({ topic: 'transactions', body: 'no' }, async () => 'rollback');
    await producer.sendInTransaction({ topic: 'transactions', body: 'asked' }, async () => 'unknown');
    await eventually(60_000, 'what was committed', () => got.length >= 2);
    expect(got.sort()).toEqual(['asked', 'yes']);
  });

  it.each([false, true])(
    'retries after a custom delay, stores the failure reason and redrives (ordered: %s)',
    async (ordered) => {
      const topic = `declined-${ordered}`;
      const times: number[] = [];
      await producer.send({ topic, value: { id: 1 } });
      await consume(topic, { ordered, maxRetries: 1, retryDelayMs: 4000 }, ({ attempt }) => {
        if (times.push(performance.now()) <= 2) throw new Error(`declined on attempt ${attempt}`);
      });
      const { group } = where(topic);
      const dead = new PullConsumer({ ...where(`dead-${ordered}`), topic: `%DLQ%${group}` });
      stops.push(() => dead.stop());
      expect(await dead.receive({ timeoutMs: 90_000 })).toMatchObject([
        { topic, failureReason: 'declined on attempt 2' },
      ]);
      // RocketMQ 4 has no timer messages.
      if (ordered || version !== '4.9.7') expect((times[1] ?? 0) - (times[0] ?? 0)).toBeGreaterThan(2500);
      expect(await admin('redriveDeadLetters', '-g', group)).toMatch(/redrove 1 .* 0 remain\nexit 0/);
      await eventually(60_000, 'the redriven message', () => times.length === 3);
    },
  );

  it('exports a topic, and imports it with its content and the order of each key', async () => {
    const bodies = [randomBytes(100), '订单', 'long'.repeat(20_000)];
    for (let number = 0; number < 24; number++) {
      await producer.send({
        topic: 'exported',
        body: bodies[number % 3]!,
        keys: [`${number}`, 'all'],
        tags: 'new',
        orderKey: `customer-${number % 4}`,
        properties: { shop: '北京' },
      });
    }
    const file = join(directory, 'exported.jsonl');
    expect(await admin('exportMessages', '-t', 'exported', '-f', file)).toBe(`24 messages written to ${file}\nexit 0`);
    expect(await admin('updateTopic', '-c', 'DefaultCluster', '-t', 'imported', '-r', '3', '-w', '3')).toMatch(
      /exit 0$/,
    );
    expect(await admin('importMessages', '-t', 'imported', '-f', file)).toBe(
      '24 messages imported into imported\nexit 0',
    );

    const byOrderKey = async (topic: string) => {
      const got: Delivery[] = [];
      await consume(topic, { ordered: true }, (message) => got.push(message));
      await eventually(60_000, `the messages of ${topic}`, () => got.length >= 24);
      return [0, 1, 2, 3].map((customer) =>
        got
          .filter(({ properties }) => properties.get('__SHARDINGKEY') === `customer-${customer}`)
          .map(({ messageId, body, keys, tags, properties }) => [messageId, body, keys, tags, properties.get('shop')]),
      );
    };
    const originals = await byOrderKey('exported');
    expect(originals.flat()).toHaveLength(24);
    expect(await byOrderKey('imported')).toEqual(originals);
  });

  it('redrives and discards single dead letters, and keeps the others as they are', async () => {
    const { group } = where('cards');
    const redriven: string[] = [];
    let isRepaired = false;
    for (const body of ['declined', 'timeout', 'stolen', 'expired']) {
      await producer.send({ topic: 'cards', body, keys: body, orderKey: 'k' });
    }
    await consume('cards', { ordered: true }, (message) => {
      if (!isRepaired) throw new NonRetryableError(`card ${text(message)}`);
      redriven.push(text(message));
    });
    const list = () => admin('listDeadLetters', '-g', group);
    await eventually(60_000, 'the dead letters', async () => (await list()).includes('card expired'));
    const [declined, , , expired] = (await list()).split('\n');

    isRepaired = true;
    expect(await admin('redriveDeadLetters', '-g', group, '-r', 'timeout')).toMatch(/redrove 1 .*\nexit 0/);
    await eventually(60_000, 'the redriven message', () => redriven.length > 0);
    // RocketMQ adds a copy to its queue only after it has responded.
    await eventually(60_000, 'the copies', async () => (await list()).includes('card expired'));
    expect(await admin('discardDeadLetters', '-g', group, '-k', 'stolen')).toMatch(/discarded 1 .*\nexit 0/);
    await eventually(60_000, 'the copies', async () => (await list()).includes('card expired'));
    expect(await list()).toBe(`${declined}\n${expired}\nexit 0`);
    expect(redriven).toEqual(['timeout']);

    const file = join(directory, 'cards.jsonl');
    await admin('exportDeadLetters', '-g', group, '-k', 'expired', '-f', file);
    expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ topic: 'cards', failureReason: 'card expired' });
    expect(await admin('importMessages', '-t', 'cards', '-f', file)).toMatch(/^1 message imported/);
    await eventually(60_000, 'the imported letter', () => redriven.includes('expired'));
  });

  it('batches concurrent sends, and starts a new group after them', async () => {
    await producer.send({ topic: 'batched', body: 'old' });
    const batching = new Producer({ nameServers: broker.namesrvAddress, autoBatch: true, attemptTimeoutMs: 60_000 });
    const receipts = await Promise.all(
      [1, 2, 3].map((byte) => batching.send({ topic: 'batched', body: Uint8Array.of(byte) })),
    );
    await batching.stop();
    expect(new Set(receipts.map(({ queueId }) => queueId)).size).toBe(1);
    // RocketMQ 4 starts a new group at offset 0 of a short queue, whatever the client asks for.
    if (version === '4.9.7') return;
    const sentMs = Date.now();
    await eventually(60_000, 'a later time', () => Date.now() > sentMs);
    const got: string[] = [];
    await consume('batched', { from: 'last' }, (message) => got.push(text(message)));
    await producer.send({ topic: 'batched', body: 'new', queueId: receipts[0]?.queueId });
    await eventually(60_000, 'the new message', () => got.includes('new'));
    expect(got).toEqual(['new']);
  });

  if (version !== '4.9.7') {
    it('pops only new messages with the exact tag', async () => {
      const send = (body: string, tags: string) => producer.send({ topic: 'popped', queueId: 0, body, tags });
      await send('old', 'Aa');
      const sentMs = Date.now();
      await eventually(60_000, 'a later time', () => Date.now() > sentMs);
      const consumer = new SimpleConsumer({ ...where('popped'), from: 'last', subscription: 'Aa' });
      stops.push(() => consumer.stop());
      await send('same hash', 'BB');
      await send('new', 'Aa');
      expect((await consumer.receive({ timeoutMs: 120_000 })).map(text)).toEqual(['new']);
    });
  }

  it('rejects the start of a consumer whose filter the broker rejects', async () => {
    await expect(consume('filtered', { subscription: { sql: 'n = 1' } }, () => {})).rejects.toThrow('SQL92');
  });

  it('gets a reply to a request', async () => {
    const responding = new Producer({ nameServers: broker.namesrvAddress, group: 'responders' });
    stops.push(() => responding.stop());
    await consume('requests', {}, (message) => responding.reply(message, `${text(message)}? yes`));
    const { body } = await producer.request({ topic: 'requests', body: 'ready' }, { timeoutMs: 60_000 });
    expect(String(body)).toBe('ready? yes');
  });

  it('mqadmin resets a group, inspects its members and updates a key', async () => {
    const group = 'readers-of-steps';
    expect(await admin('consumerStatus', '-g', group)).toMatch(/steps +broker-a +\d+ +\d+ +0[^]*exit 0/);
    expect(await admin('consumerProgress', '-g', group, '-s', 'true')).toMatch(
      /^steps +broker-a +\d+ +\d+ +\d+ +\d+\.\d+\.\d+\.\d+ /m,
    );
    // RocketMQ 4 resets only a group with an offset in every queue. A push consumer has pulled them all, and so has
    // committed one, but a pull consumer that no longer receives may not have.
    const reset = await admin('resetOffsetByTime', '-g', 'readers-of-transactions', '-t', 'transactions', '-s', '0');
    expect(reset).toMatch(/^broker-a +\d+ +0$[^]*exit 0/m);
    expect(await admin('updateBrokerConfig', '-c', 'DefaultCluster', '-k', 'fileReservedTime', '-v', '71')).toMatch(
      /success[^]*exit 0/,
    );
    expect(await admin('getBrokerConfig', '-c', 'DefaultCluster')).toMatch(/fileReservedTime += {2}71\n/);
    expect(await admin('updateBrokerConfig', '-c', 'DefaultCluster', '-k', 'noSuchKey', '-v', '1')).toMatch(/exit 3$/);
    expect(await admin('producer', '-b', await address())).toMatch(/^shop +\S+ +[^]*exit 0/m);
    expect(await admin('queryCq', '-t', 'orders', '-q', '0', '-i', '0')).toMatch(/^max: \d+, min: 0\n[^]*exit 0/);
    expect(await admin('brokerConsumeStats', '-b', await address())).toMatch(/Diff Total: \d+\nexit 0/);
    expect(await admin('statsAll', '-t', 'orders')).toMatch(/^orders +readers-of-orders/m);
  });

  const address = async (): Promise<string> => /broker-a +0 +(\S+)/.exec(await admin('clusterList'))?.[1] ?? '';
}
