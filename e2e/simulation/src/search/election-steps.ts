// What the controller's shell and a broker's RoleChanger do, in the order of their production code.
import { decideRole, mayHoldConfirmOffset, mustFence } from '@batonmq/broker-ha/internals';
import type { Model } from './model';
import { checkElection, checkUncleanElection } from './properties';
import { settled } from './replication-steps';
import {
  NO_ROLE,
  replicaOf,
  withEpoch,
  withoutMastership,
  withReplica,
  type Replica,
  type State,
  type Step,
} from './state';

export function* electionSteps(model: Model, state: State): Generator<Step> {
  for (const replica of state.replicas) yield* processSteps(model, state, replica);
  for (const replica of state.replicas) if (replica.process === 'registered') yield* roleSteps(model, state, replica);
  yield* controllerSteps(model, state);
}

function* processSteps(model: Model, state: State, replica: Replica): Generator<Step> {
  const { id, process, seenAs, assignment } = replica;
  if (process === 'registered') {
    if (seenAs !== 'alive') {
      yield {
        kind: 'progress',
        name: `a heartbeat of ${id} arrives`,
        next: withReplica(state, id, { seenAs: 'alive' }),
      };
    }
    return;
  }
  if (typeof seenAs === 'object') {
    yield { kind: 'progress', name: `the controller misses ${id}`, next: withReplica(state, id, { seenAs: 'lost' }) };
  }
  const restart = process === 'down' ? 'waiting' : replica.restart;
  const started = withReplica(state, id, { process: 'registered', restart, seenAs: 'lost' });
  const registered = withReplica({ ...started, group: model.controller.register(started, id).group }, id, {
    seenAs: 'alive',
  });
  const next = afterPoll(model, registered, replicaOf(registered, id)) ?? registered;
  yield {
    kind: process === 'down' ? 'start' : 'progress',
    name: `${id} ${process === 'down' ? 'starts and ' : ''}registers`,
    next,
  };
  const { epoch, masterId = id } = assignment;
  if (process !== 'down' || masterId === id || replicaOf(state, masterId).mastership === undefined) return;
  const role = { ...NO_ROLE, role: 'slave', epoch, masterId } as const;
  const resumed = withReplica(state, id, { process: 'unregistered', restart, role });
  yield { kind: 'optional', name: `${id} starts without a controller, as a slave of ${masterId}`, next: resumed };
}

function* roleSteps(model: Model, state: State, replica: Replica): Generator<Step> {
  const { id, takeover } = replica;
  const informed = afterPoll(model, state, replica);
  if (informed !== undefined) yield { kind: 'progress', name: `${id} polls the controller`, next: informed };
  if (takeover?.setEpoch !== undefined) {
    yield { kind: 'progress', name: `${id} serves in epoch ${takeover.epoch}`, ...serve(model, state, replica) };
  } else if (takeover !== undefined && replica.seenAs === 'alive') {
    const holdsConfirmOffset = replica.mastership === undefined && mayHoldConfirmOffset(model.bounds.rule, 1);
    const synced = withReplica(state, id, { synced: replica.log.length });
    const { group, isForced } = model.controller.request(synced, {
      brokerId: id,
      acceptedEpoch: takeover.epoch,
      syncedOffset: replica.log.length,
      holdsConfirmOffset,
    });
    const name = `${id} syncs its log and accepts epoch ${takeover.epoch}`;
    // The unclean election of a replica that is no candidate was final at once.
    const wasFinal = group.phase.kind === 'serving' && group.masterEpoch === takeover.epoch;
    if (group === state.group && !wasFinal) return;
    if (isForced) return yield { kind: 'progress', name, ...checkUncleanElection(model.bounds, synced, group) };
    if (group.phase.kind !== 'accepted' && !wasFinal) {
      return yield { kind: 'progress', name, next: { ...synced, group } };
    }
    const next = withReplica({ ...synced, group }, id, {
      takeover: { ...takeover, setEpoch: group.syncStateSetEpoch, hasEligibleReplicas: group.eligible !== undefined },
    });
    yield { kind: 'progress', name, ...checkElection(model.bounds, state, next, replica) };
  }
}

function afterPoll(model: Model, state: State, replica: Replica): State | undefined {
  const { id, role, takeover, mastership } = replica;
  const {
    masterEpoch: epoch,
    masterBrokerId: masterId,
    syncStateSet: ids,
    syncStateSetEpoch: setEpoch,
    eligible,
  } = state.group;
  if (takeover?.epoch === epoch) return undefined;
  const decision = decideRole({ epoch, masterId, masterAddress: '' }, role, id);
  if (decision.kind === 'ignore' || (decision.kind === 'elect' && role.role === 'none' && role.epoch === epoch)) {
    return undefined;
  }
  if (decision.kind === 'adopt-set' && mastership !== undefined) {
    // Overtaking the response would have the same effect as receiving it.
    if (mastership.pending !== undefined) return undefined;
    const recorded = { ids, setEpoch, hasEligibleReplicas: eligible !== undefined };
    // The poll is so late that a lost proposal can no longer be applied.
    const set = mastership.set.after(`poll ${model.controller.idOf(state.group)}`, (one) =>
      one.adopt(recorded, Infinity),
    );
    if (set === mastership.set && mastership.hasSeenClose !== true) return undefined;
    return settled(model, state, id, { ...mastership, set, hasSeenClose: false });
  }
  const fenced = mustFence(decision) ? withReplica(withoutMastership(state, id), id, { catchUpEnd: undefined }) : state;
  const informed = { assignment: { epoch, masterId }, takeover: masterId === id ? { epoch } : undefined };
  if (decision.kind === 'renew-mastership') return withReplica(fenced, id, informed);
  if (decision.kind === 'become-master') {
    return withReplica(fenced, id, { ...informed, role: { ...NO_ROLE, epoch: role.epoch } });
  }
  const next = { ...NO_ROLE, role: masterId === undefined ? 'none' : 'slave', epoch, masterId } as const;
  return withReplica(fenced, id, { ...informed, role: next });
}

function serve(model: Model, state: State, replica: Replica): Pick<Step, 'next'> {
  const { id, log, confirm, mastership } = replica;
  const {
    epoch: masterEpoch,
    setEpoch = 0,
    hasEligibleReplicas,
  } = replica.takeover as NonNullable<Replica['takeover']>;
  const start = {
    selfId: id,
    masterEpoch,
    set: [id],
    setEpoch,
    hasEligibleReplicas,
    written: log.length,
    confirm,
    epochStart: log.length,
    nowMs: 0,
  };
  const set = (mastership?.set ?? model.unusedSet).after(JSON.stringify(start), (one) =>
    one.begin(start, mastership !== undefined),
  );
  const keepsSlaves = mastership?.set.value.keepsSlavesIn(masterEpoch) === true;
  const serving = withReplica(keepsSlaves ? state : withoutMastership(state, id), id, {
    role: { ...NO_ROLE, role: 'master', epoch: masterEpoch, masterId: id },
    epochs: withEpoch(replica, masterEpoch, log.length),
    takeover: undefined,
    restart: undefined,
    hasLostTail: false,
  });
  return { next: settled(model, serving, id, { set, links: keepsSlaves ? mastership.links : [] }) };
}

function* controllerSteps({ controller, bounds }: Model, state: State): Generator<Step> {
  const { group, replicas } = state;
  const unseen = replicas.filter(({ seenAs }) => seenAs === 'unknown');
  if (unseen.length > 0 && unseen.every(({ process }) => process !== 'registered')) {
    const next = unseen.reduce((one, { id }) => withReplica(one, id, { seenAs: 'lost' }), state);
    yield { kind: 'progress', name: "the controller's grace period ends", next };
  }
  const masterSeenAs = group.masterBrokerId === undefined ? 'lost' : replicaOf(state, group.masterBrokerId).seenAs;
  if (masterSeenAs === 'lost') {
    const groups = [group];
    for (const favourite of [undefined, ...replicas.filter(({ seenAs }) => seenAs !== 'lost').map(({ id }) => id)]) {
      const { group: elected, isForced } = controller.elect(state, favourite);
      if (groups.includes(elected)) continue;
      groups.push(elected);
      const name = `the controller elects ${elected.masterBrokerId ?? 'no master'}${favourite ? ', by old heartbeats' : ''}`;
      const result = isForced ? checkUncleanElection(bounds, state, elected) : { next: { ...state, group: elected } };
      yield { kind: favourite === undefined ? 'progress' : 'optional', name, ...result };
    }
  }
  const isWaiting = ({ restart, process }: Replica): boolean => restart === 'waiting' && process === 'registered';
  const isElecting = masterSeenAs === 'lost' || group.phase.kind === 'provisional';
  if (!isElecting || !replicas.some(isWaiting) || replicas.every(({ seenAs }) => seenAs === 'alive')) return;
  const waited = replicas
    .filter(isWaiting)
    .reduce((next, { id }) => withReplica(next, id, { restart: 'waited' }), state);
  yield { kind: 'progress', name: 'the wait for absent replicas ends', next: waited };
}
