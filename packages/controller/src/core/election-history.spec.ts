import { encodeCommand, type Command, type Observation } from './command';
import type { LiveView } from './live-view';
import { ControllerStateMachine } from './state-machine';

const clusterName = 'c';
const viewAt = (atMs: number, ...ids: number[]): LiveView => ({
  alive: ids.map((brokerId) => ({ clusterName, brokerId, epoch: 0, maxOffset: 0, electionPriority: 1 })),
  lost: [],
  isInGracePeriod: false,
  atMs,
});
const elect = (brokerName: string, brokerId: number, live: LiveView): Command => ({
  kind: 'electMaster',
  brokerName,
  requesterId: brokerId < 0 ? undefined : brokerId,
  unclean: true,
  live,
});
const observe = (brokerName: string, observation: Observation, atMs = 50): Command => ({
  kind: 'observe',
  brokerName,
  observation,
  live: viewAt(atMs),
});
const outage: Observation = { kind: 'outage', masterEpoch: 1 };
const truncation = (brokerId: number): Observation => ({
  kind: 'truncation',
  brokerId,
  epoch: 1,
  bytes: 9,
  confirmedBytes: 0,
});

function run(machine: ControllerStateMachine, ...commands: Command[]): ControllerStateMachine {
  for (const command of commands) machine.apply(encodeCommand(command));
  return machine;
}

/** Groups of the brokers 1 and 2, with the master 1. */
const withGroups = (...names: string[]): ControllerStateMachine =>
  run(
    new ControllerStateMachine(),
    ...names.flatMap((brokerName): Command[] => [
      { kind: 'applyBrokerId', clusterName, brokerName, appliedBrokerId: 1, registerCheckCode: 'h:1;1' },
      { kind: 'applyBrokerId', clusterName, brokerName, appliedBrokerId: 2, registerCheckCode: 'h:2;1' },
      elect(brokerName, 1, viewAt(10, 1)),
    ]),
  );

it('changes no set for an observation, and ignores repeated, late and unknown ones', () => {
  const machine = run(withGroups('a'), observe('a', outage), observe('a', outage), elect('a', -1, viewAt(80, 2)));
  const group = machine.groups.get('a');
  run(machine, observe('a', outage), observe('b', outage), ...[1, 1, 7].map((id) => observe('a', truncation(id))));
  expect(machine.groups.get('a')).toBe(group);
  expect(machine.elections.latest(9, {}).elections).toMatchObject([
    { masterEpoch: 2, durationMs: 30, truncations: [{ brokerId: 1 }] },
    { masterEpoch: 1, because: 'no-election', durationMs: 30 },
    { masterEpoch: 1, durationMs: undefined, isOngoing: undefined },
  ]);
});

it('does not record an outage again after its record was evicted', () => {
  const names = Array.from({ length: 1001 }, (_, at) => `group-${at}`);
  const machine = run(withGroups(...names), ...names.map((name) => observe(name, outage)));
  expect(machine.elections.all).toHaveLength(1000);
  expect(machine.elections.wouldRecord(machine.groups.get('group-0')!, outage)).toBe(false);
});

it('has the same snapshot whether or not it was restored during an incident', () => {
  const machine = run(withGroups('a'), observe('a', outage));
  const restored = new ControllerStateMachine();
  restored.restore(machine.snapshot());
  for (const one of [machine, restored]) run(one, elect('a', -1, viewAt(80, 2)), observe('a', truncation(1)));
  expect(restored.snapshot().toString()).toBe(machine.snapshot().toString());
});
