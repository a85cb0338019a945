import { brokerConfig, part } from '@batonmq/config';
import { capability } from '../../capability';
import { ReplicaRepair } from './replica-repair';

/** Repairs corrupt commit log ranges from other replicas. Without a controller, only a slave can, from its master. */
export const repair = capability(part(brokerConfig, 'repair', []), ({ host, remoting, store, replication, role }) => {
  const peers = (end: number): Promise<string[]> =>
    replication?.replicasWith(end) ??
    Promise.resolve(role.isMaster || role.masterAddress === '' ? [] : [role.masterAddress]);
  const service = new ReplicaRepair({ host, client: remoting, damage: store.damage, peers });
  return { start: () => service.start(), stop: () => service.stop() };
});
