import { Admin } from '@batonmq/admin';
import { Producer } from '@batonmq/client';
import { SimulatedCluster } from '@batonmq/testing';
import { settle } from '../support/traffic';

const FAR_MS = 100;

interface Case {
  readonly what: string;
  /** At the master with this address; resolves when it is confirmed. */
  readonly create: (admin: Admin, master: string, producer: Producer) => Promise<unknown>;
  readonly names: (admin: Admin, master: string) => Promise<string[]>;
}

const topicNames: Case['names'] = async (admin, master) =>
  (await admin.topics.configs(master)).map(({ topicName }) => topicName);

const cases: readonly Case[] = [
  { what: 'a topic', create: (admin, master) => admin.createTopic(master, 'fresh', 4), names: topicNames },
  {
    what: 'a topic that its first message made',
    create: (_admin, _master, producer) => producer.send({ topic: 'fresh', body: 'first' }),
    names: topicNames,
  },
  {
    what: 'a group',
    create: (admin, master) => admin.groups.save(master, { groupName: 'fresh', retryMaxTimes: 3 }),
    names: async (admin, master) => (await admin.groups.configs(master)).map(({ groupName }) => groupName),
  },
];

/** The master is killed right after it responds, so unreplicated metadata is lost. */
describe('topic-after-switch: acknowledged metadata survives a failover despite network latency', () => {
  it.each(cases)('$what', async ({ create, names }) => {
    const cluster = new SimulatedCluster({ seed: 12, controllers: 1 });
    await cluster.start();
    const former = cluster.master;
    if (former === undefined) throw new Error('no master');
    for (const { name } of cluster.brokers) if (name !== former.name) cluster.world.slowLink(former.name, name, FAR_MS);
    const { namesrvAddress: nameServers } = cluster;
    const admin = new Admin({ host: cluster.client('operator'), nameServers });
    const producer = new Producer({ host: cluster.client('shop'), nameServers });
    await settle(cluster, create(admin, former.address, producer));
    cluster.kill(former.name);
    await cluster.until('another broker leads', 60_000, () => ![undefined, former].includes(cluster.master));
    expect(await settle(cluster, names(admin, cluster.master?.address ?? ''))).toContain('fresh');
  });
});
