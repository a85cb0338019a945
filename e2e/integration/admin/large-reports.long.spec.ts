import { Admin } from '@batonmq/admin';
import { PAGE_ROWS, Requests } from '@batonmq/protocol';
import { RemotingClient, ResponseCode, type OutgoingRequest } from '@batonmq/remoting';
import { clientFixture } from '../support/client-fixture';
import { A, B, RelayedCluster } from '../support/relayed-cluster';
import { settle } from '../support/traffic';

const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

/** Every group has offsets in every queue of every topic. The only message is in `topic-0`. */
async function withOffsets(topics: number, queues: number, groups: number) {
  const fixture = await clientFixture();
  const { cluster, admin, producer, run } = fixture;
  const { address, service } = cluster.master!;
  const remoting = new RemotingClient(cluster.client('tool'));
  const call = (request: OutgoingRequest) => run(remoting.invoke(address, request, 30_000));

  const counts = { readQueueNums: queues, writeQueueNums: queues, perm: 6 };
  const topicConfigList = range(topics).map((at) => ({ topicName: `topic-${at}`, ...counts }));
  await call(Requests.UpdateAndCreateTopicList.request({}, { topicConfigList }));
  const groupConfigList = range(groups).map((at) => ({ groupName: `group-${at}` }));
  await call(Requests.UpdateAndCreateSubscriptionGroupList.request({}, { groupConfigList }));
  for (const { topicName } of topicConfigList) {
    for (const { groupName } of groupConfigList) {
      for (const queueId of range(queues)) service!.core.offsets.commit(topicName, groupName, queueId, 0);
    }
  }
  await cluster.world.run(1000);
  await run(producer.send({ topic: 'topic-0', body: 'unread' }));
  return { cluster, admin, run, call, address };
}

it('sums and checks more offsets than fit in a response, and refuses to list them in one', async () => {
  const { admin, run, call, address } = await withOffsets(100, 16, 100);
  const { items, unreachable } = await run(admin.views.groups());
  expect(unreachable).toEqual([]);
  expect(items.filter(({ isBuiltIn }) => !isBuiltIn)).toMatchObject(Array(100).fill({ lag: 1, queues: 1600 }));
  expect((await run(admin.owedMessagesOf(address))).backlogs).toMatchObject(Array(100).fill({ topic: 'topic-0' }));

  expect(await call(Requests.GetBrokerConsumeStats.request({ isOrder: false }))).toMatchObject({
    code: ResponseCode.INVALID_PARAMETER,
    remark: expect.stringContaining('in pages'),
  });
});

it('lists each queue of a broker, and of a group, exactly once over several pages', async () => {
  const { admin, run, call, address } = await withOffsets(300, 16, 2);
  const atBroker = await run(admin.lag.atBroker(address));
  const keys = atBroker.consumeStatsList.map(({ group, topic, queueId }) => `${group} ${topic} ${queueId}`);
  expect([atBroker.totalDiff, keys.length, new Set(keys).size]).toEqual([2, 9600, 9600]);

  const { lag, queues } = await run(admin.lag.of('group-1'));
  const distinct = new Set(queues.map(({ topic, queueId }) => `${topic} ${queueId}`));
  expect([lag, queues.length, distinct.size]).toEqual([1, 4800, 4800]);
  const first = await call(Requests.GetConsumeStats.request({ consumerGroup: 'group-1', isPaged: true }));
  expect(Requests.GetConsumeStats.response.body.of(first).offsetTable.size).toBe(PAGE_ROWS);

  // A proxy repeats a request whose response was lost. That must not skip a page.
  const type = Requests.GetBrokerConsumeStats;
  const { nextPage: page } = type.response.body.of(await call(type.request({ isOrder: false, isPaged: true })));
  const next = type.request({ isOrder: false, isPaged: true, page });
  expect([(await call(next)).code, (await call(next)).code]).toEqual([ResponseCode.SUCCESS, ResponseCode.SYSTEM_ERROR]);
});

it('reports the whole lag of a group that reads more LMQs than one response or the metrics have', async () => {
  const COUNT = 10_100;
  const { cluster, admin, producer, run } = await clientFixture({
    brokerProperties: { enableLmq: 'true', enableMultiDispatch: 'true' },
  });
  const { address, service } = cluster.master!;
  await run(admin.groups.save(address, { groupName: 'devices' }));
  const names = range(COUNT).map((at) => `%LMQ%device-${at}`);
  for (let at = 0; at < COUNT; at += 100) {
    const properties = { INNER_MULTI_DISPATCH: names.slice(at, at + 100).join(',') };
    await run(producer.send({ topic: 'orders', body: 'x', properties }));
  }
  for (const name of names) service!.core.offsets.commit(name, 'devices', 0, 0);
  await cluster.world.run(1000);

  const listed = (await run(admin.views.groups())).items.find(({ name }) => name === 'devices');
  expect(listed).toMatchObject({ lag: COUNT, queues: COUNT, topics: ['%LMQ%*'] });
  expect((await run(admin.lag.atBroker(address))).totalDiff).toBe(COUNT);
  expect((await run(admin.lag.of('devices'))).lag).toBe(COUNT);
});

it('gets all queues of a group from a proxy that merges the responses of two replica groups', async () => {
  const relayed = await RelayedCluster.start();
  const { cluster } = relayed;
  const host = cluster.client('tool');
  const direct = new Admin({ host, nameServers: cluster.namesrvAddress });
  for (const name of [A, B]) {
    const { address, service } = relayed.master(name);
    await settle(cluster, direct.groups.save(address, { groupName: 'audit' }));
    for (const topicName of ['one', 'two']) {
      const config = { topicName, readQueueNums: PAGE_ROWS, writeQueueNums: 1, perm: 6 };
      await settle(cluster, direct.topics.save(address, config));
      service!.core.offsets.commit(topicName, 'audit', 0, 0);
    }
  }
  const { queues } = await settle(cluster, direct.groups.progressAt(relayed.proxy.nameServer, 'audit'));
  expect(queues).toHaveLength(4 * PAGE_ROWS);
});
