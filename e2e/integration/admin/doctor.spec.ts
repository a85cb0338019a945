import { Admin } from '@batonmq/admin';
import { SimulatedCluster } from '@batonmq/testing';
import { settle } from '../support/traffic';

async function twoGroups() {
  const cluster = new SimulatedCluster({ seed: 1, brokers: 1 });
  cluster.addReplicaGroup('broker-b', 1);
  await cluster.start();
  await cluster.world.run(10_000);
  const options = { host: cluster.client('operator'), nameServers: cluster.namesrvAddress };
  const doctor = (controllers = '') =>
    settle(cluster, new Admin({ ...options, controllers }).doctor({ gracePeriodMs: 2000 }));
  const problems = async (controllers?: string) =>
    (await doctor(controllers)).findings.map(({ what }) => what).join('\n');
  const kill = async (...names: string[]) => {
    for (const name of names) cluster.kill(name);
    await cluster.world.run(20_000);
  };
  return { cluster, admin: new Admin(options), doctor, problems, kill };
}

it('reports a dead group until it is removed, which needs no flag', async () => {
  const { cluster, admin, doctor, problems, kill } = await twoGroups();
  const retire = () => settle(cluster, admin.controllers.clean('DefaultCluster', 'broker-b', [], false));
  expect(await doctor()).toMatchObject({ findings: [], hasInventory: true, checked: { controllers: 3, brokers: 2 } });
  await expect(retire()).rejects.toThrow('still alive');

  await kill('broker-b-1');
  expect(await problems()).toMatch(/^all replicas of broker-b are down: \S+$/);
  expect(await settle(cluster, admin.controllers.groupNames('DefaultCluster'))).toEqual(['broker-a', 'broker-b']);
  await retire();
  expect(await doctor()).toMatchObject({ findings: [], checked: { replicaGroups: 1 } });
});

it('fails when all brokers are down, with and without controller addresses', async () => {
  const { cluster, problems, kill } = await twoGroups();
  await kill('broker-1', 'broker-b-1');
  expect(await problems()).toMatch(/^no broker was found\ncould not check the controllers/);
  expect(await problems(cluster.controllerAddress)).toMatch(/^(all replicas of broker-[ab] are down: \S+\n?){2}$/);
});

it('checks the controllers that were not named', async () => {
  const { cluster, problems, kill } = await twoGroups();
  await kill('controller-3');
  expect(await problems(cluster.controllers[0]!.address)).toContain(
    `${cluster.controllers[2]!.address} does not respond`,
  );
});

it('fails when one problem replaces another during the grace period', async () => {
  const { cluster, problems, kill } = await twoGroups();
  await kill('controller-3');
  cluster.world.after(500, () => {
    cluster.restart('controller-3');
    cluster.kill('broker-b-1');
  });
  expect(await problems()).toContain('broker-b');
});

it('reports a write permission that was revoked at the name servers', async () => {
  const { cluster, admin, problems } = await twoGroups();
  await settle(cluster, admin.nameServers.setWritable('broker-b', false));
  expect(await problems()).toMatch(/^the write permission of broker-b is revoked at /);
  await settle(cluster, admin.nameServers.setWritable('broker-b', true));
  expect(await problems()).toBe('');
});

it('reports a SyncStateSet below minInSyncReplicas although no replica is down', async () => {
  const { cluster, admin, problems } = await twoGroups();
  await settle(cluster, admin.brokers.updateConfig(cluster.master!.address, 'minInSyncReplicas', '2'));
  expect(await problems()).toBe('the SyncStateSet of broker-a has 1 member, but minInSyncReplicas is 2');
});

it('warns once of settings that can lose messages, also while a replica is down, and each replica logs it once', async () => {
  const brokerProperties = { allAckInSyncStateSet: 'false' };
  const cluster = new SimulatedCluster({ seed: 1, brokers: 1, controllers: 1, brokerProperties });
  cluster.addReplicaGroup('broker-b', 2);
  cluster.addReplicaGroup('broker-c', 3);
  await cluster.start();
  await cluster.world.run(10_000);
  cluster.kill('broker-c-1');
  await cluster.world.run(10_000);
  const admin = new Admin({ host: cluster.client('operator'), nameServers: cluster.namesrvAddress });
  const { warnings } = await settle(cluster, admin.doctor({ gracePeriodMs: 0 }));
  const lossy = warnings.filter(({ kind }) => kind === 'failover-can-lose');
  expect(lossy.map(({ values }) => values['settings'])).toEqual([
    expect.stringMatching(/^allAckInSyncStateSet=true \((broker-b, broker-c|broker-c, broker-b)\)$/),
  ]);
  expect(cluster.world.trace.filter((line) => line.includes('a failover can lose'))).toHaveLength(5);
});
