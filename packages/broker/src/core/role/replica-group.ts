import { ClassicReplication, ReplicationService, type ReplicaGroup } from '@batonmq/broker-ha';
import type { RemotingClient } from '@batonmq/remoting';
import type { WithStorage } from '../steps/storage';
import { haOptions } from '../storage/engine-options';

/**
 * Creates controller-mode or static master-slave replication. `replication` is set only in controller mode.
 * @throws HaError HA_ROLE
 */
export function replicaGroupOf(
  { host, config, ackSettings, store }: Pick<WithStorage, 'host' | 'config' | 'ackSettings' | 'store'>,
  remoting: RemotingClient,
): { readonly group: ReplicaGroup; readonly replication: ReplicationService | undefined } {
  if (config.enableControllerMode) {
    const replication = new ReplicationService(host, haOptions(config, ackSettings.isDefault), store.log, remoting);
    return { group: replication, replication };
  }
  const { brokerRole, brokerId, haMasterAddress, enableAutoInSyncReplicas, haMaxGapNotInSync } = config;
  const options = Object.assign(haOptions(config), {
    brokerRole,
    brokerId,
    haMasterAddress,
    enableAutoInSyncReplicas,
    haMaxGapNotInSync,
  });
  return { group: new ClassicReplication(host, options, store.log, remoting), replication: undefined };
}
