import { Requests } from '@batonmq/protocol';
import { RemotingClient, type OutgoingRequest } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { settle } from '../support/raw-client';
import { A, RelayedCluster } from '../support/relayed-cluster';

it('in controller mode, a new brokerIP1 needs a restart', async () => {
  const run = await RelayedCluster.start();
  const update = Requests.UpdateBrokerConfig.request({}, 'brokerIP1=192.0.2.7');
  expect((await run.call(update, run.master(A).address)).remark).toContain('after a restart: brokerIP1');
});

it('without a controller, a new address is advertised at once, and outlasts the expiry of the old one', async () => {
  const cluster = new SimulatedCluster({ seed: 1, brokers: 1, classic: 'ASYNC_MASTER' });
  await cluster.start();
  await cluster.createTopic('Orders', 1);
  const client = new RemotingClient(cluster.client('operator'));
  const call = (request: OutgoingRequest, to = '') => settle(cluster, client.invoke(to, request, 3000));
  for (const line of ['brokerIP1=192.0.2.7', 'listenPort=32771']) {
    await call(Requests.UpdateBrokerConfig.request({}, line), cluster.brokers[0]?.address);
  }
  const type = Requests.GetRouteInfoByTopic;
  for (let round = 0; round < 300; round++) {
    await cluster.world.run(500);
    const route = await call(type.request({ topic: 'Orders' }), cluster.namesrvAddress.split(';')[0]);
    expect(type.response.body.of(route).brokerDatas).toMatchObject([{ brokerAddrs: { 0: '192.0.2.7:32771' } }]);
  }
});
