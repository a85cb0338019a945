import type { ReplicaGroupState } from './replica-group-state';
import type { AdoptBrokersCommand } from './command';
import { succeed, type Decision } from './decision';
import { electionEvent } from './election-events';
import { ascending, type Event } from './event';
import { liveBroker } from './live-view';

/**
 * Exceeds the SyncStateSet epoch of most groups. A master from another controller accepts only a higher epoch than its
 * own, which it does not report (controller.md 8.5). See `SetEpochBumper`.
 */
const ADOPTED_SET_EPOCH_STEP = 1000;

/**
 * Adopts an unknown replica group, from its brokers' reports or a saved state. A serving master continues in a new
 * epoch; otherwise a SyncStateSet member must request an election. For a known group, only adds the missing replicas,
 * outside the SyncStateSet.
 */
export function adoptBrokers(group: ReplicaGroupState | undefined, command: AdoptBrokersCommand): Decision {
  const { clusterName, brokerName, masterBrokerId, live } = command;
  const replicas = command.replicas.map((replica) => ({ ...replica, isAdopted: true }));
  if (group !== undefined && !(command.overwrite === true && group.clusterName === clusterName)) {
    const missing =
      group.clusterName === clusterName ? replicas.filter(({ brokerId }) => !group.replicas.has(brokerId)) : [];
    const added = missing.map((replica): Event => ({ kind: 'replicaAdded', clusterName, brokerName, replica }));
    return succeed({ header: { adopted: 'false' } }, ...added);
  }

  // Keep replicas that joined after the state was saved.
  const all = new Map([...(group?.replicas ?? []), ...replicas.map((replica) => [replica.brokerId, replica] as const)]);
  const known = (id: number): boolean => all.has(id);
  const serving = masterBrokerId !== undefined && known(masterBrokerId) ? masterBrokerId : undefined;
  const step = command.syncStateSetEpochStep ?? ADOPTED_SET_EPOCH_STEP;
  const syncStateSet = serving === undefined ? ascending(command.syncStateSet.filter(known)) : [serving];
  // Never 0, which would elect the first requester regardless of its log.
  const masterEpoch = Math.max(1, command.masterEpoch, group?.masterEpoch ?? 0) + 1;

  const adopted: ReplicaGroupState = {
    clusterName,
    brokerName,
    highestBrokerId: Math.max(command.highestBrokerId, group?.highestBrokerId ?? 0, ...all.keys()),
    replicas: all,
    masterBrokerId: undefined,
    masterEpoch,
    unprovenEpoch: masterEpoch,
    syncStateSet,
    syncStateSetEpoch: Math.max(command.syncStateSetEpoch, group?.syncStateSetEpoch ?? 0) + step,
    phase: { kind: 'vacant' },
    everInSync: syncStateSet,
    adopted: true,
    isUnchangedSinceAdoption: true,
  };

  const events: Event[] = [
    { kind: 'groupAdopted', brokerName, group: { ...adopted, replicas: [...adopted.replicas.values()] } },
  ];
  // Until its first heartbeat arrives, the serving broker is only the sole candidate.
  if (serving !== undefined && liveBroker(live, adopted, serving) !== undefined) {
    events.push(electionEvent(adopted, serving, live, { because: 'serving', acceptance: 'none' }));
  }
  return succeed({ header: { adopted: 'true' } }, ...events);
}
