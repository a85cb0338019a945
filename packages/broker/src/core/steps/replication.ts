import type { ReplicaGroup, ReplicationService } from '@batonmq/broker-ha';
import { internalAddressFallback } from '@batonmq/protocol';
import { RemotingClient } from '@batonmq/remoting';
import { clientMemoryOf } from '@batonmq/remoting/internals';
import { Admission } from '../admission/admission';
import { InternalAddresses } from '../network/internal-addresses';
import { RejoinHold } from '../role/rejoin-hold';
import { replicaGroupOf } from '../role/replica-group';
import type { WithStorage } from './storage';

/** The connections to other nodes, and the replication of the commit log. */
export interface WithReplication extends WithStorage {
  /** Requests to other nodes. */
  readonly remoting: RemotingClient;
  readonly internalAddresses: InternalAddresses;
  readonly group: ReplicaGroup;
  /** Undefined outside controller mode. */
  readonly replication: ReplicationService | undefined;
  /** What a replica must have before it joins the SyncStateSet. */
  readonly admission: Admission;
  readonly rejoinHold: RejoinHold;
}

/** @throws HaError HA_ROLE */
export function addReplication(earlier: WithStorage): WithReplication {
  const { host, config, role, store } = earlier;

  // A cycle: the client falls back to a broker's internal address, and the lookup of that address uses the client.
  const lookUpInternalAddress = (address: string): Promise<string | undefined> => internalAddresses.lookup(address);
  const remoting = new RemotingClient(host, {
    fallback: internalAddressFallback(host.timers, lookUpInternalAddress),
    requestBudget: clientMemoryOf(host).output,
  });

  const { group, replication } = replicaGroupOf(earlier, remoting);
  const internalAddresses = new InternalAddresses({ config, remoting, role, replication });
  const admission = new Admission({ host, store, remoting });
  const rejoinHold = new RejoinHold(config);
  return { ...earlier, remoting, internalAddresses, group, replication, admission, rejoinHold };
}
