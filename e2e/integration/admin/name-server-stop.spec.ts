import { Admin } from '@batonmq/admin';
import { SimulatedCluster } from '@batonmq/testing';
import { settle } from '../support/traffic';

it('a name server is not safe to stop while the other one has heard only from a slave', async () => {
  const cluster = new SimulatedCluster({ seed: 1, nameServers: 2, brokers: 2, classic: 'ASYNC_MASTER' });
  await cluster.start();
  const first = cluster.nameServers[0]!;
  const second = cluster.nameServers[1]!;
  const admin = new Admin({ host: cluster.client('tool'), nameServers: cluster.namesrvAddress });
  const risks = () => settle(cluster, admin.stopRisks(first.address));
  expect(await risks()).toEqual([]);

  cluster.crash(cluster.brokers[0]!.name, { silent: true });
  for (const { name } of [second, cluster.brokers[1]!]) {
    cluster.kill(name);
    cluster.restart(name);
    await cluster.world.run(500);
  }

  const atSecond = new Admin({ host: cluster.client('observer'), nameServers: second.address });
  const { brokers } = await settle(cluster, atSecond.clusterInfo());
  expect([...brokers.values()].flatMap((replicas) => [...replicas.keys()])).toEqual([1]);
  expect(await risks()).toMatchObject([{ kind: 'routes' }]);
});
