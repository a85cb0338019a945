import { Admin } from '@batonmq/admin';
import { Producer } from '@batonmq/client';
import { SimulatedCluster } from '@batonmq/testing';
import { OK, TOPIC, createProxy } from '../support/proxied-run';
import { settle } from '../support/traffic';

const KEYS = [...'abcdefghijkl'];
const FIFO_MESSAGE = 2;

/** Each resolves with the text of its failure, or with nothing. */
const SENDERS = {
  producer(cluster: SimulatedCluster, name: string) {
    const producer = new Producer({ host: cluster.client(name), nameServers: cluster.namesrvAddress });
    return (orderKey: string) =>
      producer.send({ topic: TOPIC.name, body: orderKey, orderKey }).then(
        () => '',
        (error: Error) => error.message,
      );
  },
  proxy(cluster: SimulatedCluster, name: string) {
    const client = createProxy(cluster, name).client('shop');
    return async (key: string) => {
      const { status } = await client.send(key, { messageType: FIFO_MESSAGE, messageGroup: key });
      return status?.code === OK ? '' : status!.message!;
    };
  },
};

describe.each(['producer', 'proxy'] as const)('the order keys of a %s', (kind) => {
  /** A topic on two replica groups, and a sender that has sent each key once. */
  async function setUp(nameServers = 1) {
    const cluster = new SimulatedCluster({ seed: 2, brokers: 1, classic: 'ASYNC_MASTER', nameServers });
    const [other] = cluster.addReplicaGroup('broker-b', 1);
    await cluster.start();
    await cluster.world.run(1000);
    const run = <T>(work: Promise<T>) => settle(cluster, work);
    const admin = new Admin({ host: cluster.client('operator'), nameServers: cluster.namesrvAddress });
    const topic = { topicName: TOPIC.name, readQueueNums: 2, writeQueueNums: 2, perm: 6 };
    const createTopic = (address: string) =>
      run(admin.topics.save(address, { ...topic, attributes: '+message.type=MIXED' }));
    for (const { address } of [cluster.master!, other!]) await createTopic(address);

    const send = SENDERS[kind](cluster, 'sender');
    const failures = async (sender = send) => (await run(Promise.all(KEYS.map(sender)))).filter(Boolean);
    const storedAtA = () => [0, 1].map((id) => cluster.master!.service!.store.maxOffsetInQueue(TOPIC.name, id));
    expect(await failures()).toEqual([]);
    const first = storedAtA();
    const timesFirst = (times: number) => first.map((count) => times * count);
    return { cluster, admin, run, other: other!, failures, storedAtA, timesFirst, createTopic };
  }

  it('stay in their queues through a long outage, and their sends say why they fail', async () => {
    const { cluster, other, failures, storedAtA, timesFirst } = await setUp();
    other.kill();
    await cluster.world.run(600_000);
    const texts = await failures();
    expect(storedAtA()).toEqual(timesFirst(2));
    expect(texts).toHaveLength(KEYS.length - timesFirst(1).reduce((a, b) => a + b));
    for (const text of texts) expect(text).toMatch(new RegExp(`replica group broker-b.*restart this ${kind}`));

    other.start();
    await cluster.world.run(3000);
    expect(await failures()).toEqual([]);
    expect(storedAtA()).toEqual(timesFirst(3));
  });

  if (kind === 'producer') {
    it('name a group that is still in the route, but does not answer', async () => {
      const { other, failures } = await setUp();
      other.machine.freeze(60_000);
      expect((await failures())[0]).toMatch(/replica group broker-b.*doctor/);
    });
  }

  it('wait for a group that returns soon', async () => {
    const { cluster, other, failures, storedAtA, timesFirst } = await setUp();
    other.kill();
    await cluster.world.run(35_000);
    cluster.world.after(1000, () => other.start());
    expect(await failures()).toEqual([]);
    expect(storedAtA()).toEqual(timesFirst(2));
  });

  it.each(['busy', 'idle'])('leave a group that is retired: %s', async (traffic) => {
    const { cluster, admin, run, other, failures } = await setUp();
    await run(admin.brokers.updateConfig(other.address, 'brokerPermission', '4'));
    for (let seconds = 0; seconds < 60; seconds += 5) {
      if (traffic === 'busy') expect(await failures()).toEqual([]);
      await cluster.world.run(5000);
    }
    other.kill();
    await cluster.world.run(traffic === 'busy' ? 1000 : 600_000);
    expect(await failures()).toEqual([]);
  });

  it('leave a group on which a recreated topic does not exist', async () => {
    const { cluster, admin, run, failures, createTopic } = await setUp();
    await run(admin.topics.delete(TOPIC.name, { cluster: 'DefaultCluster' }));
    await createTopic(cluster.master!.address);
    await cluster.world.run(40_000);
    expect(await failures()).toEqual([]);
  });

  it('are placed by all name servers, although the first one does not know a group yet', async () => {
    const { cluster, other, failures, storedAtA, timesFirst } = await setUp(2);
    cluster.partition([other.name], ['namesrv-1']);
    cluster.restart('namesrv-1');
    await cluster.until('a route', 60_000, () => cluster.nameServers[0]!.service?.groups(TOPIC.name).length === 1);
    const sender = SENDERS[kind](cluster, 'newcomer');
    cluster.world.slowLink('newcomer', 'namesrv-2', 100);
    expect(await failures(sender)).toEqual([]);
    expect(storedAtA()).toEqual(timesFirst(2));
  });
});
