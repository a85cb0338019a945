import type { RoleChange } from '@batonmq/broker';
import { SimulatedCluster } from '@batonmq/testing';
import { allowErrorLogs } from '../support/error-logs';
import { RawClient, settle, switchMaster } from '../support/raw-client';

it('reports each role of a broker, despite a listener that throws', async () => {
  allowErrorLogs(/a listener failed/);
  const cluster = new SimulatedCluster({ seed: 1, brokers: 2, controllers: 1 });
  const changes = new Map(cluster.brokers.map((node) => [node, [] as RoleChange[]]));
  const removed = jest.fn();
  for (const node of cluster.brokers) {
    node.onCreated((broker) => {
      broker.onRoleChange(() => {
        throw new Error('a bug');
      });
      broker.onRoleChange(removed)();
      broker.onRoleChange((change) => changes.get(node)?.push(change));
    });
  }
  await cluster.start();
  await cluster.createTopic('Orders', 1);
  const first = cluster.master!;
  await switchMaster(cluster);
  const second = cluster.master!;
  await new RawClient(cluster).send('order');

  const rolesOf = (node: typeof first) => changes.get(node)?.filter(({ role }) => role !== 'none');
  expect(rolesOf(first)).toEqual([
    { role: 'master', brokerId: 0, epoch: 1 },
    { role: 'slave', brokerId: cluster.brokerIdOf(first.name), epoch: 2 },
  ]);
  expect(rolesOf(second)).toEqual([
    { role: 'slave', brokerId: cluster.brokerIdOf(second.name), epoch: 1 },
    { role: 'master', brokerId: 0, epoch: 2 },
  ]);
  await settle(cluster, first.stop());
  await settle(cluster, second.stop());
  expect(changes.get(second)?.at(-1)?.role).toBe('none');
  expect(removed).not.toHaveBeenCalled();
});
