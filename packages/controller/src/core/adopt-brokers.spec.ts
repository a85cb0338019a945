import { CLUSTER, NAME, checkCodeOf, groupState, liveView } from '../../test/group-states';
import { snapshotOf } from '../../test/snapshot-of';
import { encodeCommand, type AdoptBrokersCommand } from './command';
import type { LiveView } from './live-view';
import type { ReplicaGroupState } from './replica-group-state';
import { restoreCommand } from './saved-state';
import { encodeSnapshot } from './snapshot';
import { ControllerStateMachine } from './state-machine';

const SAVED = groupState({ replicas: [1, 2, 4] });

function machineWith(...groups: ReplicaGroupState[]): ControllerStateMachine {
  const machine = new ControllerStateMachine();
  machine.restore(snapshotOf(...groups));
  return machine;
}

function adopt(machine: ControllerStateMachine, change: Partial<AdoptBrokersCommand> = {}) {
  const stored = { ...SAVED, replicas: [...SAVED.replicas.values()] };
  machine.apply(encodeCommand({ ...restoreCommand(stored, undefined, false, liveView([])), ...change }));
  return machine.groups.get(NAME);
}

it('a known group only gains its missing replicas', () => {
  const known = groupState();
  const added = { ...SAVED.replicas.get(4), isAdopted: true };

  const group = adopt(machineWith(known));

  expect(group).toEqual({
    ...known,
    highestBrokerId: 4,
    replicas: new Map<number, unknown>(known.replicas).set(4, added),
  });
});

it('a group of another cluster is never changed', () => {
  expect(adopt(machineWith(groupState()), { clusterName: 'other', overwrite: true })).toEqual(groupState());
});

it('an overwritten group keeps its later replicas, ids and epochs', () => {
  const known = groupState({ masterEpoch: 9, syncStateSetEpoch: 50, highestBrokerId: 8 });

  const group = adopt(machineWith(known), { overwrite: true, syncStateSetEpochStep: 1 });

  expect(group).toMatchObject({ masterEpoch: 10, unprovenEpoch: 10, syncStateSetEpoch: 51, highestBrokerId: 8 });
  expect(group?.replicas.has(3)).toBe(true);
});

it('a serving master without a heartbeat is only the sole candidate', () => {
  expect(adopt(machineWith(), { masterBrokerId: 4 })).toMatchObject({ masterBrokerId: undefined, syncStateSet: [4] });
});

it('an unknown id becomes neither master nor candidate', () => {
  expect(adopt(machineWith(), { masterBrokerId: 9, syncStateSet: [1, 9] })?.syncStateSet).toEqual([1]);
});

it('an adoption that would lower an epoch is not applied', () => {
  expect(adopt(machineWith(groupState()), { overwrite: true, syncStateSetEpochStep: -1 })).toEqual(groupState());
});

describe('adoption without enableAdoptBrokers', () => {
  const FOUNDED = groupState({ brokerName: 'founded' });
  const ADOPTED = groupState({ brokerName: 'adopted', adopted: true });

  function clean(machine: ControllerStateMachine, live: LiveView, brokerIds?: string, brokerName = NAME): void {
    machine.apply(encodeCommand({ kind: 'cleanBrokerData', brokerName, brokerIds, cleanLivingBroker: true, live }));
  }

  it('is allowed for a new name only while all groups are adopted ones', () => {
    expect(machineWith(ADOPTED).mayAdopt(NAME)).toBe(true);
    expect(machineWith(ADOPTED, FOUNDED).mayAdopt(NAME)).toBe(false);
  });

  it('is always allowed for an adopted group', () => {
    expect(machineWith(ADOPTED, FOUNDED).mayAdopt('adopted')).toBe(true);
  });

  it.each([
    ['is allowed for a group that was removed with live brokers', liveView([1]), undefined, true],
    ['is not allowed for a group that was removed without any', liveView([]), undefined, false],
    ['is not allowed if they were in another cluster', liveView([{ id: 1, cluster: 'other' }]), undefined, false],
    ['is not allowed if only one replica was removed', liveView([1]), '3', false],
  ])('%s', (_rule, live, ids, isAllowed) => {
    const machine = machineWith(FOUNDED, groupState());
    const restored = machineWith();

    clean(machine, live, ids);
    restored.restore(machine.snapshot());

    expect(restored.mayAdopt(NAME)).toBe(isAllowed);
    expect(restored.groups.has(NAME)).toBe(ids !== undefined);
  });

  it('is remembered for a bounded number of removed groups', () => {
    const maxCleaned = 1000;
    const cleaned = new Set(Array.from({ length: maxCleaned }, (_, at) => `removed-${at}`));
    const machine = machineWith(FOUNDED, groupState());
    machine.restore(encodeSnapshot({ groups: machine.groups, elections: machine.elections, cleaned }));

    clean(machine, liveView([1]));

    expect(machine.mayAdopt('removed-0')).toBe(false);
    expect(machine.mayAdopt('removed-1')).toBe(true);
  });

  it('ends for a removed group when it is founded again', () => {
    const machine = machineWith(FOUNDED, groupState());
    clean(machine, liveView([1]));
    clean(machine, liveView([1]), undefined, 'founded');

    const application = {
      clusterName: CLUSTER,
      brokerName: NAME,
      appliedBrokerId: 1,
      registerCheckCode: checkCodeOf(1),
    };
    machine.apply(encodeCommand({ kind: 'applyBrokerId', ...application }));

    expect(machine.mayAdopt(NAME)).toBe(false);
    expect(machine.mayAdopt('founded')).toBe(true);
  });
});
