import { decodeMessages } from '@batonmq/message';
import { Requests, OWN_RELEASE } from '@batonmq/protocol';
import { RemotingClient, ResponseCode } from '@batonmq/remoting';
import { settle } from '../support/raw-client';
import { A, B, RelayedCluster, consumerGroup, heartbeat, pull, send, topic } from '../support/relayed-cluster';

describe('the end of a connection to the remoting port', () => {
  it('loses no one-way send that came before it', async () => {
    const run = await RelayedCluster.start();
    const client = new RemotingClient(run.cluster.client('script'));
    const sends = Array.from({ length: 20 }, () => client.oneway(run.proxy.nameServer, send(A)));
    await settle(run.cluster, Promise.all(sends));
    await client.stop();
    await run.cluster.world.run(1000);
    expect(await run.stored(A)).toBe(20);
  });

  it('is delayed by a stopping proxy until sends are answered, and long polls are ended', async () => {
    const run = await RelayedCluster.start();
    const { world } = run.cluster;
    await run.call(heartbeat());
    const polling = run.begin(pull(B, 15_000));
    run.master(A).machine.freeze(800);
    const sending = run.begin(send(A));
    await world.run(100);
    const startMs = world.now();
    const [, sent, polled] = await settle(run.cluster, Promise.all([run.proxy.port.stop(), sending, polling]));
    expect([sent.code, polled.code]).toEqual([ResponseCode.SUCCESS, ResponseCode.SERVICE_NOT_AVAILABLE]);
    expect(world.now() - startMs).toBeLessThan(1000);
  });

  it('answers every request of a client that is never idle', async () => {
    const run = await RelayedCluster.start();
    const { world } = run.cluster;
    world.slowLink('proxy', run.master(A).name, 100);
    let acknowledged = 0;
    let isStopped = false;
    const sendAgain = (): void =>
      void run.begin(send(A)).then(
        ({ code }) => {
          acknowledged += Number(code === ResponseCode.SUCCESS);
        },
        () => {},
      );
    for (let n = 0; !isStopped; n += 1) {
      if (n === 10) {
        void run.proxy.port.stop().then(() => {
          isStopped = true;
        });
      }
      sendAgain();
      await world.run(50);
    }
    await world.run(1000);
    expect(acknowledged).toBeGreaterThan(50);
    expect(await run.stored(A)).toBe(acknowledged);
  });

  it('is not delayed by a transaction with an unknown outcome, which no broker answers', async () => {
    const run = await RelayedCluster.start();
    const { world } = run.cluster;
    const unknown = { producerGroup: 'shop', tranStateTableOffset: '0', commitLogOffset: '0', commitOrRollback: '0' };
    void run.client.oneway(run.proxy.nameServer, {
      code: Requests.EndTransaction.code,
      header: { ...unknown, bname: A },
    });
    await world.run(100);
    const startMs = world.now();
    await settle(run.cluster, run.proxy.port.stop());
    expect(world.now() - startMs).toBeLessThan(500);
  });
});

describe('requests to the remoting port that name no group', () => {
  let run: RelayedCluster;
  beforeAll(async () => {
    run = await RelayedCluster.start({ proxyKeys: { remotingAccessAddr: 'mq.example', remotingAccessPort: 443 } });
    await run.call(heartbeat());
    for (const name of [A, B]) await run.call(send(name, name));
    await run.cluster.world.run(1000);
  });
  const groupsIn = ({ offsetTable }: { offsetTable: ReadonlyMap<{ brokerName: string }, unknown> }): string[] =>
    [...offsetTable.keys()].map(({ brokerName }) => brokerName).sort();

  it('find messages by key in all groups', async () => {
    const query = { topic, maxNum: 32, beginTimestamp: 0, endTimestamp: Number.MAX_SAFE_INTEGER };
    const { body = Buffer.alloc(0) } = await run.call(Requests.QueryMessage.request({ ...query, key: 'order' }));
    expect(
      decodeMessages(body)
        .map((one) => String(one.body))
        .sort(),
    ).toEqual([A, B]);
    const none = await run.call(Requests.QueryMessage.request({ ...query, key: 'other' }));
    expect(none.code).toBe(ResponseCode.QUERY_NOT_FOUND);
  });

  it('report the queues of all groups', async () => {
    const { GetTopicStatsInfo: stats, GetConsumeStats: progress } = Requests;
    expect(groupsIn(stats.response.body.of(await run.call(stats.request({ topic }))))).toEqual([A, B]);
    const response = await run.call(progress.request({ consumerGroup, topic }));
    expect(groupsIn(progress.response.body.of(response))).toEqual([A, B]);
  });

  it('reset offsets by time in all groups, but not those of one queue', async () => {
    const type = Requests.InvokeBrokerToResetOffset;
    const byTime = { topic, group: consumerGroup, timestamp: 0, queueId: -1, isForce: true };
    expect(groupsIn(type.response.body.of(await run.call(type.request(byTime))))).toEqual([A, B]);
    const ofQueue = await run.call(type.request({ ...byTime, queueId: 0, offset: 0 }));
    expect(ofQueue.code).toBe(ResponseCode.VERSION_NOT_SUPPORTED);
  });

  it('list the groups under the advertised address and port', async () => {
    const { GetBrokerClusterInfo: info, GetRouteInfoByTopic: route } = Requests;
    const groups = [
      ...Object.values(info.response.body.of(await run.call(info.request({}))).brokerAddrTable),
      ...route.response.body.of(await run.call(route.request({ topic }))).brokerDatas,
    ];
    expect(groups.map(({ brokerAddrs }) => brokerAddrs)).toEqual(Array(4).fill({ 0: 'mq.example:443' }));
  });

  it("state the proxy's release with the list of groups", async () => {
    const type = Requests.GetBrokerClusterInfo;
    expect(type.response.body.of(await run.call(type.request({})))).toMatchObject(OWN_RELEASE);
  });
});
