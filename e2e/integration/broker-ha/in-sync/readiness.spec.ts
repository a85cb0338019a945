import { SimulatedCluster, type SimulatedNode } from '@batonmq/testing';
import type { Broker } from '@batonmq/broker';
import { RawClient } from '../../support/raw-client';

const isReady = ({ service }: SimulatedNode<Broker>): boolean =>
  service !== undefined && service.notReady() === undefined;

async function start(): Promise<SimulatedCluster> {
  const cluster = new SimulatedCluster({ seed: 2, brokers: 4, learners: 1, controllers: 1 });
  await cluster.start();
  await cluster.until('all are ready, although nothing was sent', 10_000, () => cluster.brokers.every(isReady));
  await cluster.createTopic('Orders', 1);
  return cluster;
}

it('a restarted slave or learner is ready only once it has caught up, and then stays ready', async () => {
  const cluster = await start();
  const master = cluster.master!;
  const restarted = [cluster.brokers.find((one) => one !== master)!, cluster.learners[0]!];
  const names = restarted.map(({ name }) => name);
  // The controller still lists the slave as in sync when it registers again.
  cluster.partition([master.name], names);
  for (const name of names) cluster.restart(name);
  await new RawClient(cluster).send('missed');
  await cluster.world.run(5000, () => restarted.some(isReady));
  expect(restarted.map(({ service }) => service?.notReady())).toEqual(names.map(() => 'catching up with the master'));

  cluster.heal();
  await cluster.until('the slave is ready', 20_000, () => isReady(restarted[0]!));
  expect(cluster.groupState()?.syncStateSet).toHaveLength(3);
  await cluster.until('the learner is ready', 20_000, () => isReady(restarted[1]!));
  for (const { name } of cluster.nodes) if (!names.includes(name)) cluster.kill(name);
  expect(await cluster.world.run(5000, () => !restarted.every(isReady))).toBe(false);
});

it('all become ready after a full restart', async () => {
  const cluster = await start();
  await new RawClient(cluster).send('kept');
  for (const { name } of cluster.nodes) cluster.kill(name);
  for (const { name } of cluster.nodes) cluster.restart(name);
  await cluster.until('all are ready', 60_000, () => cluster.brokers.every(isReady));
});
