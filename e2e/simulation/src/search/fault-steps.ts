// A delay of any length is not a fault here, since the search tries every order of the other steps. A partition is
// therefore what timeouts make of a delay: a closed connection, a lost request or response, or a false suspicion.
import type { Model } from './model';
import { completed, disconnected, propose, proposeWithLowerMinimum } from './replication-steps';
import { hasTwin, NO_ROLE, replicaOf, reportOf, withFacts, withoutMastership, withReplica } from './state';
import type { Replica, State, Step } from './state';

type Fault = Pick<Step, 'name' | 'next'>;

export function* faultSteps(model: Model, state: State): Generator<Fault> {
  for (const replica of state.replicas) {
    const { id, process, seenAs } = replica;
    if (process === 'down' || hasTwin(state, replica)) continue;
    yield { name: `${id} is killed`, next: killed(state, id) };
    for (const next of afterPowerLoss(state, id)) yield { name: `${id} loses power`, next };
    if (seenAs === 'alive') {
      yield { name: `the controller falsely suspects ${id}`, next: withReplica(state, id, { seenAs: 'lost' }) };
    }
    yield* connectionFaults(model, state, replica);
  }
  yield { name: 'the controller restarts', next: withNewController(state) };
  const running = state.replicas.filter(({ process }) => process !== 'down');
  const outcomes = running.reduce((states, { id }) => states.flatMap((one) => afterPowerLoss(one, id)), [state]);
  for (const next of outcomes) yield { name: 'the site loses power', next: withNewController(next) };
  yield* electionFaults(model, state);
}

function* connectionFaults(model: Model, state: State, master: Replica): Generator<Fault> {
  const { id, mastership } = master;
  if (mastership === undefined) return;
  for (const slaveId of mastership.links.filter(
    (one) => replicaOf(state, one).role.masterId === id && !hasTwin(state, replicaOf(state, one)),
  )) {
    const next = disconnected(model, withReplica(state, slaveId, { catchUpEnd: undefined }), master, slaveId);
    yield { name: `${id} closes its connection to ${slaveId}`, next };
  }
  if (mastership.pending !== undefined) {
    return yield { name: `the response to ${id} is lost`, next: completed(model, state, master, { kind: 'unknown' }) };
  }
  const lost = propose(model, state, master, mastership, true);
  if (lost?.kind === 'optional') yield lost;
  const lostRelease = proposeWithLowerMinimum(model, state, master, mastership, true);
  if (lostRelease !== undefined) yield lostRelease;
}

function* electionFaults({ controller, bounds }: Model, state: State): Generator<Fault> {
  const { phase, masterBrokerId: brokerId, masterEpoch } = state.group;
  if (brokerId === undefined) return;
  const { takeover, seenAs } = replicaOf(state, brokerId);
  if (phase.kind === 'provisional') {
    yield {
      name: `${brokerId} does not accept in time`,
      next: { ...state, group: controller.passOver(state).group },
    };
  }
  if (takeover?.epoch === masterEpoch && seenAs === 'alive') {
    const { group } = controller.request(state, { brokerId, declinedEpoch: masterEpoch });
    const next = withReplica({ ...state, group }, brokerId, { takeover: { epoch: masterEpoch } });
    // The other replicas may succeed it again, since it has confirmed nothing.
    const members = group.phase.kind === 'provisional' ? group.phase.previousSet : state.facts.members;
    yield { name: `${brokerId} gives up its election`, next: withFacts(next, { members }) };
  }
  const master = replicaOf(state, brokerId);
  const mayResign = seenAs === 'alive' && master.mastership?.set.value.replicatedToAll() === master.log.length;
  const promisesCopies = bounds.rule.allAckInSyncStateSet || bounds.rule.inSyncReplicas > 1;
  // A master whose port is closed gets no acks, so it resigns however far its slaves are behind.
  const mayResignAsUnfit = mayResign || (seenAs === 'alive' && promisesCopies);
  if (mayResignAsUnfit && master.mastership?.set.value.masterEpoch === masterEpoch) {
    const { group } = controller.request(state, { brokerId, resignedEpoch: masterEpoch, isUnfit: true });
    if (group !== state.group) yield { name: `${brokerId} resigns as unfit`, next: { ...state, group } };
  }
  if (mayResign && phase.kind === 'serving') {
    const { group } = controller.request(state, { brokerId, resignedEpoch: masterEpoch });
    if (group !== state.group) yield { name: `${brokerId} resigns`, next: { ...state, group } };
  }
  // An operator switches the master, and the pause of sends has ended too early.
  if (phase.kind !== 'serving' || seenAs !== 'alive' || !promisesCopies) return;
  for (const id of state.group.syncStateSet.filter((one) => one !== brokerId)) {
    const { group } = controller.request(state, { brokerId: id, designateElect: true });
    if (group.phase.kind === 'provisional' && !group.phase.isImposed) {
      yield { name: `an operator elects ${id}`, next: { ...state, group } };
    }
  }
}

function killed(state: State, id: number): State {
  const replica = replicaOf(state, id);
  const seenAs = replica.seenAs === 'alive' ? reportOf(replica) : replica.seenAs;
  const gone = { role: NO_ROLE, takeover: undefined, catchUpEnd: undefined, restart: undefined };
  return withReplica(withoutMastership(state, id), id, { process: 'down', seenAs, ...gone });
}

/** Any part of the unsynced tail may have reached the disk. */
function afterPowerLoss(state: State, id: number): State[] {
  const { log, synced, confirm, epochs } = replicaOf(state, id);
  const { confirmed, haveLostData } = state.facts;
  return Array.from({ length: log.length - synced + 1 }, (_, kept) => {
    const end = synced + kept;
    const next = withReplica(killed(state, id), id, {
      log: log.slice(0, end),
      synced: end,
      confirm: Math.min(confirm, end),
      hasLostTail: true,
      epochs: epochs.filter(({ startOffset }) => startOffset <= end),
    });
    // A record that this replica has acknowledged may still be confirmed after it is gone.
    const matters = end < log.length && (confirmed.startsWith(log.slice(0, end + 1)) || end >= confirmed.length);
    return matters ? withFacts(next, { haveLostData: [...new Set([...haveLostData, id])].sort() }) : next;
  });
}

function withNewController(state: State): State {
  return state.replicas.reduce((next, { id }) => withReplica(next, id, { seenAs: 'unknown' }), state);
}
