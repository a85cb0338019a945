import { groupState, checkCodeOf, CLUSTER, NAME } from '../../test/group-states';
import { applyBrokerId } from './apply-broker-id';
import type { ReplicaGroupState } from './replica-group-state';
import type { ApplyBrokerIdCommand } from './command';
import { applyEvent } from './event';
import { nextBrokerId } from './queries';

const command = (appliedBrokerId: number, change: Partial<ApplyBrokerIdCommand> = {}): ApplyBrokerIdCommand => ({
  kind: 'applyBrokerId',
  clusterName: CLUSTER,
  brokerName: NAME,
  appliedBrokerId,
  registerCheckCode: checkCodeOf(appliedBrokerId),
  ...change,
});
const known = groupState({ replicas: [1, 2] });

// controller.md 4.5, row by row, plus BatonMQ's additional checks.
const rows: [string, ReplicaGroupState | undefined, ApplyBrokerIdCommand, number, number][] = [
  ['unknown set, id 1', undefined, command(1), 0, 1],
  ['unknown set, other id', undefined, command(2), 2014, 0],
  ['known, free and next', known, command(3), 0, 1],
  ['known, free out of turn', known, command(7), 0, 1],
  ['known, taken, same check code', known, command(2), 0, 0],
  ['known, taken, other check code', known, command(2, { registerCheckCode: 'x:1;2' }), 2014, 0],
  ['second cluster of the same name', known, command(3, { clusterName: 'other' }), 2014, 0],
  ['zero', known, command(0), 2014, 0],
  ['negative', known, command(-1), 2014, 0],
];

test.each(rows)('%s', (_name, group, request, code, eventCount) => {
  const { outcome, events } = applyBrokerId(group, request);
  expect([outcome.code, events.length]).toEqual([code, eventCount]);
  expect(outcome.header).toEqual({ clusterName: request.clusterName, brokerName: NAME });
});

test('remarks match RocketMQ', () => {
  const remark = (group: ReplicaGroupState | undefined, request: ApplyBrokerIdCommand) =>
    applyBrokerId(group, request).outcome.remark;
  expect(remark(undefined, command(2))).toBe(
    "Broker-set: broker-a hasn't been registered in controller, but broker try to apply brokerId: 2",
  );
  expect(remark(known, command(2, { registerCheckCode: 'x' }))).toBe(
    'Fail to apply brokerId: 2 in broker-set: broker-a',
  );
});

test('the address is the check code up to the first semicolon', () => {
  const [event] = applyBrokerId(undefined, command(1, { registerCheckCode: '10.1.1.1:10911;17;x' })).events;
  const group = event && applyEvent(undefined, event);
  expect(group?.replicas.get(1)).toEqual({
    brokerId: 1,
    address: '10.1.1.1:10911',
    registerCheckCode: '10.1.1.1:10911;17;x',
  });
  expect(group).toMatchObject({ clusterName: CLUSTER, masterEpoch: 0, syncStateSet: [], syncStateSetEpoch: 0 });
});

describe('next id is the highest ever + 1 (controller.md 15.22)', () => {
  const nextOf = (group: ReplicaGroupState | undefined): string | undefined =>
    nextBrokerId(group, CLUSTER, NAME).header?.['nextBrokerId']?.toString();
  const apply = (group: ReplicaGroupState | undefined, id: number): ReplicaGroupState | undefined =>
    applyBrokerId(group, command(id)).events.reduce(applyEvent, group);

  test('unknown set', () => expect(nextOf(undefined)).toBe('1'));
  test('after out-of-order ids', () => expect(nextOf(apply(apply(apply(undefined, 1), 3), 2))).toBe('4'));
  test('after cleaning the highest', () => {
    const cleaned = applyEvent(known, { kind: 'brokerDataCleaned', brokerName: NAME, brokerIds: [2] });
    expect(nextOf(cleaned)).toBe('3');
  });
  test('of two concurrent applicants, one wins and the other gets the next id', () => {
    const group = apply(undefined, 1);
    const first = command(2, { registerCheckCode: 'a:1;1' });
    const second = command(2, { registerCheckCode: 'b:1;1' });
    const won = applyBrokerId(group, first).events.reduce(applyEvent, group);
    expect(applyBrokerId(won, second).outcome.code).toBe(2014);
    expect(nextOf(won)).toBe('3');
    expect(applyBrokerId(won, first)).toMatchObject({ outcome: { code: 0 }, events: [] });
  });
});

it('limits the number of sets and members', () => {
  const codeOf = (groupCount: number): number => applyBrokerId(undefined, command(1), groupCount).outcome.code;
  expect([codeOf(9_999), codeOf(10_000)]).toEqual([0, 2014]);
});

test('a full group gets no further replica', () => {
  const maxReplicas = 1000;
  const full = groupState({ replicas: Array.from({ length: maxReplicas }, (_, at) => at + 1) });

  expect(applyBrokerId(full, command(maxReplicas + 1)).events).toEqual([]);
});

test('the limit on groups does not keep a replica out of an existing one', () => {
  const maxGroups = 10_000;

  expect(applyBrokerId(known, command(3), maxGroups).events).toHaveLength(1);
});
