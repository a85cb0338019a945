import { RawClient, startOrders } from '../../support/raw-client';

it('a slave of a Java master drops the offsets of a topic that starts again', async () => {
  const cluster = await startOrders({});
  const { offsets, metadataSync } = cluster.brokers.find((node) => node !== cluster.master)!.service!.core;
  jest.spyOn(metadataSync, 'followsJava', 'get').mockReturnValue(true);
  offsets.commit('Orders', 'billing', 0, 10);
  await new RawClient(cluster).send('first', '');
  await cluster.world.run(200);
  expect(offsets.query('Orders', 'billing', 0)).toBe(0);
});
