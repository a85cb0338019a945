import { Admin } from '@batonmq/admin';
import { prometheusText } from '@batonmq/metrics';
import { Requests } from '@batonmq/protocol';
import { RemotingClient } from '@batonmq/remoting';
import { A, B, RelayedCluster, consumerGroup, send, topic } from '../support/relayed-cluster';
import { settle } from '../support/traffic';

/** Only broker-a has the consumer group, with offset 0. Two messages wait at the named broker. */
async function backlogAt(brokerName: string) {
  const relayed = await RelayedCluster.start({ brokerProperties: { autoCreateSubscriptionGroup: 'false' } });
  const { cluster } = relayed;
  const host = cluster.client('operator');
  const admin = new Admin({ host, nameServers: cluster.namesrvAddress });
  const run = <T>(work: Promise<T>) => settle(cluster, work);
  const { address, service } = relayed.master(brokerName);
  await run(admin.groups.save(relayed.master(A).address, { groupName: consumerGroup }));
  await run(admin.groups.commit(relayed.master(A).address, consumerGroup, { topic, brokerName: A, queueId: 0 }, 0));
  for (const body of 'ab') await relayed.call(send(brokerName, body));
  async function metric(): Promise<number> {
    let text = '';
    for await (const piece of prometheusText(host, service!.core.metrics)) text += piece;
    return Number(/^rocketmq_consumer_lag_messages.*"Orders".* (\d+)$/m.exec(text)?.[1] ?? 0);
  }
  return {
    admin,
    address,
    run,
    relayed,
    async join(subscribed: string, messageModel = 'CLUSTERING') {
      const consumerDataSet = [
        { groupName: consumerGroup, messageModel, subscriptionDataSet: [{ topic: subscribed }] },
      ];
      const client = new RemotingClient(host);
      for (const name of [A, B])
        await run(
          client.invoke(
            relayed.master(name).address,
            Requests.Heartbeat.request({}, { clientID: subscribed, consumerDataSet }),
            3000,
          ),
        );
    },
    /** The lag of the group, that of the broker, the metric, and the doctor's findings. */
    seen: async () => [
      (await run(admin.lag.of(consumerGroup))).lag,
      (await run(admin.lag.atBroker(address))).totalDiff,
      await run(metric()),
      ...(await run(admin.doctor({ gracePeriodMs: 1000 }))).findings.map(({ kind }) => kind),
    ],
  };
}

it('counts a topic only while the group is offline or some member subscribes to it', async () => {
  const { admin, run, join, seen } = await backlogAt(A);
  expect(await seen()).toEqual([2, 2, 2, 'no-consumers']);
  await join('Other');
  expect(await seen()).toEqual([0, 0, 0]);
  expect((await run(admin.offsets.planClone(consumerGroup, 'successor', topic))).lag).toBe(2);
  await join(topic);
  await join('Third');
  expect(await seen()).toEqual([2, 2, 2, 'group-stuck']);
});

it('counts the backlog at a broker that lacks the group', async () => {
  const { admin, address, run, join, seen } = await backlogAt(B);
  expect(await seen()).toEqual([2, 0, 0, 'group-missing', 'no-consumers']);
  await join(topic);
  expect(await seen()).toEqual([2, 2, 2, 'group-missing']);
  expect(await run(admin.groups.connectionAt(address, consumerGroup))).toBeUndefined();
});

it('counts that backlog for as long as a consumer without heartbeats tries to pop it', async () => {
  const { relayed, address, seen } = await backlogAt(B);
  const pop = { consumerGroup, topic, queueId: -1, maxMsgNums: 1, invisibleTime: 30_000, pollTime: 0 };
  await relayed.call(Requests.PopMessage.request({ ...pop, bornTime: 0, initMode: 0, order: false }), address);
  expect((await seen()).slice(0, 4)).toEqual([2, 2, 2, 'group-missing']);
  await relayed.cluster.world.run(120_000);
  expect((await seen()).slice(0, 4)).toEqual([2, 0, 0, 'group-missing']);
});

it('neither counts nor resets the offsets of a broadcasting group', async () => {
  const { admin, address, run, join, seen } = await backlogAt(A);
  await join(topic, 'BROADCASTING');
  expect(await seen()).toEqual([0, 0, 0]);
  await expect(run(admin.groups.reset(address, consumerGroup, topic, 0))).rejects.toThrow('keep their own offsets');
  await join(topic);
  expect(await run(admin.groups.reset(address, consumerGroup, topic, 0))).toHaveLength(1);
});
