import { ThreeMachines } from './three-machines';

it('clients leave a name server that has lost the master', async () => {
  const site = await ThreeMachines.start();
  site.cluster.partition(['namesrv-1'], ['broker-1']);
  // The registration expires after two minutes, and a cached route after another 30 s.
  expect(await site.longestPauseIn(170_000)).toBeLessThan(2000);
  site.startConsumer();
  expect(await site.unconsumed()).toEqual([]);
});

it('an outage ends with the network fault, and no stale send arrives afterwards', async () => {
  const site = await ThreeMachines.start();
  const { store } = site.broker(1).service!;
  site.cluster.partition(['proxy', 'direct'], ['broker-1']);
  await site.pass(30_000);
  site.cluster.heal();
  await site.untilServed(5000);
  for (const name of ['proxy', 'direct']) site.cluster.world.machine(name).freeze(60_000);
  await site.pass(1000);
  const { putCount } = store.status();
  await site.pass(40_000);
  expect(store.status().putCount).toBe(putCount);
});
