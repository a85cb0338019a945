import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { goClient, javaClient, javaProgram, type Client } from '../../harness/client-programs';
import { nodeProgram } from '../../harness/grpc-clients';
import { brokersOf, masterOf, type Cluster } from '../../harness/cluster';
import { eventually } from '../../harness/deadline';
import { runFailover } from '../../harness/failover-run';
import { JavaBrokerOnStore } from '../../harness/java-standalone';
import type { LineProgram, ProgramEvent } from '../../harness/line-program';
import { MqAdmin, controllersOf } from '../../harness/mqadmin';
import { openCluster } from '../../harness/open-cluster';
import { startProxy, typedTopics } from '../../harness/proxied-cluster';
import { removeTemporaryDirectory, temporaryDirectory } from '../../harness/paths';
import { copyStore } from '../../harness/store-copy';
import { incidents, type Incident } from '../../harness/transparent-failover/incidents';
import { expectNothingLost } from '../../harness/jest/failover-expectations';
import { interopSuite } from '../../harness/jest/interop-suite';
import { allowErrorLogs } from '../../harness/jest/error-logs';

allowErrorLogs(/"signal":"SIGKILL"/); // the supervisor reports the broker that a test kills

// Smoke tests of each RocketMQ client and tool against BatonMQ. The full suites are in the area folders.
const MESSAGES = 3000;
const TOPIC = 'peers-java';

let directory = '';
let cluster: Cluster;
const home = (name: string): string => {
  const path = join(directory, name);
  mkdirSync(path, { recursive: true });
  return path;
};

beforeAll(async () => {
  directory = await temporaryDirectory('peers');
  cluster = await openCluster({ directory: join(directory, 'cluster') });
});
afterAll(async () => {
  await cluster?.stop();
  await removeTemporaryDirectory(directory);
});

async function sendAndConsume(client: Client, topic: string, count: number): Promise<Set<number>> {
  const consumed = new Set<number>();
  const target = { namesrv: cluster.namesrvAddress, topic };
  const consumer = client.consumer({ ...target, group: `${topic}-group` }, (event) => {
    if (event.event === 'consumed') consumed.add(Number(event['n']));
  });
  const producer = client.producer({ ...target, group: `${topic}-p`, count, rate: 1000, giveUpMs: 60_000 }, () => {});
  try {
    expect(await producer.first('done', 120_000)).toMatchObject({ acked: count, gaveUp: 0 });
    await eventually(120_000, 'all messages', () => consumed.size === count);
    await Promise.all([producer.stop(), consumer.stop()]);
  } finally {
    producer.kill();
    consumer.kill();
  }
  return consumed;
}

interopSuite('Go', ['go'], () => {
  it('its client sends and consumes', async () => {
    const client = await goClient(home('go'));
    await cluster.createTopic('peers-go', 4);
    expect((await sendAndConsume(client, 'peers-go', 500)).size).toBe(500);
  });
});

it('the official 5.x client for Node.js is unaffected when the master behind its proxy is killed', async () => {
  await typedTopics(cluster.namesrvAddress, { 'peers-grpc': 'MIXED' });
  const proxy = await startProxy(cluster.namesrvAddress);
  const sent = new Set<unknown>();
  const received = new Set<unknown>();
  const failed: ProgramEvent[] = [];
  const args = { endpoint: `127.0.0.1:${proxy.port}`, group: 'grpc', topic: 'peers-grpc' };
  const program = nodeProgram('grpc-traffic', home('grpc'), args, (event) => {
    if (event.event === 'sent') sent.add(event['n']);
    if (event.event === 'received') received.add(event['n']);
    if (event.event === 'failed') failed.push(event);
  });
  try {
    await eventually(120_000, 'messages arrive', () => received.size > 10);
    const { name } = await masterOf(cluster);
    const before = sent.size;
    await cluster.kill(name, 'SIGKILL');
    await eventually(120_000, 'messages are sent to the next master', () => sent.size > before + 20);
    // It ends when all that was sent is acknowledged.
    await program.stop(120_000);
    expect(failed).toEqual([]);
    expect([...sent].filter((n) => !received.has(n))).toEqual([]);
    await cluster.restart(name);
  } finally {
    program.kill();
    await proxy.stop();
  }
});

interopSuite('Java', ['jdk', 'maven'], () => {
  it('mqadmin shows the cluster and its SyncStateSet', async () => {
    const admin = await MqAdmin.in(home('mqadmin'));
    const printed = await admin.run('clusterList', '-n', cluster.namesrvAddress);
    for (const broker of brokersOf(cluster)) expect(printed).toContain(broker.address);
    const sets = await admin.run('getSyncStateSet', '-a', controllersOf(cluster).join(';'), '-b', 'broker-a');
    expect(sets).toContain((await masterOf(cluster)).address);
  });

  // Known loss `clients-wait-30s`; all of it is in `npx nx transparent-failover e2e-failover`.
  it('its producer on default settings fails no send when the broker process of the master is killed', async () => {
    const start = await javaProgram('client-5.4.0', home('default'));
    const brokerProperties = { keepAddress: 'true' };
    const supervised = await openCluster({ directory: home('supervised'), brokers: 2, brokerProperties });
    let producer: LineProgram | undefined;
    try {
      await supervised.createTopic('peers-default', 4);
      let sent = 0;
      const args = { namesrv: supervised.namesrvAddress, topic: 'peers-default', group: 'shop', count: 1500 };
      producer = start('DefaultProducer', args, ({ event, n }) => {
        if (event === 'sent') sent = Number(n);
      });
      await eventually(120_000, 'a third is sent', () => sent >= 500);
      await (incidents['kill-9'] as Incident).inject({ cluster: supervised, machines: undefined });
      expect(await producer.first('done', 120_000)).toMatchObject({ acked: 1500, failed: 0 });
      await producer.stop();
    } finally {
      producer?.kill();
      await supervised.stop();
    }
  });

  it('its client loses nothing acknowledged when the master is killed', async () => {
    await cluster.createTopic(TOPIC, 4);
    const client = await javaClient('client-5.4.0', home('java'));
    const plan = { topic: TOPIC, messages: MESSAGES, ratePerSecond: 1500, restartAfterMs: 0 };
    expectNothingLost(await runFailover(cluster, client, plan), MESSAGES);
  });

  it('its broker opens the store of a killed master, and its client reads all of it', async () => {
    const master = await masterOf(cluster);
    await cluster.kill(master.name, 'SIGKILL');
    const store = await copyStore(master.directory, join(directory, 'killed-store'));
    const java = await JavaBrokerOnStore.open(store, `${store}-java`, {});
    const numbers = new Set<number>();
    const queues: ProgramEvent[] = [];
    try {
      const start = await javaProgram('client-5.4.0', home('java'));
      const args = { namesrv: java.namesrvAddress, group: 'reader', topics: TOPIC, keys: 'key-7' };
      const reader = start('StoreReader', args, (event) => {
        if (event.event === 'message') numbers.add(Number(event['n']));
        if (event.event === 'queue') queues.push(event);
      });
      try {
        expect(await reader.first('found', 120_000)).toMatchObject({ n: 7 });
        await reader.first('done', 120_000);
        await reader.stop();
      } finally {
        reader.kill();
      }
    } finally {
      await java.kill();
    }
    expect(numbers.size).toBe(MESSAGES);
    expect(queues).toHaveLength(4);
    for (const { min, max, read } of queues) expect({ min, read }).toEqual({ min: 0, read: max });
  });
});
