import { Admin } from '@batonmq/admin';
import { SimulatedCluster } from '@batonmq/testing';
import { GROUP, OK, TOPIC, createProxy, roundTrip } from '../support/proxied-run';
import { settle } from '../support/traffic';

/** Two replica groups of one broker each, without topics. */
async function start() {
  const namesrvProperties = { orderMessageEnable: 'true' };
  const cluster = new SimulatedCluster({ seed: 2, brokers: 1, classic: 'ASYNC_MASTER', namesrvProperties });
  const [second] = cluster.addReplicaGroup('broker-b', 1);
  await cluster.start();
  await cluster.world.run(1000);
  const admin = new Admin({ host: cluster.client('observer'), nameServers: cluster.namesrvAddress });
  const run = <T>(work: Promise<T>) => settle(cluster, work);
  const topic = { topicName: TOPIC.name, readQueueNums: 2, writeQueueNums: 2, perm: 6 };
  const addTopic = (address: string) =>
    run(admin.topics.save(address, { ...topic, attributes: '+message.type=MIXED' }));
  return { cluster, admin, run, addTopic, a: cluster.master!.address, b: second!.address };
}

it("reads a group at its topic's brokers, creates it nowhere else, and lets doctor report a difference", async () => {
  const { cluster, admin, run, addTopic, a, b } = await start();
  await addTopic(b);
  await run(admin.groups.save(b, { groupName: GROUP.name, consumeMessageOrderly: true }));
  const assignedBy = (proxy: string) =>
    run(createProxy(cluster, proxy).client('one').invoke('QueryAssignment', { topic: TOPIC, group: GROUP }));
  const findings = async () => (await run(admin.doctor({ gracePeriodMs: 0 }))).findings.map(({ kind }) => kind);
  // An ordered group gets one assignment per queue, and any other one per replica group.
  expect(await assignedBy('first')).toHaveProperty('assignments.length', 2);
  expect(await run(admin.groups.list({ address: a }))).not.toContain(GROUP.name);
  expect(await findings()).toEqual([]);
  await addTopic(a);
  expect(await assignedBy('second')).toHaveProperty('assignments.length', 4);
  expect(await findings()).toEqual(['group-settings-differ']);
});

it('tells a consumer that its group is ordered without topics, and while their brokers hang or are down', async () => {
  const { cluster, admin, run, addTopic, a, b } = await start();
  const isOrderedAt = async (proxy: string, ...topics: string[]): Promise<unknown> => {
    const subscriptions = topics.map((name) => ({ topic: { name }, expression: { type: 1, expression: '*' } }));
    const command = roundTrip('Telemetry', {
      settings: { clientType: 2, subscription: { group: GROUP, subscriptions } },
    });
    const call = { clientId: 'one', language: 'JAVA', version: '5', remote: 'x:1', deadlineMs: 0, cancelled: false };
    const send = jest.fn();
    await run(createProxy(cluster, proxy).messaging.telemetry.take(command as never, call, { send, end() {} }));
    return send.mock.calls[0][0].settings.subscription.fifo;
  };
  await addTopic(b);
  await run(admin.topics.save(a, { topicName: 'Other', readQueueNums: 1, writeQueueNums: 1, perm: 6 }));
  await run(admin.groups.save(a, { groupName: GROUP.name, consumeMessageOrderly: true }));
  expect(await isOrderedAt('first')).toBe(true);
  expect(await run(admin.groups.list({ address: b }))).not.toContain(GROUP.name);
  cluster.node('broker-b-1').machine.freeze(8000);
  expect(await isOrderedAt('second', TOPIC.name, 'Other')).toBe(true);
  await cluster.world.run(9000);
  cluster.kill('broker-b-1');
  await cluster.world.run(2000);
  expect(await isOrderedAt('third', TOPIC.name)).toBe(true);
});

it('keeps order keys in the queues of the order list while a replica group is down', async () => {
  const { cluster, admin, run, addTopic, a, b } = await start();
  for (const address of [a, b]) await addTopic(address);
  await run(admin.nameServers.setOrder(TOPIC.name, 'broker-a:2;broker-b:2'));
  const acceptedBy = async (proxy: string): Promise<number> => {
    const producer = createProxy(cluster, proxy).client('shop');
    const sends = [...'abcdefghijkl'].map((key) => producer.send(key, { messageType: 2, messageGroup: key }));
    return (await run(Promise.all(sends))).filter(({ status }) => status?.code === OK).length;
  };
  expect(await acceptedBy('first')).toBe(12);
  const { queues } = await run(admin.topics.statusAt(a, TOPIC.name));
  const keysAtA = queues.reduce((sum, { maxOffset }) => sum + maxOffset, 0);
  expect(keysAtA).toBeLessThan(12);
  cluster.kill('broker-b-1');
  await cluster.world.run(1000);
  expect(await acceptedBy('second')).toBe(keysAtA);
});

it.each([false, true])('lets idle consumers at two proxies take turns (ordered: %s)', async (consumeMessageOrderly) => {
  const { cluster, admin, run, addTopic, a } = await start();
  await addTopic(a);
  await run(admin.groups.save(a, { groupName: GROUP.name, consumeMessageOrderly }));
  let takers = '';
  const consumeAt = async (proxy: string): Promise<void> => {
    const consumer = createProxy(cluster, proxy).client(proxy);
    while (takers.length < 12) {
      for (const { message } of await consumer.receive(1)) {
        if (message === undefined) continue;
        takers += proxy;
        await new Promise<void>((resolve) => void cluster.world.after(10, resolve));
        void consumer.invoke('AckMessage', { group: GROUP, topic: TOPIC, entries: [message.systemProperties] });
      }
    }
  };
  for (const proxy of 'xy') void consumeAt(proxy);
  const producer = createProxy(cluster).client('shop');
  for (let n = 0; n < 12; n++) {
    await cluster.world.run(200);
    await run(producer.send(String(n)));
  }
  await cluster.until('all are received', 10_000, () => takers.length === 12);
  expect(takers).not.toMatch(/xxx|yyy/);
});
