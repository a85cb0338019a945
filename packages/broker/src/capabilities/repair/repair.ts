import { brokerConfig, part } from '@batonmq/config';
import { capability } from '../../capability';
import { ReplicaRepair } from './replica-repair';

/** Repairs corrupt commit log ranges from other replicas. Active only in controller mode. */
export const repair = capability(part(brokerConfig, 'repair', []), ({ host, remoting, store, replication }) => {
  if (replication === undefined) return {};
  const peers = (end: number): Promise<string[]> => replication.replicasWith(end);
  const service = new ReplicaRepair({ host, client: remoting, damage: store.damage, peers });
  return { start: () => service.start(), stop: () => service.stop() };
});
