import { SimulatedCluster } from '@batonmq/testing';

it('topics.json and subscriptionGroup.json of every running replica are current within seconds', async () => {
  const cluster = new SimulatedCluster({ seed: 1, brokers: 2, controllers: 1 });
  await cluster.start();
  const expectSoon = async (file: string, name: string): Promise<void> => {
    await cluster.world.run(3000);
    for (const { service } of cluster.brokers) {
      const { host, tables } = service!.core;
      expect(String(host.files.readAll(`${tables.directory}/${file}`))).toContain(`"${name}"`);
    }
  };
  await cluster.createTopic('Orders', 1);
  await expectSoon('topics.json', 'Orders');
  const { groups, limits } = cluster.master!.service!.core;
  groups.find('billing', limits.of());
  await expectSoon('subscriptionGroup.json', 'billing');
});
