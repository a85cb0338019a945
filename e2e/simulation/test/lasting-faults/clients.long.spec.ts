import { allowErrorLogs } from '../error-logs';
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

it('the proxy stays ready through a failover and an outage of all name servers', async () => {
  const site = await ThreeMachines.start();
  const { nameServers, controllers } = site.cluster;
  for (const node of [site.broker(1), controllers[0]!]) node.kill();
  await site.pass(15_000);
  for (const node of nameServers) node.kill();
  await site.pass(45_000);
  for (const node of nameServers) node.start();
  await site.pass(25_000);
  expect(site.unreadyReasons).toEqual([]);
});

it.each([
  [['broker-3', 'namesrv-3', 'controller-3'], 22_000],
  // A master notices after 10 s that it is cut off.
  [['broker-1', 'namesrv-1', 'controller-1'], 32_000],
  [['broker-1'], 32_000],
])('the proxy is unready while it is cut off together with %j', async (neighbors, limitMs) => {
  allowErrorLogs(/moved a segment past the log end/);
  const site = await ThreeMachines.start();
  const others = site.serversOn(1, 2, 3).filter((name) => !neighbors.includes(name));
  site.cluster.partition([...neighbors, 'proxy'], others);
  await site.until('the proxy is unready', limitMs, () => site.unreadyReasons.length > 0);

  site.cluster.heal();
  await site.pass(5000);
  site.unreadyReasons.length = 0;
  await site.pass(3000);
  expect(site.unreadyReasons).toEqual([]);
});
