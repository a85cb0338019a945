import { Producer } from '@batonmq/client';
import { startCluster, type LiveCluster } from '../../src';

const LIMIT_MS = 60_000;

describe('a cluster in a test', () => {
  let mq: LiveCluster;
  let producer: Producer;
  const send = (body: string): Promise<unknown> => producer.send({ topic: 'orders', body }, { timeoutMs: LIMIT_MS });
  const bodies = async (): Promise<string[]> => (await mq.messages('orders')).map(({ body }) => String(body));

  beforeEach(async () => {
    mq = await startCluster();
    producer = new Producer({ nameServers: mq.nameServers });
  }, LIMIT_MS);
  afterEach(async () => {
    await producer.stop();
    await mq.stop();
  }, LIMIT_MS);

  it(
    'auto-creates a topic and keeps its messages when the master is killed',
    async () => {
      await send('one');
      const killed = await mq.killMaster();
      await send('two');
      expect((await mq.master()).name).not.toBe(killed);
      await mq.restart(killed);
      await mq.waitForSync();
      expect(new Set(await bodies())).toEqual(new Set(['one', 'two']));
    },
    LIMIT_MS,
  );

  it(
    'says how many messages have arrived when a wait for more times out',
    async () => {
      await send('one');
      await mq.messages('orders', 1);
      await expect(mq.messages('orders', 2, { timeoutMs: 0 })).rejects.toThrow('2 messages in orders (1 arrived)');
    },
    LIMIT_MS,
  );

  it(
    'elects a new master during a partition, and the old one rejoins',
    async () => {
      await send('one');
      const [alone] = await mq.partition();
      await send('two');
      expect((await mq.master()).name).not.toBe(alone);
      mq.heal();
      await mq.waitForSync();
      expect(new Set(await bodies())).toEqual(new Set(['one', 'two']));
    },
    LIMIT_MS,
  );
});
