import * as fc from 'fast-check';
import { addressOf, checkCodeOf, CLUSTER, liveView, NAME } from '../../test/group-states';
import { brokenInvariant, type ReplicaGroupState } from './replica-group-state';
import { encodeCommand, type Command } from './command';
import type { Event } from './event';
import { requestedElection } from './requested-election';
import { ControllerStateMachine, decodeOutcome } from './state-machine';

const NAMES = ['a', 'b'];
const id = fc.integer({ min: 1, max: 4 });
const brokerName = fc.constantFrom(...NAMES);
const live = fc.record({
  alive: fc.array(
    fc.record({
      clusterName: fc.constantFrom(CLUSTER, CLUSTER, CLUSTER, 'other'),
      brokerId: id,
      epoch: fc.integer({ min: -1, max: 3 }),
      maxOffset: fc.constantFrom(-1, 5, 2 ** 33),
      electionPriority: fc.constantFrom(0, 2_147_483_647),
    }),
    { minLength: 1, maxLength: 6 },
  ),
  lost: fc.array(fc.record({ clusterName: fc.constant(CLUSTER), brokerId: id }), { maxLength: 2 }),
  isInGracePeriod: fc.boolean(),
});
const command: fc.Arbitrary<Command> = fc.oneof(
  fc.record({
    kind: fc.constant('applyBrokerId' as const),
    clusterName: fc.constantFrom(CLUSTER, CLUSTER, CLUSTER, 'other'),
    brokerName,
    appliedBrokerId: id,
    registerCheckCode: id.map(checkCodeOf),
  }),
  fc.record({
    kind: fc.constant('registerBroker' as const),
    clusterName: fc.constant(CLUSTER),
    brokerName,
    brokerId: id,
    brokerAddress: id.map(addressOf),
    live,
  }),
  fc.record({
    kind: fc.constant('alterSyncStateSet' as const),
    brokerName,
    masterBrokerId: id,
    masterEpoch: fc.integer({ min: 1, max: 5 }),
    syncStateSet: fc.array(id, { maxLength: 3 }),
    syncStateSetEpoch: fc.integer({ min: 1, max: 5 }),
    live,
  }),
  fc
    .record({
      brokerName,
      brokerId: fc.constantFrom(-1, 1, 2, 3, 4),
      designateElect: fc.boolean(),
      unclean: fc.boolean(),
      live,
    })
    .map(({ unclean, live, ...request }) => requestedElection(request, { unclean, live })),
  fc.record({
    kind: fc.constant('cleanBrokerData' as const),
    brokerName,
    brokerIds: fc.constantFrom(undefined, '1', '2;3', '2', '3', '4', ';', 'x'),
    cleanLivingBroker: fc.boolean(),
    live,
  }),
  fc.record({
    kind: fc.constant('adoptBrokers' as const),
    clusterName: fc.constantFrom(CLUSTER, CLUSTER, 'other'),
    brokerName,
    replicas: fc
      .uniqueArray(id, { minLength: 1 })
      .map((ids) => ids.map((brokerId) => ({ brokerId, address: addressOf(brokerId), registerCheckCode: '' }))),
    masterBrokerId: fc.constantFrom(undefined, 1, 2, 3),
    syncStateSet: fc.array(id, { maxLength: 3 }),
    masterEpoch: fc.integer({ min: -1, max: 9 }),
    syncStateSetEpoch: fc.integer({ min: 0, max: 9 }),
    highestBrokerId: fc.integer({ min: 0, max: 4 }),
    overwrite: fc.boolean(),
    live,
  }),
);
/** Mostly requests that live brokers send, on groups that are there already. */
const weighted = fc.oneof(
  { weight: 1, arbitrary: command },
  {
    weight: 3,
    arbitrary: command.filter(
      ({ kind }) => kind === 'alterSyncStateSet' || kind === 'electMaster' || kind === 'designateMaster',
    ),
  },
);
const founding = NAMES.flatMap((name) =>
  [1, 2, 3].map((appliedBrokerId): Command => ({
    kind: 'applyBrokerId',
    clusterName: CLUSTER,
    brokerName: name,
    appliedBrokerId,
    registerCheckCode: checkCodeOf(appliedBrokerId),
  })),
);
const history = fc.array(weighted, { minLength: 1, maxLength: 40 }).map((commands) => [...founding, ...commands]);
/** Applies `commands` and returns the resulting state and outcomes. */
const run = (commands: readonly Command[], machine = new ControllerStateMachine()) => ({
  machine,
  responses: commands.map((item) => machine.apply(encodeCommand(item)).toString()),
});

test('replicas that apply the same commands have identical outcomes and state', async () => {
  await fc.assert(
    fc.property(history, (commands) => {
      const one = run(commands);
      const other = run(commands);
      expect(other.responses).toEqual(one.responses);
      expect(other.machine.snapshot().equals(one.machine.snapshot())).toBe(true);
    }),
  );
});

test('a replica restored from any snapshot stays identical', async () => {
  await fc.assert(
    fc.property(history, fc.nat({ max: 40 }), (commands, cut) => {
      const whole = run(commands);
      const restored = new ControllerStateMachine();
      restored.restore(run(commands.slice(0, cut)).machine.snapshot());
      const rest = run(commands.slice(cut), restored);
      expect(rest.responses).toEqual(whole.responses.slice(cut));
      expect(restored.snapshot().equals(whole.machine.snapshot())).toBe(true);
    }),
  );
});

/** Random epochs rarely match, so half of the commands get the correct ones. */
function truthful(item: Command, group: ReplicaGroupState | undefined): Command {
  if (item.kind !== 'alterSyncStateSet' || group?.masterBrokerId === undefined || item.masterEpoch % 2 === 0) {
    return item;
  }
  const { masterBrokerId, masterEpoch, syncStateSetEpoch } = group;
  const alive = item.live.alive.filter(({ clusterName }) => clusterName === group.clusterName);
  const syncStateSet = [
    masterBrokerId,
    ...alive.map(({ brokerId }) => brokerId).filter((one) => group.replicas.has(one)),
  ];
  return { ...item, masterBrokerId, masterEpoch, syncStateSet, syncStateSetEpoch };
}

/** Checks one step against an independent implementation of RocketMQ's rules (controller.md 4.6). */
function violations(
  before: ReplicaGroupState | undefined,
  done: Command,
  after: ReplicaGroupState | undefined,
): string[] {
  const found: string[] = [];
  const says = (holds: boolean, what: string): void => void (holds || found.push(what));
  const broken = after && brokenInvariant(before, after);
  if (broken !== undefined) found.push(broken);
  if (before === undefined || after === undefined) {
    says(after === undefined || done.kind === 'applyBrokerId', 'a set comes from an application only');
    says(before === undefined || done.kind === 'cleanBrokerData', 'a set goes by cleaning only');
    return found;
  }
  const { kind } = done;
  const masterMoved = before.masterBrokerId !== after.masterBrokerId || before.masterEpoch !== after.masterEpoch;
  says(!masterMoved || kind !== 'alterSyncStateSet', 'alter moves the master');
  says(!masterMoved || kind !== 'applyBrokerId', 'apply moves the master');
  says(kind === 'cleanBrokerData' || after.replicas.size >= before.replicas.size, 'a member is lost');
  const left = before.syncStateSet.filter((replica) => after.replicas.has(replica));
  const dirty =
    'unclean' in done && (done.unclean || (done.kind === 'designateMaster' && before.syncStateSet.length === 0));
  const elected = masterMoved && after.masterBrokerId !== undefined;
  says(
    !elected || before.masterEpoch === 0 || dirty || left.includes(after.masterBrokerId as number),
    'elected from outside the set',
  );
  says(!elected || after.syncStateSet.length === 1, 'an election leaves one');
  const sameSet = String(before.syncStateSet) === String(after.syncStateSet);
  says(sameSet || after.syncStateSetEpoch > before.syncStateSetEpoch, 'another set in the same epoch');
  if (elected && 'live' in done) {
    const alive = done.live.alive.some(
      (item) => item.brokerId === after.masterBrokerId && item.clusterName === after.clusterName,
    );
    says(alive, 'a dead master');
  }
  return found;
}

test('epochs never decrease, the master is in its set, and only authorized changes apply', async () => {
  let elections = 0;
  let alterations = 0;
  await fc.assert(
    fc.property(history, (commands) => {
      const machine = new ControllerStateMachine();
      for (const drawn of commands) {
        const before = machine.groups.get(drawn.brokerName);
        const item = truthful(drawn, before);
        const others = [...machine.groups].filter(([name]) => name !== item.brokerName);
        const { code, remark } = decodeOutcome(machine.apply(encodeCommand(item)));
        const after = machine.groups.get(item.brokerName);
        expect([code === 1 ? remark : undefined, violations(before, item, after)]).toEqual([undefined, []]);
        expect([...machine.groups].filter(([name]) => name !== item.brokerName)).toEqual(others);
        if (after?.masterEpoch !== before?.masterEpoch) elections += 1;
        else if (after?.syncStateSetEpoch !== before?.syncStateSetEpoch) alterations += 1;
      }
    }),
    { numRuns: 300, seed: 20 },
  );
  // Make sure that the histories actually change state.
  expect(elections).toBeGreaterThan(300);
  expect(alterations).toBeGreaterThan(20);
});

test('the checker detects violations', () => {
  const machine = new ControllerStateMachine();
  for (const appliedBrokerId of [1, 2]) {
    const registerCheckCode = checkCodeOf(appliedBrokerId);
    machine.apply(
      encodeCommand({
        kind: 'applyBrokerId',
        clusterName: CLUSTER,
        brokerName: NAME,
        appliedBrokerId,
        registerCheckCode,
      }),
    );
  }
  const elect: Command = {
    kind: 'electMaster',
    brokerName: NAME,
    requesterId: 1,
    unclean: false,
    live: liveView([1, 2]),
  };
  machine.apply(encodeCommand(elect));
  const group = machine.groups.get(NAME) as ReplicaGroupState;
  expect(violations(group, elect, { ...group, masterBrokerId: 2 })).toContain('master 2 is not in the SyncStateSet');
  expect(violations(group, elect, { ...group, masterEpoch: 0 })).toContain('the master epoch decreased');
  expect(violations(group, elect, { ...group, masterBrokerId: 2, syncStateSet: [2] })).toContain(
    'two masters in one epoch',
  );
  const outside = { ...group, masterBrokerId: 2, masterEpoch: 9, syncStateSet: [2], syncStateSetEpoch: 9 };
  expect(violations(group, elect, outside)).toEqual(['elected from outside the set']);
});

test('an invalid command is rejected and changes nothing', () => {
  const machine = new ControllerStateMachine();
  for (const text of ['', '{', '{"kind":"electMaster"}', '{"v":2,"kind":"electMaster"}', 'null']) {
    expect(decodeOutcome(machine.apply(Buffer.from(text))).code).not.toBe(0);
  }
  expect(machine.groups.size).toBe(0);
});

test('rejects truncated snapshots and other versions', () => {
  const machine = new ControllerStateMachine();
  expect(() => machine.restore(Buffer.from('{"v":3,"groups":[]}'))).toThrow('snapshot of version 3, expected 2');
  expect(() => machine.restore(Buffer.from('{"v":"2"}'))).toThrow('snapshot of version "2", expected 2');
  expect(() => machine.restore(Buffer.from('{"v":1,"se'))).toThrow('is not JSON');
});

test('listeners see every event with the set as it was after it', () => {
  const machine = new ControllerStateMachine();
  const seen: [Event['kind'], number | undefined][] = [];
  machine.onEvent((event, group) => seen.push([event.kind, group?.masterEpoch]));
  const apply = (item: Command): unknown => machine.apply(encodeCommand(item));
  apply({
    kind: 'applyBrokerId',
    clusterName: CLUSTER,
    brokerName: NAME,
    appliedBrokerId: 1,
    registerCheckCode: checkCodeOf(1),
  });
  apply({
    kind: 'electMaster',
    brokerName: NAME,
    requesterId: 1,
    unclean: false,
    live: liveView([1]),
  });
  apply({
    kind: 'registerBroker',
    clusterName: CLUSTER,
    brokerName: NAME,
    brokerId: 1,
    brokerAddress: 'new:1',
    live: liveView([]),
  });
  apply({ kind: 'cleanBrokerData', brokerName: NAME, brokerIds: '1', cleanLivingBroker: true, live: liveView([]) });
  expect(seen).toEqual([
    ['replicaAdded', 0],
    ['masterElected', 3],
    ['replicaUpdated', 3],
    ['masterElected', 4],
    ['brokerDataCleaned', undefined],
  ]);
});
