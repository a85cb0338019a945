import { SimulatedCluster } from '@batonmq/testing';
import { History, StaleRouteSender } from '@batonmq/simulation';
import { settle } from '../support/traffic';

// Ordered sends are not retried, so a client routed to a stopping broker would fail for 30 s after it exits.
it('clients are not sent to a master that is about to stop', async () => {
  const cluster = new SimulatedCluster({ seed: 5 });
  await cluster.start();
  await cluster.createTopic('Orders', 4);
  const history = new History();
  const old = new StaleRouteSender(cluster, 'shop', 'Orders', history);
  await settle(cluster, old.learn());
  old.start(5);
  await cluster.until('messages flow', 10_000, () => history.acknowledged.length > 20);
  const leaving = cluster.master;
  if (leaving === undefined) throw new Error('no broker to stop');
  old.pauseMs = 0; // it sends no heartbeats, by which brokers know their clients
  await cluster.world.run(50);
  void leaving.stop();
  await cluster.world.run(1000);
  expect(leaving.service).toBeDefined(); // it waits for clients with old routes
  const client = new StaleRouteSender(cluster, 'new', 'Orders', history);
  await settle(cluster, client.learn());
  expect([...client.brokerNames]).toEqual(['broker-a']);
  expect(client.addressOf('broker-a')).toBe(cluster.master?.address);
  expect(cluster.master).not.toBe(leaving);
});
