// What Mastership, SlaveLink and MasterLink do, in the order of their production code.
import {
  alignWith,
  confirmLimit,
  waitsForDisk,
  type Proposal,
  type ProposalOutcome,
  type SyncStateSet,
} from '@batonmq/broker-ha/internals';
import { candidatesOf } from '@batonmq/controller/internals';
import { ResponseCode } from '@batonmq/remoting';
import type { Model } from './model';
import { copiesOf } from './properties';
import { hasTwin, lastEpochOf, replicaOf, withFacts, withReplica } from './state';
import type { Mastership, Replica, State, Step } from './state';

/** An outcome is dated so far back that its backoff has ended. */
const LONG_AGO_MS = -1e6;

export function* replicationSteps(model: Model, state: State): Generator<Step> {
  for (const replica of state.replicas) {
    const { role, mastership } = replica;
    if (mastership !== undefined) yield* masterSteps(model, state, replica, mastership);
    const master = role.role === 'slave' ? replicaOf(state, role.masterId as number) : undefined;
    if (master?.mastership === undefined || hasTwin(state, replica)) continue;
    const step = (replica.catchUpEnd === undefined ? connect : copy)(model, state, replica, master);
    if (step !== undefined) yield step;
  }
}

/**
 * Stores a master's changed state and raises its confirm offset, which its slaves learn at once. The lease never runs
 * out here, which is the worst case for any timeout. Only a closed connection ends it.
 */
export function settled({ bounds, lease }: Model, state: State, id: number, mastership: Mastership): State {
  const master = replicaOf(state, id);
  const set = mastership.set.value;
  const { hasSeenClose = false } = mastership;
  const confirm = Math.max(master.confirm, confirmLimit(set, lease, { msSinceContact: 0, hasSeenClose }));
  if (confirm === master.confirm) return withReplica(state, id, { mastership });
  const isSynced = waitsForDisk(set, master.takeover !== undefined);
  let next = withReplica(state, id, { mastership, confirm, synced: isSynced ? master.log.length : master.synced });
  for (const slave of state.replicas) {
    if (slave.role.masterId === id && slave.catchUpEnd !== undefined) {
      next = withReplica(next, slave.id, { confirm: Math.max(slave.confirm, Math.min(confirm, slave.log.length)) });
    }
  }
  if (set.masterEpoch < state.facts.uncleanEpoch) return next;
  const isReplaced = state.group.masterEpoch > set.masterEpoch;
  // The window of invariant 3: a replaced master that has seen no sign of it may lose what not every member has.
  const isInWindow = isReplaced && copiesOf(bounds) === 1 && !hasSeenClose;
  if (isInWindow && confirm > set.replicatedToAll()) return next;
  const confirmed = master.log.slice(0, confirm);
  // A master that takes over after it has been replaced again confirms records that it never acknowledges.
  const isNews =
    !state.facts.confirmed.startsWith(confirmed) &&
    !(isReplaced && confirm <= (master.epochs.at(-1)?.startOffset ?? 0));
  const hasConfirmedAlone = state.facts.hasConfirmedAlone || (set.ids.length === 1 && confirm > master.synced);
  return isNews ? withFacts(next, { confirmed, hasConfirmedAlone }) : next;
}

function* masterSteps(model: Model, state: State, master: Replica, mastership: Mastership): Generator<Step> {
  const { id } = master;
  const { set, links, pending } = mastership;
  for (const slaveId of links) {
    const { catchUpEnd, role } = replicaOf(state, slaveId);
    if (catchUpEnd !== undefined && role.masterId === id) continue;
    yield {
      kind: 'progress',
      name: `${id} notices that ${slaveId} has disconnected`,
      next: disconnected(model, state, master, slaveId),
    };
  }
  if (pending !== undefined) {
    yield {
      kind: 'progress',
      name: `${id} receives the response`,
      next: completed(model, state, master, pending.outcome),
    };
  } else {
    const step = propose(model, state, master, mastership);
    if (step !== undefined) yield step;
    const release = proposeWithLowerMinimum(model, state, master, mastership);
    if (release !== undefined) yield release;
  }
  if (state.sends >= model.bounds.sends || !set.value.enough()) return;
  const log = master.log + String.fromCharCode(97 + state.sends);
  const appended = set.after(`append ${log.length}`, (one) => one.appended(log.length));
  const sent = withReplica({ ...state, sends: state.sends + 1 }, id, { log });
  yield {
    kind: 'optional',
    name: `${id} appends ${log.at(-1)}`,
    next: settled(model, sent, id, { ...mastership, set: appended }),
  };
}

export function disconnected(model: Model, state: State, { id, mastership }: Replica, slaveId: number): State {
  const { set, links } = mastership as Mastership;
  const closed = set.after(`close ${slaveId}`, (one) => one.closed(slaveId, 0));
  const hasSeenClose =
    mastership?.hasSeenClose || (copiesOf(model.bounds) === 1 && closed.value.union.includes(slaveId));
  return settled(model, state, id, {
    ...mastership,
    set: closed,
    hasSeenClose,
    links: links.filter((one) => one !== slaveId),
  });
}

export function completed(model: Model, state: State, { id, mastership }: Replica, outcome: ProposalOutcome): State {
  const { set, links } = mastership as Mastership;
  const next = set.after(JSON.stringify(outcome), (one) =>
    one.proposalCompleted(one.inFlight as Proposal, outcome, LONG_AGO_MS),
  );
  return settled(model, state, id, { set: next, links, hasSeenClose: mastership?.hasSeenClose });
}

const takeProposal = (set: SyncStateSet): unknown => set.takeProposal(0);

/**
 * An operator lowers `minInSyncReplicas`, which gives up the eligible replicas, and raises it again once the master has
 * made its proposal.
 */
export function proposeWithLowerMinimum(
  model: Model,
  state: State,
  master: Replica,
  mastership: Mastership,
  isLost = false,
): Step | undefined {
  if (!mastership.set.value.isHeld) return undefined;
  const set = mastership.set.afterLowering('check', takeProposal);
  if (set.value.inFlight === undefined) return undefined;
  const step = sendProposal(model, withFacts(state, { lastToLeave: [] }), master, mastership, set, isLost);
  return step && { ...step, kind: 'optional', name: `with a lower minInSyncReplicas, ${step.name}` };
}

/** @param isLost the request does not reach the controller */
export function propose(
  model: Model,
  state: State,
  master: Replica,
  mastership: Mastership,
  isLost = false,
): Step | undefined {
  return sendProposal(model, state, master, mastership, mastership.set.after('check', takeProposal), isLost);
}

/** @param set the master's set after it has looked for a proposal */
function sendProposal(
  model: Model,
  state: State,
  master: Replica,
  mastership: Mastership,
  set: Mastership['set'],
  isLost: boolean,
): Step | undefined {
  const { id } = master;
  const proposal = set.value.inFlight;
  const checked = set === mastership.set ? state : settled(model, state, id, { ...mastership, set });
  if (proposal === undefined) {
    return checked === state ? undefined : { kind: 'progress', name: `${id} reviews its set`, next: checked };
  }
  const synced =
    proposal.syncedOffset !== undefined ? withReplica(checked, id, { synced: master.log.length }) : checked;
  const { group, code } = isLost
    ? { group: state.group, code: undefined }
    : model.controller.alter(synced, id, proposal);
  const isUnknown = code === undefined || code === ResponseCode.CONTROLLER_ALTER_SYNC_STATE_SET_FAILED;
  const accepted = {
    ids: group.syncStateSet,
    setEpoch: group.syncStateSetEpoch,
    hasEligibleReplicas: group.eligible !== undefined,
  };
  const outcome: ProposalOutcome =
    group !== state.group ? { kind: 'accepted', ...accepted } : { kind: isUnknown ? 'unknown' : 'rejected' };
  const next = withReplica({ ...synced, group }, id, {
    mastership: { ...mastership, set, pending: { proposal, outcome } },
  });
  const name = `${id} proposes [${proposal.ids}]: ${isLost ? 'the request is lost' : outcome.kind}`;
  // A master that keeps failing is not what recovery depends on; its next poll is.
  if (group === state.group) {
    return { kind: 'optional', name, next: completed(model, next, replicaOf(next, id), outcome) };
  }
  const { members, lastToLeave } = state.facts;
  const isEnough = (ids: readonly number[]): boolean => ids.length >= model.bounds.rule.minInSyncReplicas;
  const left =
    isEnough(members) && !isEnough(proposal.ids) ? members.filter((one) => !proposal.ids.includes(one)) : lastToLeave;
  return {
    kind: 'progress',
    name,
    next: withFacts(next, { members: group.syncStateSet, lastToLeave: isEnough(proposal.ids) ? [] : left }),
  };
}

function connect(model: Model, state: State, slave: Replica, master: Replica): Step | undefined {
  const { allAckInSyncStateSet, inSyncReplicas } = model.bounds.rule;
  const maxOffset = master.log.length;
  let common: ReturnType<typeof alignWith>;
  try {
    common = alignWith(
      { maxOffset, lastEpoch: lastEpochOf(master), epochs: master.epochs },
      {
        epochs: slave.epochs,
        minOffset: 0,
        maxOffset: slave.log.length,
        confirmOffset: slave.confirm,
        assignedEpoch: slave.role.epoch,
        acceptUnrecorded: true,
        mayTruncateConfirmed: false,
        confirmIsGuaranteed: allAckInSyncStateSet || inSyncReplicas > 1,
        lossyEpoch: slave.process === 'registered' ? state.group.lossyEpoch : undefined,
        unprovenEpoch: state.group.unprovenEpoch,
      },
    );
  } catch {
    return undefined;
  }
  const { point } = common;
  const log = slave.log.slice(0, point);
  const aligned = withReplica(state, slave.id, {
    log,
    confirm: Math.min(Math.max(slave.confirm, master.confirm), point),
    catchUpEnd: maxOffset,
    synced: log === slave.log ? slave.synced : point,
    epochs: epochsAt(master, point),
  });
  const { set, links } = master.mastership as Mastership;
  const connected = set.after(`connect ${slave.id} ${maxOffset}`, (one) =>
    one.connected(slave.id, 0, false, maxOffset),
  );
  const mastership = { ...master.mastership, set: connected, links: [...new Set([...links, slave.id])].sort() };
  // A new master confirms its whole log. A replica that it does not count on may still follow the replaced master, and
  // then truncates records that it never knew to be confirmed.
  const isBystander = set.value.masterEpoch < state.group.masterEpoch && !candidatesOf(state.group).includes(slave.id);
  const promised = slave.log.slice(point, isBystander ? slave.confirm : undefined);
  const removed = [...promised].find((record) => state.facts.confirmed.includes(record));
  return {
    kind: 'progress',
    name: `${slave.id} connects to ${master.id}${log === slave.log ? '' : `, and truncates its log to ${log}`}`,
    next: reported(model, aligned, slave.id, master.id, mastership),
    violation: removed
      ? `the confirmed record ${removed} is truncated`
      : master.log.startsWith(log)
        ? undefined
        : 'the logs diverge',
  };
}

function copy(model: Model, state: State, slave: Replica, master: Replica): Step | undefined {
  const log = master.log.slice(0, slave.log.length + 1);
  const epochs = epochsAt(master, log.length);
  if (log === slave.log && epochs.at(-1)?.epoch === lastEpochOf(slave)) return undefined;
  const copied = withReplica(state, slave.id, {
    log,
    epochs,
    confirm: Math.max(slave.confirm, Math.min(master.confirm, log.length)),
  });
  const next = reported(model, copied, slave.id, master.id, master.mastership as Mastership);
  return { kind: 'progress', name: `${slave.id} copies ${log === slave.log ? 'the new epoch' : log.at(-1)}`, next };
}

/** A slave records an epoch as soon as its log has reached the start of that epoch. */
const epochsAt = ({ epochs }: Replica, end: number): Replica['epochs'] =>
  epochs.filter(({ startOffset }) => startOffset <= end);

function reported(model: Model, state: State, slaveId: number, masterId: number, mastership: Mastership): State {
  const { log, catchUpEnd = 0 } = replicaOf(state, slaveId);
  const set = mastership.set.after(`report ${slaveId} ${log.length}`, (one) => {
    one.sent(slaveId, 0, one.written, one.written, 0);
    one.report(slaveId, 0, log.length, 0);
  });
  const caughtUp = { catchUpEnd: 0, hasLostTail: false, restart: undefined };
  return settled(model, log.length < catchUpEnd ? state : withReplica(state, slaveId, caughtUp), masterId, {
    ...mastership,
    set,
  });
}
