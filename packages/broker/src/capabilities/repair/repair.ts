import { brokerConfig, part } from '@batonmq/config';
import { standardCapability } from '../../capability';
import type { BrokerCore } from '../../core/core';
import { peersWith } from '../../core/role/peers-with';
import { MissingFiles } from './missing-files';
import { ReplicaRepair } from './replica-repair';

const keys = part(brokerConfig, 'repair', []);

type Core = Pick<BrokerCore, 'host' | 'config' | 'store' | 'role' | 'remoting' | 'replication'>;

/** Repairs corrupt commit log ranges from other replicas. Without a controller, only a slave can, from its master. */
export const repair = standardCapability(keys, (core: Core) => {
  const { host, remoting, store } = core;
  const missing = new MissingFiles(core);
  const service = new ReplicaRepair({
    host,
    client: remoting,
    damage: store.damage,
    peers: (end) => peersWith(core, end),
    expireMissing: () => missing.expire(),
  });
  return { start: () => service.start(), stop: () => service.stop() };
});
