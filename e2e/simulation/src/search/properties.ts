// The properties of docs/internals/replication.md. They read the disks and `Facts`, and trust none of the controller's
// conclusions.
import { lastEpochOf, replicaOf, withFacts, type Bounds, type Replica, type State, type Step } from './state';

export const copiesOf = ({ rule }: Bounds): number => (rule.allAckInSyncStateSet ? Infinity : rule.inSyncReplicas);

/**
 * Judges an election as it becomes final. A record that the table of guarantees allows it to lose is no longer
 * expected.
 */
export function checkElection(
  bounds: Bounds,
  before: State,
  after: State,
  elected: Replica,
): Pick<Step, 'next' | 'violation'> {
  const { confirmed } = before.facts;
  const missing = [...confirmed].filter((record) => !elected.log.includes(record));
  const kept = confirmed.slice(0, confirmed.length - missing.length);
  const next = withFacts(after, { confirmed: kept, members: [elected.id], lastMasterId: elected.id, lastToLeave: [] });
  const [record] = missing;
  const reason = record === undefined ? undefined : whyNotLost(bounds, before, record);
  return {
    next,
    violation: reason && `${elected.id} becomes master without the confirmed record ${record}, although ${reason}`,
  };
}

/** Judges an automatic unclean election. It may lose any record, but not before restarting replicas had their time. */
export function checkUncleanElection(
  bounds: Bounds,
  before: State,
  group: State['group'],
): Pick<Step, 'next' | 'violation'> {
  const elected = group.masterBrokerId as number;
  const asFinal = group.phase.kind === 'serving' && { members: [elected], lastMasterId: elected, lastToLeave: [] };
  const next = withFacts({ ...before, group }, { confirmed: '_', uncleanEpoch: group.masterEpoch, ...asFinal });
  if (bounds.unclean !== true) return { next, violation: 'an unclean election without enableElectUncleanMaster' };
  const present = before.replicas.filter(({ seenAs }) => seenAs !== 'lost' && seenAs !== 'unknown');
  const isEarly =
    present.length < bounds.replicas &&
    present.every(({ restart, seenAs }) => seenAs === 'alive' && restart === 'waiting');
  return { next, violation: isEarly ? `${elected} is elected uncleanly while the group is restarting` : undefined };
}

function whyNotLost(bounds: Bounds, { group, replicas, facts }: State, record: string): string | undefined {
  const members = replicas.filter(({ id }) => facts.members.includes(id));
  const holders = members.filter(({ log }) => log.includes(record));
  if (copiesOf(bounds) > 1) {
    const promised = Math.max(bounds.rule.minInSyncReplicas, bounds.rule.allAckInSyncStateSet ? 1 : copiesOf(bounds));
    if (holders[0] !== undefined) return `the member ${holders[0].id} has it`;
    return facts.haveLostData.length < (facts.hasConfirmedAlone ? 1 : promised)
      ? `only [${facts.haveLostData}] lost data`
      : undefined;
  }
  const hasFailed = ({ id }: Replica): boolean => 'passedOver' in group.phase && group.phase.passedOver.includes(id);
  const usable = holders.filter((one) => !hasFailed(one));
  const running = usable.find(({ seenAs }) => seenAs === 'alive');
  if (running !== undefined) return `the running member ${running.id} has it`;
  const isRestart = members.every(
    ({ seenAs, restart }) => seenAs === 'lost' || seenAs === 'unknown' || (seenAs === 'alive' && restart === 'waiting'),
  );
  return isRestart && usable[0] !== undefined ? `the group has just restarted, and ${usable[0].id} has it` : undefined;
}

/** Holds in every state. It fails, for example, if a replaced master confirms a record that its successor lacks. */
export function checkState({ group, replicas, facts, faults }: State): string | undefined {
  // Each replica may be elected, found dead and restarted once for each fault. More would make the search endless.
  if (group.masterEpoch > 1 + faults * 3 * replicas.length) return 'the elections do not end';
  const master = replicas.find(({ id }) => id === group.masterBrokerId);
  if (master === undefined || group.phase.kind === 'provisional' || master.hasLostTail) return undefined;
  return master.log.startsWith(facts.confirmed)
    ? undefined
    : `the master ${master.id} lacks a record of the confirmed log ${facts.confirmed}`;
}

/** Judges a state in which nothing more happens unless a stopped replica starts. */
export function checkRecovery(bounds: Bounds, state: State): string | undefined {
  const { group, replicas } = state;
  const master = replicas.find(({ role }) => role.role === 'master' && role.epoch === group.masterEpoch);
  const running = replicas.filter(({ process }) => process !== 'down');
  if (master === undefined) {
    if (running.length === replicas.length) return 'all replicas run, and there is no master';
    return mustElect(bounds, state, running)
      ? 'the running replicas suffice for an election, and there is no master'
      : undefined;
  }
  const outside = running.find(
    (one) => !group.syncStateSet.includes(one.id) || one.log !== master.log || lastEpochOf(one) !== group.masterEpoch,
  );
  if (outside !== undefined) return `${outside.id} never gets in sync`;
  const isEnough = running.length >= bounds.rule.minInSyncReplicas;
  return isEnough && master.confirm < master.log.length ? 'the master never confirms its log' : undefined;
}

function mustElect(bounds: Bounds, state: State, running: readonly Replica[]): boolean {
  if (bounds.unclean === true) return running.length > 0;
  const { members, lastMasterId, lastToLeave } = state.facts;
  const isRunning = (id: number): boolean => running.includes(replicaOf(state, id));
  const isIntact = (id: number): boolean => isRunning(id) && !replicaOf(state, id).hasLostTail;
  const copies = copiesOf(bounds);
  if (copies === 1) return members.some(isRunning);
  if (members.every(isRunning) || isIntact(lastMasterId)) return true;
  const candidates = [...new Set([...members, ...lastToLeave])];
  return candidates.some(isIntact) && candidates.filter((id) => !isIntact(id)).length < copies;
}
