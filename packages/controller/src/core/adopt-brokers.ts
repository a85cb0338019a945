import type { BrokerSet } from './broker-set';
import type { AdoptBrokersCommand } from './command';
import { accept, type Decision } from './decision';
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
 * epoch; otherwise a SyncStateSet member must request an election. For a known set, only adds the missing members,
 * outside the SyncStateSet.
 */
export function adoptBrokers(set: BrokerSet | undefined, command: AdoptBrokersCommand): Decision {
  const { clusterName, brokerName, members, masterBrokerId, live } = command;
  if (set !== undefined && !(command.overwrite === true && set.clusterName === clusterName)) {
    const missing = set.clusterName === clusterName ? members.filter(({ brokerId }) => !set.members.has(brokerId)) : [];
    const added = missing.map((member): Event => ({ kind: 'memberAdded', clusterName, brokerName, member }));
    return accept({ header: { adopted: 'false' } }, ...added);
  }
  // Keep members that joined after the state was saved.
  const all = new Map([...(set?.members ?? []), ...members.map((member) => [member.brokerId, member] as const)]);
  const known = (id: number): boolean => all.has(id);
  const serving = masterBrokerId !== undefined && known(masterBrokerId) ? masterBrokerId : undefined;
  const step = command.syncStateSetEpochStep ?? ADOPTED_SET_EPOCH_STEP;
  const syncStateSet = serving === undefined ? ascending(command.syncStateSet.filter(known)) : [serving];
  const adopted: BrokerSet = {
    clusterName,
    brokerName,
    highestBrokerId: Math.max(command.highestBrokerId, set?.highestBrokerId ?? 0, ...all.keys()),
    members: all,
    masterBrokerId: undefined,
    // Never 0, which would elect the first requester regardless of its log.
    masterEpoch: Math.max(1, command.masterEpoch, set?.masterEpoch ?? 0) + 1,
    syncStateSet,
    syncStateSetEpoch: Math.max(command.syncStateSetEpoch, set?.syncStateSetEpoch ?? 0) + step,
    phase: { kind: 'vacant' },
    everInSync: syncStateSet,
    adopted: true,
    isUnchangedSinceAdoption: true,
  };
  const events: Event[] = [
    { kind: 'setAdopted', brokerName, set: { ...adopted, members: [...adopted.members.values()] } },
  ];
  // Until its first heartbeat arrives, the serving broker is only the sole candidate.
  if (serving !== undefined && liveBroker(live, adopted, serving) !== undefined) {
    events.push(electionEvent(adopted, serving, live, { because: 'serving', confirmation: 'none' }));
  }
  return accept({ header: { adopted: 'true' } }, ...events);
}
