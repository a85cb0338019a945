import type { MessageTrack } from '@batonmq/admin';
import type { Cluster } from '../../../harness/cluster';
import { mqadminJson } from './mqadmin-json';
import type { Scene } from './scene';
import { Consumer, Producer, SimpleConsumer, type ConsumerOptions } from '@batonmq/client';
import { silentLog } from '@batonmq/host';
import { soon } from './tab';

const topic = 'tickets';

/** "Where is my message?" on either kind of broker. It needs `enablePropertyFilter`. */
export function trackTests(scene: Scene<Cluster>, brokers: 'BatonMQ' | 'RocketMQ'): void {
  const clients: { stop(): Promise<void> }[] = [];
  const options = () => ({ nameServers: scene.cluster.namesrvAddress, log: silentLog });
  let producer: Producer;

  beforeAll(async () => {
    await scene.cluster.createTopic(topic, 1);
    producer = new Producer({
      ...options(),
      group: 'sales',
      sendTimeoutMs: 120_000,
      checkTransaction: async () => 'unknown',
    });
    clients.push(producer);
  });
  afterAll(() => Promise.all(clients.map((client) => client.stop())));

  async function consume(group: string, more: Partial<ConsumerOptions>, fails = false): Promise<void> {
    const consumer = new Consumer({ ...options(), topic, group, ...more }, () => {
      if (fails) throw new Error('sold out');
    });
    clients.push(consumer);
    await consumer.start();
  }

  async function shows(key: string, expected: Record<string, string>): Promise<void> {
    const { tab } = scene;
    await tab.page.goto(`/messages?topic=${topic}&by=key&value=${key}`);
    await tab.page.getByRole('table').getByRole('link').first().click();
    await soon(`the states of ${key}`, async () => {
      const states = Object.fromEntries(await tab.rows('Where is it?'));
      await tab.click('Refresh');
      expect(states).toMatchObject(expected);
    });
  }

  it('shows the state of a message in each group, as mqadmin does', async () => {
    await consume('t-all', {});
    await consume('t-broadcast', { broadcast: true });
    await consume('t-dead', { maxRetries: 0 }, true);
    await consume('t-ordered', { ordered: true }, true);
    await consume('t-retry', { retryDelayMs: 3_600_000 }, true);
    await consume('t-sql', { subscription: { sql: 'price > 5' } });
    await consume('t-sql-other', { subscription: { sql: 'price > 50' } });
    await consume('t-tag', { subscription: 'vip' });
    const { messageId } = await producer.send({ topic, body: 'row 7', keys: 'now', properties: { price: '10' } });
    const popping = new SimpleConsumer({ ...options(), topic, group: 't-pop', invisibleMs: 600_000 });
    clients.push(popping);
    await soon('the pop', async () => expect(await popping.receive()).toHaveLength(1));
    await shows('now', {
      't-all': 'Offset passed',
      't-broadcast': 'Unknown',
      't-dead': 'Dead-lettered',
      't-ordered': 'Waiting',
      't-pop': brokers === 'BatonMQ' ? 'Waiting' : 'Unknown',
      't-retry': 'Retried',
      't-sql': 'Offset passed',
      't-sql-other': 'Filtered out',
      't-tag': 'Filtered out',
    });
    const mqadmin = mqadminJson('-n', scene.cluster.namesrvAddress);
    const [found] = await mqadmin<{ track: MessageTrack }[]>(`queryMsgById -t ${topic} -i ${messageId}`);
    expect(await scene.tab.rows('Where is it?')).toEqual(
      found?.track.groups.map(({ group, explanation }) => [
        group,
        expect.any(String),
        expect.stringContaining(explanation),
      ]),
    );
    await scene.tab.check('message-track');
  });

  it('finds and counts the messages that are not in their topic', async () => {
    const { tab } = scene;
    await producer.sendInTransaction({ topic, body: 'row 8', keys: 'undone' }, async () => 'rollback');
    await producer.send({ topic, body: 'row 9', keys: 'level', delayLevel: 17 });
    await producer.send({ topic, body: 'row 10', keys: 'timer', delayMs: 3_600_000 });
    await tab.page.goto(`/topics/${topic}`);
    await soon('the count', async () =>
      expect(await tab.value('Delayed messages')).toBe(brokers === 'BatonMQ' ? '2' : '≥ 1'),
    );
    for (const key of ['timer', 'level']) {
      await shows(key, { 't-all': 'Not yet due' });
      await tab.sees('Due at');
    }
    await shows('undone', { 't-all': 'Cancelled' });
  });
}
