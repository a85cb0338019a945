import { Admin } from '@batonmq/admin';
import type { Broker } from '@batonmq/broker';
import { RemotingClient, RequestCode, writeJson } from '@batonmq/remoting';
import { SimulatedCluster, type SimulatedNode } from '@batonmq/testing';
import { settle } from '../support/traffic';

const CLASSIC_MASTER = { enableControllerMode: 'false', brokerRole: 'ASYNC_MASTER', brokerId: '0' };
/** Every broker registers again within this time. */
const PERIOD_MS = 31_000;

function toolFor(cluster: SimulatedCluster) {
  const { namesrvAddress: nameServers, controllerAddress: controllers } = cluster;
  const admin = new Admin({ host: cluster.client('tool'), nameServers, ...(controllers && { controllers }) });
  return {
    routed: async () =>
      (await settle(cluster, admin.nameServers.clusterInfo(nameServers))).brokers.get('broker-a')?.get(0),
    twoMasters: async () => {
      const { findings } = await settle(cluster, admin.doctor({ gracePeriodMs: 0 }));
      return findings.filter(({ kind }) => kind === 'two-masters').map(({ values }) => values);
    },
  };
}

/** A classic master, and a second one of the same name that has not started yet. */
async function withSecondMaster(keys: Record<string, string> = {}) {
  const cluster = new SimulatedCluster({ seed: 1, brokers: 1, controllers: 0, brokerProperties: CLASSIC_MASTER });
  const [first] = cluster.brokers as [SimulatedNode<Broker>];
  const [second] = cluster.addReplicaGroup('test', 1, { brokerName: 'broker-a', ...keys }) as [SimulatedNode<Broker>];
  for (const node of [...cluster.nameServers, first]) node.start();
  await cluster.world.run(5000);
  return { cluster, first, second, ...toolFor(cluster) };
}

describe('a second master of the same name', () => {
  it.each(['DefaultCluster', 'Test'])('of %s is always reported, and loses the route', async (brokerClusterName) => {
    const { cluster, first, second, routed, twoMasters } = await withSecondMaster({ brokerClusterName });
    second.start();
    await cluster.world.run(2000);
    expect(await twoMasters()).toEqual([{ name: 'broker-a', routed: second.address, address: first.address }]);

    await cluster.world.run(PERIOD_MS);
    for (let visit = 0; visit < 20; visit++) {
      expect(await routed()).toBe(first.address);
      expect(await twoMasters()).toEqual([{ name: 'broker-a', routed: first.address, address: second.address }]);
      await cluster.world.run(7000);
    }
  });

  it('is reported although the tool cannot reach it', async () => {
    const { cluster, second, twoMasters } = await withSecondMaster();
    cluster.partition([second.name], ['tool']);
    second.start();
    await cluster.world.run(2 * PERIOD_MS);

    expect(await twoMasters()).toMatchObject([{ address: second.address }]);
  });

  it.each([2000, 2 * PERIOD_MS])('leaves the route intact if it stops after %i ms', async (ms) => {
    const { cluster, first, second, routed, twoMasters } = await withSecondMaster();
    second.start();
    await cluster.world.run(ms);

    await settle(cluster, second.stop());

    expect([await routed(), await twoMasters()]).toEqual([first.address, []]);
  });
});

it('a master of other controllers is reported as soon as its higher epoch has taken the route', async () => {
  const cluster = new SimulatedCluster({ seed: 1, brokers: 1, controllers: 1 });
  await cluster.start();
  await cluster.world.run(1000);
  const { routed, twoMasters } = toolFor(cluster);
  const host = cluster.client('test');
  const brokerAddr = `${host.machine.address}:10911`;
  const header = { clusterName: 'DefaultCluster', brokerName: 'broker-a', brokerAddr, brokerId: '0', haServerAddr: '' };
  const dataVersion = { counter: 1, stateVersion: 7, timestamp: 1 };
  const body = writeJson({ topicConfigSerializeWrapper: { dataVersion, topicConfigTable: {} } });
  const registration = { code: RequestCode.REGISTER_BROKER, header, body };

  await settle(cluster, new RemotingClient(host).invoke(cluster.namesrvAddress, registration, 3000));

  expect(await routed()).toBe(brokerAddr);
  expect(await twoMasters()).toEqual([{ name: 'broker-a', routed: brokerAddr, address: cluster.master?.address }]);
});

describe('no second master is reported', () => {
  it('if a master loses power, and restarts at a new address', async () => {
    const { cluster, first, second, routed, twoMasters } = await withSecondMaster();
    first.crash({ silent: true });
    second.start();
    await cluster.world.run(2000);

    expect([await routed(), await twoMasters()]).toEqual([second.address, []]);
  });

  it('if a replaced master that reaches no controller goes on registering', async () => {
    const cluster = new SimulatedCluster({ seed: 1, controllers: 1 });
    await cluster.start();
    const { routed, twoMasters } = toolFor(cluster);
    const former = cluster.master as SimulatedNode<Broker>;
    const others = [...cluster.controllers, ...cluster.brokers].filter((node) => node !== former);
    cluster.partition(
      [former.name],
      others.map(({ name }) => name),
    );
    await cluster.until('a failover', 30_000, () => cluster.master !== former);
    await cluster.world.run(100);
    expect(await twoMasters()).toEqual([]);

    former.service?.core.registration.registerNow();
    await cluster.world.run(100);

    expect(await routed()).toBe(cluster.master?.address);
    expect(await twoMasters()).toEqual([]);

    cluster.partition(['tool'], ['controller-1']);
    former.service?.core.registration.registerNow();
    expect(await twoMasters()).toEqual([]);
  });
});
