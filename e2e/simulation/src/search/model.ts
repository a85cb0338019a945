import { Lease } from '@batonmq/broker-ha/internals';
import { ControllerModel, PRODUCTION_RULES, type ControllerRules } from './controller-model';
import { electionSteps } from './election-steps';
import { faultSteps } from './fault-steps';
import { replicationSteps } from './replication-steps';
import { SharedSyncStateSet } from './shared-sync-state-set';
import type { Bounds, Replica, State, Step } from './state';

/**
 * A replica group as a state machine. The decisions are production code; what surrounds them is in the `*-steps.ts`
 * files.
 */
export class Model {
  readonly controller: ControllerModel;
  readonly unusedSet: SharedSyncStateSet;
  readonly lease: Lease;

  constructor(
    readonly bounds: Bounds,
    rules: Partial<ControllerRules> = {},
  ) {
    this.controller = new ControllerModel(bounds, { ...PRODUCTION_RULES, ...rules });
    this.lease = new Lease({ ...bounds.rule, controllerHeartBeatTimeoutMills: 0 });
    this.unusedSet = SharedSyncStateSet.create(bounds.rule);
  }

  /** A healthy group with one synced record. */
  initialState(): State {
    const ids = Array.from({ length: this.bounds.replicas }, (_, at) => at + 1);
    const links = ids.slice(1);
    const set = this.unusedSet.after('initial', (one) => {
      one.begin(
        { selfId: 1, masterEpoch: 1, set: ids, setEpoch: 1, written: 1, confirm: 1, epochStart: 0, nowMs: 0 },
        false,
      );
      for (const id of links) one.connected(id, 0, false, 1);
      for (const id of links) one.report(id, 0, 1, 0);
    });
    const replicas = ids.map((id): Replica => ({
      id,
      log: '_',
      synced: 1,
      confirm: 1,
      epochs: [{ epoch: 1, startOffset: 0 }],
      hasLostTail: false,
      process: 'registered',
      seenAs: 'alive',
      assignment: { epoch: 1, masterId: 1 },
      role: { role: id === 1 ? 'master' : 'slave', epoch: 1, masterId: 1, masterAddress: '' },
      ...(id === 1 ? { mastership: { set, links } } : { catchUpEnd: 0 }),
    }));
    const facts = {
      confirmed: '_',
      members: ids,
      lastMasterId: 1,
      lastToLeave: [],
      haveLostData: [],
      hasConfirmedAlone: false,
      uncleanEpoch: 0,
    };
    return { group: this.controller.initialGroup(ids), replicas, facts, faults: 0, sends: 0 };
  }

  /**
   * The possible transitions. The first one of kind `progress`, or else `start`, is the one that the recovery check
   * follows.
   */
  stepsFrom(state: State): Step[] {
    const mayFail = state.faults < this.bounds.faults;
    if (!mayFail && isSettled(state)) return this.scheduledStepFrom(state);
    const steps = [...this.healthySteps(state)];
    if (!mayFail) return steps;
    for (const step of faultSteps(this, state)) {
      steps.push({ ...step, kind: 'fault', next: { ...step.next, faults: state.faults + 1 } });
    }
    return steps;
  }

  private *healthySteps(state: State): Generator<Step> {
    yield* electionSteps(this, state);
    yield* replicationSteps(this, state);
  }

  private scheduledStepFrom(state: State): Step[] {
    let start: Step | undefined;
    for (const step of this.healthySteps(state)) {
      if (step.kind === 'progress') return [step];
      if (step.kind === 'start') start ??= step;
    }
    return start === undefined ? [] : [start];
  }

  /**
   * Equal for states that have the same future. What only a further fault could reveal is left out after the last one.
   */
  keyOf({ group, replicas, facts, faults, sends }: State): string {
    const { confirmed, members, lastMasterId, lastToLeave, haveLostData, hasConfirmedAlone } = facts;
    const mayFail = faults < this.bounds.faults;
    let key = `${this.controller.idOf(group)} ${faults}${sends}${+hasConfirmedAlone}${confirmed}${lastMasterId}${members.join('')} ${lastToLeave.join('')} ${haveLostData.join('')}`;
    if (facts.uncleanEpoch > 0) key += `u${facts.uncleanEpoch}`;
    for (const replica of replicas) {
      const { process, synced, assignment, log, confirm, epochs, role, takeover, mastership } = replica;
      key += `|${process[0]}${log}${confirm}${role.role[0]}${role.epoch}:${role.masterId ?? ''} ${replica.catchUpEnd ?? ''}`;
      for (const { epoch, startOffset } of epochs) key += `,${epoch}@${startOffset}`;
      if (mayFail) key += `s${synced}`;
      if (mayFail || process === 'down') key += `a${assignment.epoch}:${assignment.masterId ?? ''}`;
      if (takeover) key += `t${takeover.epoch}:${takeover.setEpoch}${takeover.hasEligibleReplicas}`;
      if (mastership) {
        key += `m${mastership.set.id}${mastership.hasSeenClose ? '!' : ':'}${mastership.links.join('')}${mastership.pending ? JSON.stringify(mastership.pending) : ''}`;
      }
      key += `${+replica.hasLostTail}${replica.restart ?? ''}${seenKeyOf(replica)}`;
    }
    return key;
  }
}

/**
 * Whether only a further fault could cause another election, and no replaced master can still confirm anything. After
 * the last fault, it is enough to let the other replicas return in one order from here. All orders are tried before
 * that fault.
 */
function isSettled({ group, replicas }: State): boolean {
  if (group.phase.kind === 'provisional' || group.phase.kind === 'vacant') return false;
  return replicas.every(({ id, seenAs, mastership, takeover }) =>
    id === group.masterBrokerId
      ? seenAs === 'alive' && (mastership ?? takeover) !== undefined
      : (mastership ?? takeover?.setEpoch) === undefined,
  );
}

const seenKeyOf = ({ seenAs }: Replica): string => (typeof seenAs === 'string' ? seenAs : Object.values(seenAs).join());
