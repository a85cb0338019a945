import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { RawClient, settle, switchMaster } from '../support/raw-client';
import { createProxy } from '../support/proxied-run';
import { A, RelayedCluster, send } from '../support/relayed-cluster';

/**
 * One group of three with the timing and the acknowledgements of deploy/conf/zones, and a client that never retries.
 */
async function start(seed: number) {
  const cluster = new SimulatedCluster({ seed, pace: 'default', brokerProperties: { minInSyncReplicas: '2' } });
  await cluster.start();
  await cluster.createTopic('Orders', 1);
  const { nameServer } = createProxy(cluster);
  const { remoting } = new RawClient(cluster);
  const seen = { codes: new Set<number>(), longestMs: 0 };
  void (async () => {
    for (;;) {
      const startMs = cluster.world.now();
      seen.codes.add((await remoting.invoke(nameServer, send('broker-a'), 3000)).code);
      seen.longestMs = Math.max(seen.longestMs, cluster.world.now() - startMs);
      await new Promise<void>((resolve) => void cluster.world.after(20, resolve));
    }
  })();
  await cluster.world.run(2000 + 330 * seed);
  return { cluster, seen };
}

describe.each([1, 2, 3])('no send through the proxy fails (seed %i)', (seed) => {
  it("when the master's machine fails, and the pause is under 1.5 s", async () => {
    const { cluster, seen } = await start(seed);
    cluster.crash(cluster.master!.name, { silent: true });
    await cluster.world.run(5000);
    expect([...seen.codes]).toEqual([0]);
    expect(seen.longestMs).toBeLessThan(1500);
  });

  it('when the controller leader fails together with a slave', async () => {
    const { cluster, seen } = await start(seed);
    const leader = cluster.controllers.find(({ service }) => service?.status().role === 'leader')!;
    for (const { name } of [leader, cluster.brokers.find((one) => one !== cluster.master)!]) {
      cluster.crash(name, { silent: true });
    }
    await cluster.world.run(6000);
    expect([...seen.codes]).toEqual([0]);
  });

  it('in a planned switch, although the new master begins with too few replicas', async () => {
    const { cluster, seen } = await start(seed);
    await switchMaster(cluster);
    await cluster.world.run(1000);
    expect([...seen.codes]).toEqual([0]);
  });

  it('when the master stops, and the controller rejects it as the second member of the new set', async () => {
    const { cluster, seen } = await start(seed);
    const { world, controllers } = cluster;
    const stopping = cluster.master!;
    const [first, second] = cluster.brokers.filter((one) => one !== stopping).map(({ name }) => name);
    // The stopping broker follows its successor before the other slave does, and the rejection takes some time.
    world.slowLink(first!, second!, 80);
    for (const { name } of controllers) for (const slave of [first!, second!]) world.slowLink(slave, name, 20);
    void stopping.stop();
    await world.run(3000);
    expect(cluster.master).not.toBe(stopping);
    expect([...seen.codes]).toEqual([0]);
  });
});

it('a new master with too few replicas holds sends, but not queue locks or offsets', async () => {
  const brokerProperties = { minInSyncReplicas: '2' };
  const cluster = new SimulatedCluster({ seed: 2, pace: 'default', brokers: 2, controllers: 1, brokerProperties });
  await cluster.start();
  await cluster.createTopic('Orders', 1);
  const { remoting } = new RawClient(cluster);
  const next = cluster.brokers.find((one) => one !== cluster.master)!;
  cluster.kill(cluster.master!.name);
  await cluster.until('the slave is master', 20_000, () => next.service?.role.isMaster === true);
  await cluster.world.run(100);
  const mqSet = [{ topic: 'Orders', brokerName: 'broker-a', queueId: 0 }];
  const offset = { consumerGroup: 'billing', topic: 'Orders', queueId: '0', commitOffset: '0' };
  const requests = [
    {
      code: RequestCode.LOCK_BATCH_MQ,
      body: Buffer.from(JSON.stringify({ consumerGroup: 'billing', clientId: 'one', mqSet })),
    },
    { code: RequestCode.UPDATE_CONSUMER_OFFSET, header: offset },
    send('broker-a'),
  ];
  const startMs = cluster.world.now();
  const wereHeld = requests.map((one) =>
    remoting.invoke(next.address, one, 3000).then(() => cluster.world.now() - startMs > 500),
  );
  expect(await settle(cluster, Promise.all(wereHeld))).toEqual([false, false, true]);
});

it('a new master whose slave has joined rejects a send at once when that slave fails', async () => {
  const brokerProperties = { minInSyncReplicas: '2' };
  const cluster = new SimulatedCluster({ seed: 2, pace: 'default', brokers: 2, controllers: 1, brokerProperties });
  await cluster.start();
  await cluster.createTopic('Orders', 1);
  const { remoting } = new RawClient(cluster);
  const previous = cluster.master!;
  const next = cluster.brokers.find((one) => one !== previous)!;
  const hasMembers = (count: number) => () => next.service?.core.group.state().syncStateSet.length === count;
  await switchMaster(cluster);
  const electedMs = cluster.world.now();
  await cluster.until('the slave has joined', 1000, hasMembers(2));
  await cluster.world.run(100);
  cluster.kill(previous.name);
  await cluster.until('the master is alone', 1000, hasMembers(1));
  const response = await settle(cluster, remoting.invoke(next.address, send('broker-a'), 3000));
  expect(response.remark).toContain('IN_SYNC_REPLICAS_NOT_ENOUGH');
  // A new master may hold writes for 2 s.
  expect(cluster.world.now() - electedMs).toBeLessThan(1000);
});

it.each([
  [{}, ResponseCode.SYSTEM_ERROR],
  [{ remotingSendTimeoutMillis: 10_000 }, ResponseCode.SUCCESS],
])('with %j, a send to a master that pauses for 6 s ends with code %i', async (proxyKeys, code) => {
  const run = await RelayedCluster.start({ pace: 'default', proxyKeys });
  await run.call(send(A));
  run.master(A).machine.freeze(6000);
  expect(await settle(run.cluster, run.client.invoke(run.proxy.nameServer, send(A), 10_000))).toMatchObject({ code });
});
