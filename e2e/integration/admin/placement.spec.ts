import { Admin, type SwitchGoal } from '@batonmq/admin';
import { SimulatedCluster } from '@batonmq/testing';
import { settle } from '../support/raw-client';

/** Two groups of two. Controllers are all in the zone `east`, and brokers in the given zones. */
async function start(...zones: string[]) {
  const cluster: SimulatedCluster = new SimulatedCluster({
    seed: 1,
    brokers: 2,
    controllerProperties: { zoneName: 'east' },
    brokerPropertiesAt: (address) => {
      const at = [...cluster.brokers, ...cluster.otherBrokers].findIndex(({ machine }) => machine.address === address);
      return { zoneName: zones[at] ?? '' };
    },
  });
  cluster.addReplicaGroup('broker-b', 2);
  await cluster.start();
  await cluster.world.run(2000);
  const admin = new Admin({ host: cluster.client('operator'), nameServers: cluster.namesrvAddress });
  const warnings = async () =>
    (await settle(cluster, admin.doctor({ gracePeriodMs: 0 }))).warnings.map(({ what }) => what);
  const perform = async (goal: SwitchGoal) => {
    const { switches, obstacles } = await settle(cluster, admin.planSwitches(goal));
    for (const one of switches) await settle(cluster, admin.electMaster(one.cluster, one.brokerName, one.to.brokerId));
    await cluster.world.run(2000);
    return obstacles;
  };
  const masterZones = () =>
    [...cluster.brokers, ...cluster.otherBrokers].flatMap(({ service }, at) =>
      service?.role.isMaster ? zones[at] : [],
    );
  return { cluster, warnings, perform, masterZones };
}

it('warns of a zone or machine that holds a whole SyncStateSet or a controller majority', async () => {
  const { cluster, warnings } = await start('east', 'west', 'west', 'west');
  expect(await warnings()).toEqual([
    'the zone west holds the whole SyncStateSet of broker-b',
    'the zone east holds so many controllers that the others are no majority',
  ]);
  cluster.kill('broker-2');
  await cluster.world.run(3000);
  expect(await warnings()).toContain(
    `the machine ${cluster.brokers[0]!.machine.address} holds the whole SyncStateSet of broker-a`,
  );
});

it('drains a zone and a machine, and spreads the masters again', async () => {
  const { cluster, perform, masterZones } = await start('east', 'west', 'east', 'west');
  expect(await perform({ kind: 'drain', domain: 'zone', name: 'east' })).toEqual([]);
  expect(masterZones()).toEqual(['west', 'west']);
  await perform({ kind: 'spread' });
  expect(masterZones().sort()).toEqual(['east', 'west']);
  const { master } = cluster;
  await perform({ kind: 'drain', domain: 'machine', name: master!.machine.address });
  expect(cluster.master).not.toBe(master);
  await expect(perform({ kind: 'drain', domain: 'zone', name: 'north' })).rejects.toThrow('no running broker reports');
});

it('does not report a zone as drained while a master reports no zone', async () => {
  const { perform } = await start('east', 'west');
  expect(await perform({ kind: 'drain', domain: 'zone', name: 'east' })).toEqual([
    'the master of broker-b reports no zone',
  ]);
});
