import { SimulatedCluster } from '@batonmq/testing';
import { RawClient, bodiesOf } from '../support/raw-client';

it.each([
  ['a delayed message', 'DELAY\u00011\u0002'],
  ['a timer', 'TIMER_DELAY_MS\u00012000\u0002'],
])('%s that falls due while the disk is full is delivered by the same master afterwards', async (_, properties) => {
  const cluster = new SimulatedCluster({ seed: 1, brokers: 1, controllers: 1 });
  await cluster.start();
  await cluster.createTopic('Orders', 1);
  const client = new RawClient(cluster);
  await client.send('due', properties);
  const { disk } = cluster.node('broker-1').machine;
  disk.failWrites('DISK_FULL', (path) => path.includes('commitlog'));
  await cluster.world.run(4000);
  disk.heal();
  await cluster.world.run(5000);
  await client.send('later');
  expect(bodiesOf(await client.pull(0))).toEqual(['due', 'later']);
});

it('a broker that fails to start saves no state', async () => {
  const cluster = new SimulatedCluster({ seed: 1, brokers: 1, controllers: 1 });
  const save = jest.fn();
  for (const node of cluster.brokers) {
    node.onCreated(({ core }) => core.checkpointer.add(save));
    node.machine.disk.failWrites('DISK_FULL');
    node.start();
    await cluster.until('the start fails', 10_000, () => node.problem !== undefined);
  }
  expect(save).not.toHaveBeenCalled();
});
