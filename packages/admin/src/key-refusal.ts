import { ClientError } from '@batonmq/cluster-client';
import type { AdminRpc } from './admin-rpc';
import { findBrokers } from './cluster';
import { coverageOf, mergeCoverages } from './cluster-coverage';
import { isDenied } from './errors';

/**
 * A key is hashed over the queues of the route, which lacks a replica group that is entirely down. Nearly every key
 * would then get another queue than its earlier messages.
 * @returns the error for a message with an order key or a lite topic, if such a group is known
 */
export async function keyRefusal(rpc: AdminRpc, topic: string): Promise<ClientError | undefined> {
  const route = await rpc.session.routes.of(topic);
  // This list of queues does not depend on the running brokers.
  if (route.orderTopicConf) return undefined;

  const brokers = await findBrokers(rpc, {}, topic).catch((error: unknown) =>
    isDenied(error) ? [] : Promise.reject(error),
  );
  const clusters = new Set(
    brokers.flatMap(({ brokerName, cluster }) => (route.brokers.has(brokerName) ? cluster : [])),
  );
  const { missed } = mergeCoverages(await Promise.all(Array.from(clusters, (cluster) => coverageOf(rpc, cluster))));
  const down = missed.filter((name) => !route.brokers.has(name));
  if (down.length === 0) return undefined;
  return new ClientError(
    'REQUEST_FAILED',
    `the queue of a key in ${topic} is unknown while ${down.join(', ')} is down`,
    {
      hint: 'wait until it has a master, or remove a retired group with cleanBrokerMetadata',
    },
  );
}
