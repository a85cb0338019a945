import { nodeHost, silentLog } from '@batonmq/host';
import { CLUSTER, PROVISIONAL, checkCodeOf, groupState, liveView } from '../../test/group-states';
import { StateReport } from '../shell/state-report';
import { RULES_VERSION, encodeCommand } from './command';
import type { DecisionState } from './past-states';
import type { ReplicaGroupState } from './replica-group-state';
import { stateDigest } from './state-digest';
import { ControllerStateMachine } from './state-machine';

const { checksums } = nodeHost(silentLog);
const digestOf = (...groups: ReplicaGroupState[]): string =>
  stateDigest(checksums, { groups: new Map(groups.map((one) => [one.brokerName, one])), cleaned: new Set() });

const applyId = (brokerName: string, appliedBrokerId: number): Buffer =>
  encodeCommand({
    kind: 'applyBrokerId',
    clusterName: CLUSTER,
    brokerName,
    appliedBrokerId,
    registerCheckCode: checkCodeOf(appliedBrokerId),
  });

const REPLICA = { brokerId: 1, address: 'a:1', registerCheckCode: 'a:1;1' };
const WITH_SETTINGS = {
  internalAddress: 'b:1',
  acceptsElections: true,
  ackReplicas: 2,
  learner: true,
  isAdopted: true,
};
const CHANGES: Partial<ReplicaGroupState>[] = [
  {},
  { clusterName: 'other' },
  { brokerName: 'other' },
  { highestBrokerId: 9 },
  { replicas: new Map([[1, REPLICA]]) },
  { replicas: new Map([[1, { ...REPLICA, ...WITH_SETTINGS }]]) },
  { masterBrokerId: 2 },
  { masterEpoch: 0 },
  { syncStateSet: [1] },
  { syncStateSetEpoch: 5 },
  { phase: PROVISIONAL },
  { phase: { kind: 'provisional', isImposed: true, previousSet: [1, 2], passedOver: [2, 1] } },
  { phase: { kind: 'accepted', previousAckReplicas: 2, previousSet: [1, 2], passedOver: [] } },
  { lastMaster: { brokerId: 1, epoch: 2, ackReplicas: 2, syncedOffset: 100, removedCandidates: 1 } },
  { eligible: { ids: [3], confirmOffset: 100 } },
  { everInSync: [1, 2] },
  { lossyEpoch: 0 },
  { unprovenEpoch: 0 },
  { adopted: true },
  { isUnchangedSinceAdoption: true },
];

describe('the digest', () => {
  const digests = CHANGES.map((change) => digestOf({ ...groupState(), ...change }));

  it('tells different states apart', () => {
    expect(new Set(digests).size).toBe(CHANGES.length);
  });

  // Never change these values: during an upgrade, the controllers would report a difference that does not exist.
  it('is the same in every release', () => {
    const withCleaned = stateDigest(checksums, { groups: new Map(), cleaned: new Set(['b', 'a']) });
    expect(checksums.md5(Buffer.from([...digests, withCleaned].join())).toString('hex')).toBe(
      'e622840ca79444f6e12d2661ed8456c1',
    );
  });

  it('does not depend on how a state is represented', () => {
    const other = groupState({ brokerName: 'broker-b' });
    const same = {
      ...groupState({ replicas: [3, 2, 1], syncStateSet: [2, 1] }),
      adopted: false,
      lossyEpoch: undefined,
    };
    const reordered = Object.fromEntries(Object.entries({ ...same, addedLater: 1 }).reverse());
    expect(digestOf(other, reordered as unknown as ReplicaGroupState)).toBe(digestOf(groupState(), other));
  });
});

describe('the state machine', () => {
  const digestAt = (machine: ControllerStateMachine, index: number, appliedIndex: number): string | undefined => {
    const state: DecisionState | undefined = machine.stateAt(index, appliedIndex);
    return state && stateDigest(checksums, state);
  };

  it('reconstructs earlier states, but none before a snapshot and none that it has not reached', () => {
    const machine = new ControllerStateMachine();
    const live = liveView([1]);
    const clean = { kind: 'cleanBrokerData', brokerName: 'a', brokerIds: undefined, cleanLivingBroker: true } as const;
    const commands = [applyId('a', 1), applyId('b', 1), encodeCommand({ ...clean, live }), applyId('a', 1)];
    // The odd indexes stand for the entries of the consensus engine itself.
    const seen = commands.map((command, at) => {
      machine.apply(command, 2 * at + 2);
      return digestAt(machine, 2 * at + 2, 2 * at + 2);
    });
    expect([2, 5, 6, 9, 10].map((index) => digestAt(machine, index, 9))).toEqual([...seen, undefined]);

    machine.restore(machine.snapshot());
    expect([6, 9].map((index) => digestAt(machine, index, 9))).toEqual([undefined, seen[3]]);
  });

  it.each(['renameGroup', 'toString', undefined])('stops at a command of the kind %s', (kind) => {
    const command = Buffer.from(JSON.stringify({ v: RULES_VERSION, kind, brokerName: 'a' }));
    expect(() => new ControllerStateMachine().apply(command)).toThrow(
      expect.objectContaining({ code: 'COMMAND_UNSUPPORTED' }),
    );
  });

  it('has an exception logged, and reported for an hour', () => {
    const machine = new ControllerStateMachine();
    const clock = { monotonicMs: jest.fn(() => 0), wallMs: () => 0 };
    const log = { ...silentLog, error: jest.fn() };
    const status = () => ({ role: 'follower', term: 1, leaderId: 'n0', ready: false });
    const report = new StateReport({ clock, checksums, log }, machine, { status });
    machine.apply(applyId('a', 1), 6);
    machine.apply(Buffer.from(JSON.stringify({ v: RULES_VERSION, kind: 'electMaster', brokerName: 'a' })), 7);
    expect(log.error).toHaveBeenCalledTimes(1);
    expect(report.fields(undefined).applyFailure).toMatch(/^electMaster of a at index 7: /);
    clock.monotonicMs.mockReturnValue(3_600_000);
    expect(report.fields(undefined).applyFailure).toBeUndefined();
  });
});
