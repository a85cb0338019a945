import { Requests } from '@batonmq/protocol';
import { RemotingClient, ResponseCode } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { settle } from '../support/raw-client';

// RocketMQ's proxy looks up a consumer's group before it accepts the first heartbeat.
it.each([
  ['true', ResponseCode.SUCCESS],
  ['false', ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST],
])('the lookup of a new group follows autoCreateSubscriptionGroup=%s', async (autoCreateSubscriptionGroup, code) => {
  const brokerProperties = { autoCreateSubscriptionGroup };
  const cluster = new SimulatedCluster({ seed: 1, brokers: 1, controllers: 1, brokerProperties });
  await cluster.start();
  const client = new RemotingClient(cluster.client('proxy'));
  const lookup = Requests.GetSubscriptionGroupConfig.request({ group: 'new' });
  expect((await settle(cluster, client.invoke(cluster.master?.address ?? '', lookup, 3000))).code).toBe(code);
});
