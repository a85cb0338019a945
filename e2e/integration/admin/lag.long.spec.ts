import { Admin } from '@batonmq/admin';
import { prometheusText } from '@batonmq/metrics';
import { Requests } from '@batonmq/protocol';
import { RemotingClient } from '@batonmq/remoting';
import { A, B, RelayedCluster, consumerGroup, send, topic } from '../support/relayed-cluster';
import { roundTrip } from '../support/proxied-run';
import { settle } from '../support/traffic';

/** Values of the protocols: a bit of a pull's `sysFlag`, and a gRPC `ClientType`. */
const PULL_HAS_SUBSCRIPTION = 4;
const PUSH_CONSUMER = 2;

const BACKLOG = 2;
const COUNTED = { group: BACKLOG, broker: BACKLOG, metric: BACKLOG };
const NOT_COUNTED = { group: 0, broker: 0, metric: 0 };
/** A broker that lacks the group counts nothing for it while no member asks for the messages. */
const COUNTED_ONLY_FOR_GROUP = { group: BACKLOG, broker: 0, metric: 0 };

/** Only broker-a has the consumer group, with offset 0. `BACKLOG` messages wait at the named broker. */
const failOn = ['no-consumers', 'subscriptions-differ', 'group-stuck'];

async function backlogAt(brokerName: string) {
  const relayed = await RelayedCluster.start({
    replicas: 2,
    brokerProperties: { autoCreateSubscriptionGroup: 'false' },
  });
  const { cluster } = relayed;
  const host = cluster.client('observer');
  const admin = new Admin({ host, nameServers: cluster.namesrvAddress });
  const run = <T>(work: Promise<T>) => settle(cluster, work);
  const { address, service } = relayed.master(brokerName);
  await run(admin.groups.save(relayed.master(A).address, { groupName: consumerGroup }));
  await run(admin.groups.commit(relayed.master(A).address, consumerGroup, { topic, brokerName: A, queueId: 0 }, 0));
  for (let index = 0; index < BACKLOG; index++) await relayed.call(send(brokerName, String(index)));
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
      for (const name of [A, B]) {
        await run(
          client.invoke(
            relayed.master(name).address,
            Requests.Heartbeat.request({}, { clientID: subscribed, consumerDataSet }),
            3000,
          ),
        );
      }
    },
    /** Connects a gRPC consumer to the proxy, and waits for the proxy's next report. */
    async joinByProxy(name: string) {
      const subscription = { group: { name: consumerGroup }, subscriptions: [{ topic: { name } }] };
      const command = roundTrip('Telemetry', { settings: { clientType: PUSH_CONSUMER, subscription } });
      const call = {
        clientId: name,
        language: 'JAVA',
        version: '5',
        remote: 'x:1',
        deadlineMs: Infinity,
        cancelled: false,
      };
      await run(relayed.proxy.messaging.telemetry.take(command as never, call, { send: () => true, end() {} }));
      await cluster.world.run(20_000);
    },
    /** The backlog as the group's report, the broker's report and the metric show it, and the doctor's findings. */
    seen: async () => ({
      group: (await run(admin.lag.of(consumerGroup))).lag,
      broker: (await run(admin.lag.atBroker(address))).totalDiff,
      metric: await run(metric()),
      findings: (await run(admin.doctor({ gracePeriodMs: 1000, failOn }))).findings.map(({ kind }) => kind),
    }),
  };
}

it('counts a topic only while the group is offline or some member subscribes to it', async () => {
  const { admin, run, join, seen } = await backlogAt(A);
  expect(await seen()).toEqual({ ...COUNTED, findings: ['no-consumers'] });
  await join('Other');
  expect(await seen()).toEqual({ ...NOT_COUNTED, findings: [] });
  expect((await run(admin.offsets.planClone(consumerGroup, 'successor', topic))).lag).toBe(BACKLOG);
  await join(topic);
  await join('Third');
  expect(await seen()).toEqual({ ...COUNTED, findings: ['subscriptions-differ'] });
  const { findings } = await run(admin.doctor({ failOn }));
  expect(findings[0]?.symptoms.map(({ kind }) => kind)).toEqual(['group-stuck']);
});

it('counts a topic that a member pulls without naming it in its heartbeats', async () => {
  const { relayed, address, join, seen } = await backlogAt(A);
  await join('Other');
  const position = { consumerGroup, topic, queueId: 0, queueOffset: 0, commitOffset: 0, maxMsgNums: 1 };
  const subscription = { sysFlag: PULL_HAS_SUBSCRIPTION, subscription: '*', subVersion: 0, suspendTimeoutMillis: 0 };
  await relayed.call(Requests.PullMessage.request({ ...position, ...subscription }), address);
  expect(await seen()).toMatchObject(COUNTED);
});

it('counts the backlog at a broker that lacks the group', async () => {
  const { admin, address, run, join, seen } = await backlogAt(B);
  expect(await seen()).toEqual({ ...COUNTED_ONLY_FOR_GROUP, findings: ['group-missing', 'no-consumers'] });
  await join(topic);
  expect(await seen()).toEqual({ ...COUNTED, findings: ['group-missing'] });
  expect(await run(admin.groups.connectionAt(address, consumerGroup))).toBeUndefined();
});

it('counts that backlog for as long as a consumer without heartbeats tries to pop it', async () => {
  const { relayed, address, seen } = await backlogAt(B);
  const pop = { consumerGroup, topic, queueId: -1, maxMsgNums: 1, invisibleTime: 30_000, pollTime: 0 };
  await relayed.call(Requests.PopMessage.request({ ...pop, bornTime: 0, initMode: 0, order: false }), address);
  expect(await seen()).toEqual({ ...COUNTED, findings: ['group-missing', 'no-consumers'] });
  await relayed.cluster.world.run(120_000);
  expect(await seen()).toEqual({ ...COUNTED_ONLY_FOR_GROUP, findings: ['group-missing', 'no-consumers'] });
});

describe('for gRPC consumers', () => {
  it('counts a topic only while the group is offline or some member subscribes to it', async () => {
    const { admin, relayed, run, address, joinByProxy, seen } = await backlogAt(A);
    await relayed.cluster.createTopic('Other', 1);
    await run(admin.groups.commit(address, consumerGroup, { topic: 'Other', brokerName: A, queueId: 0 }, 0));
    await joinByProxy('Other');
    expect(await seen()).toEqual({ ...NOT_COUNTED, findings: [] });
    for (const replica of relayed.cluster.brokers) {
      expect((await run(admin.lag.atBroker(replica.address))).totalDiff).toBe(0);
    }
    expect((await run(admin.groups.connectionAt(address, consumerGroup)))?.connectionSet).toHaveLength(1);
    await relayed.cluster.world.run(200_000);
    expect(await seen()).toMatchObject(COUNTED);
    await joinByProxy('Other');
    await joinByProxy(topic);
    expect(await seen()).toMatchObject(COUNTED);
  });

  it('counts a topic that a member pops through a proxy that reports nothing', async () => {
    const { relayed, address, joinByProxy, seen } = await backlogAt(A);
    await joinByProxy('Other');
    const pop = { consumerGroup, topic, queueId: -1, maxMsgNums: 1, invisibleTime: 30_000, pollTime: 0 };
    await relayed.call(Requests.PopMessage.request({ ...pop, bornTime: 0, initMode: 0, order: false }), address);
    expect((await seen()).broker).toBeGreaterThan(0);
  });

  it('counts the backlog at a broker that lacks the group', async () => {
    const { joinByProxy, seen } = await backlogAt(B);
    await joinByProxy(topic);
    expect(await seen()).toEqual({ ...COUNTED, findings: ['group-missing'] });
  });
});

it('neither counts nor resets the offsets of a broadcasting group', async () => {
  const { admin, address, run, join, seen } = await backlogAt(A);
  await join(topic, 'BROADCASTING');
  expect(await seen()).toEqual({ ...NOT_COUNTED, findings: [] });
  await expect(run(admin.groups.reset(address, consumerGroup, topic, 0))).rejects.toThrow('keep their own offsets');
  await join(topic);
  expect(await run(admin.groups.reset(address, consumerGroup, topic, 0))).toHaveLength(1);
});
