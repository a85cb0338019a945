import { pair } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import type { OutgoingRequest } from '@batonmq/remoting';
import { A, RelayedCluster, topic } from '../support/relayed-cluster';

it('keeps the offset of an MQTT session whose client id has an @ across a failover', async () => {
  const brokerProperties = { enableLmq: 'true', enableMultiDispatch: 'true' };
  const relayed = await RelayedCluster.start({ replicas: 2, brokerProperties });
  const { cluster } = relayed;
  const call = (request: OutgoingRequest) => relayed.call(request, relayed.master(A).address);
  const session = { topic: '%LMQ%iot%a%', consumerGroup: '%LMQ%GID_x@@@device', queueId: 0 };
  const header = { b: topic, e: '0', i: pair('INNER_MULTI_DISPATCH', session.topic) };
  await call({ code: Requests.SendMessageV2.code, header, body: Buffer.from('x') });
  await call(Requests.UpdateConsumerOffset.request({ ...session, commitOffset: 1 }));
  await cluster.world.run(5000);
  cluster.kill(relayed.master(A).name);
  await cluster.world.run(10_000);
  const response = await call(Requests.QueryConsumerOffset.request(session));
  expect(Requests.QueryConsumerOffset.response.header.of(response).offset).toBe(1);
});
