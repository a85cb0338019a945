import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { Producer, SimpleConsumer } from 'rocketmq-client-nodejs';
import { Admin } from '@batonmq/admin';
import { eventually } from '../../harness/deadline';
import { JavaBrokerOnStore } from '../../harness/java-standalone';
import { withTemporaryDirectory } from '../../harness/paths';
import { proxiedCluster, startProxy, typedTopics } from '../../harness/proxied-cluster';
import { interopSuite } from '../../harness/jest/interop-suite';

const topic = 'jobs';
const TOPICS = { [topic]: 'PRIORITY' };
const SENT = [1, 3, 2, 1, 9, 2];
const quiet = { info() {}, debug() {}, warn() {}, error() {}, close() {} };

async function expectHighestPriorityFirst(endpoints: string, nameServers: string): Promise<void> {
  const options = { endpoints, namespace: '', logger: quiet, requestTimeout: 30_000 };
  const producer = new Producer({ ...options, topics: [topic] });
  const consumer = new SimpleConsumer({
    ...options,
    consumerGroup: 'workers',
    subscriptions: new Map([[topic, '*']]),
    awaitDuration: 5000,
  });
  const admin = new Admin({ nameServers });
  await producer.startup();
  await consumer.startup();
  try {
    for (const priority of SENT) await producer.send({ topic, priority, body: Buffer.from('x') });
    await eventually(60_000, 'all are in their queues', async () => {
      const { queues } = await admin.topics.status(topic);
      return queues.reduce((sum, { maxOffset }) => sum + maxOffset, 0) === SENT.length;
    });
    const received = await consumer.receive(SENT.length);
    expect(received.map(({ priority }) => priority)).toEqual([3, 9, 2, 2, 1, 1]);
  } finally {
    await Promise.all([consumer.shutdown(), producer.shutdown(), admin.stop()]);
  }
}

it('the official Node.js client receives the highest priority first', () =>
  withTemporaryDirectory('priorities', async (directory) => {
    const { endpoint, cluster, stop } = await proxiedCluster(directory, TOPICS);
    await expectHighestPriorityFirst(endpoint, cluster?.namesrvAddress ?? '').finally(stop);
  }));

interopSuite('our proxy in front of a RocketMQ 5.5.1 broker', ['jdk', 'maven'], () => {
  it('delivers them in the same order', () =>
    withTemporaryDirectory('priorities', async (directory) => {
      const store = join(directory, 'store');
      mkdirSync(store);
      const broker = await JavaBrokerOnStore.open(store, directory, {}, 'server-5.5.1');
      try {
        await typedTopics(broker.namesrvAddress, TOPICS, ['workers']);
        const proxy = await startProxy(broker.namesrvAddress);
        await expectHighestPriorityFirst(`127.0.0.1:${proxy.port}`, broker.namesrvAddress).finally(() => proxy.stop());
      } finally {
        await broker.kill();
      }
    }));
});
