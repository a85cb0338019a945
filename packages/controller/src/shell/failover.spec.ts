import { Requests } from '@batonmq/protocol';
import { retainedEntries } from '@batonmq/simulator/internals';
import { ALL_ACK, Group, restarted } from '../../test/group';
import { NAME, groupState } from '../../test/group-states';
import { fakePeer, heartbeatOf, keyOf } from '../../test/heartbeats';
import { snapshotOf } from '../../test/snapshot-of';
import { TestShell } from '../../test/test-shell';
import { MINUTE_MS } from '../../test/durations';
import { DEFAULT_HEARTBEAT_TIMEOUT_MS } from '../core/liveness-table';
import type { ReplicaGroupState } from '../core/replica-group-state';
import { Failover } from './failover';

const SCAN_MS = 10 * MINUTE_MS;
const REEXAMINE_MS = 1000;
const ACCEPT_MS = 5000;
const MAX_AT_ONCE = 256;
const ATTEMPTS = 3;

let shell: TestShell;
let failover: Failover;

function lead(...groups: ReplicaGroupState[]): void {
  shell = new TestShell(...groups);
  const { host, scope, machine, liveness, consensus, executor, counters } = shell;
  const settings = () => ({
    electMasterMaxRetryCount: ATTEMPTS,
    enableElectUncleanMaster: shell.allowsUncleanElections(),
    scanInactiveMasterInterval: SCAN_MS,
  });
  failover = new Failover(host, scope, machine, liveness, consensus, executor, settings, counters);
  machine.onEvent((_event, group) => group && failover.changed(group));
}

async function masterAfter(ms: number): Promise<number | undefined> {
  await shell.pass(ms);
  return shell.group?.masterBrokerId;
}

describe('a missing master', () => {
  beforeEach(() => {
    lead(groupState());
    shell.hear([2]);
  });

  it('is replaced by one proposal, however often it is reported', async () => {
    const propose = jest.spyOn(shell.consensus, 'propose');
    propose.mockImplementation((data) => shell.sleep(1).then(() => shell.machine.apply(data)));

    failover.lost([keyOf(1)]);
    failover.lost([keyOf(1)]);

    expect(await masterAfter(REEXAMINE_MS)).toBe(2);
    expect(propose).toHaveBeenCalledTimes(1);
  });

  it('leaves nothing queued once it is replaced', async () => {
    const { host, scope, machine, liveness, consensus, executor, counters } = shell;
    failover.examine(NAME);
    failover.examine(NAME);

    await shell.pass(REEXAMINE_MS);

    expect(retainedEntries(failover, host, scope, machine, liveness, consensus, executor, counters)).toBe(0);
  });

  it('is replaced at once by a new leader that has seen it die', async () => {
    shell.hear([1]);
    shell.disconnect(1);

    failover.start();

    expect(await masterAfter(1)).toBe(2);
  });

  it('is replaced by a new leader that has never heard of it only after the grace period', async () => {
    failover.start();

    expect(await masterAfter(DEFAULT_HEARTBEAT_TIMEOUT_MS - 1)).toBe(1);
    expect(await masterAfter(3)).toBe(2);
  });

  it('is found by the periodic scan', async () => {
    shell.hear([1]);
    failover.start();
    await shell.pass(MINUTE_MS);

    shell.disconnect(1);

    expect(await masterAfter(SCAN_MS)).toBe(2);
  });

  it('is not replaced while the probe of its new connection is pending', async () => {
    const probe = Promise.withResolvers<boolean>();
    shell.listener.isReachable.mockReturnValue(probe.promise);
    shell.hear([1]);
    shell.liveness.heartbeat(heartbeatOf(1), fakePeer(11));
    shell.disconnect(1);

    failover.examine(NAME);
    expect(await masterAfter(1)).toBe(1);

    probe.resolve(false);
    await shell.pass(1);
    failover.examine(NAME);
    expect(await masterAfter(1)).toBe(2);
  });

  it('is not replaced by a former leader', async () => {
    shell.scope.end();

    failover.lost([keyOf(1)]);

    expect(await masterAfter(1)).toBe(1);
  });

  it.each([
    ['TIMEOUT', ATTEMPTS],
    ['NOT_LEADER', 1],
    ['STOPPED', 1],
  ])('causes, while proposals fail with %s, %i of them', async (code, proposals) => {
    shell.consensus.failures.push(...Array<string>(ATTEMPTS).fill(code));

    failover.lost([keyOf(1)]);
    await shell.pass();

    expect(shell.consensus.proposals).toBe(proposals);
  });

  it.each([
    ['it has returned', () => shell.hear([1])],
    ['the term has ended', () => shell.scope.end()],
  ])('is not deposed by a retry after %s', async (_what, happen) => {
    shell.consensus.failures.push('TIMEOUT');
    failover.lost([keyOf(1)]);

    happen();

    expect(await masterAfter(1)).toBe(1);
  });

  it('is not replaced by a member that lacks acknowledged messages', async () => {
    shell.hear([2], restarted(50));
    shell.hear([3], { acknowledgedOffset: 100 });

    failover.lost([keyOf(1)]);

    expect(await masterAfter(1)).toBeUndefined();
  });
});

describe('a group without a master', () => {
  const vacant = groupState({ masterBrokerId: undefined });
  beforeEach(() => lead(vacant));

  it.each([
    ['a broker has appeared', () => failover.appeared(keyOf(3))],
    ['a committed change', () => failover.changed(vacant)],
  ])('is examined every second after %s, until a member can be elected', async (_what, happen) => {
    shell.hear([3]);
    happen();
    expect(await masterAfter(3 * REEXAMINE_MS)).toBeUndefined();

    shell.hear([2]);

    expect(await masterAfter(REEXAMINE_MS + 1)).toBe(2);
  });

  it('gets a master from outside the set with enableElectUncleanMaster', async () => {
    shell.allowsUncleanElections.mockReturnValue(true);
    shell.hear([3]);

    failover.examine(NAME);

    expect(await masterAfter(1)).toBe(3);
  });
});

it.each([
  [1, 'no master', groupState({ masterBrokerId: undefined }), [3]],
  [0, 'no live broker', groupState({ masterBrokerId: undefined }), []],
  [0, 'no first election yet', groupState({ masterBrokerId: undefined, masterEpoch: 0 }), [3]],
  [0, 'a live master', groupState(), [1]],
])('repeated examinations start %i timers for a group with %s', (timers, _what, group, alive) => {
  lead(group);
  shell.hear(alive);
  const after = jest.spyOn(shell.scope.timers, 'after');

  failover.examine(NAME);
  failover.examine(NAME);

  expect(after).toHaveBeenCalledTimes(timers);
});

it('elections beyond the limit wait, and none is forgotten', async () => {
  const names = Array.from({ length: MAX_AT_ONCE + 2 }, (_, at) => `broker-${at}`);
  lead(...names.map((brokerName) => groupState({ brokerName })));
  for (const brokerName of names) shell.hear([2], { brokerName });

  for (const brokerName of names) failover.examine(brokerName);
  expect(shell.consensus.proposals).toBe(MAX_AT_ONCE);

  await shell.pass();
  expect(shell.consensus.proposals).toBe(names.length);
});

describe('a broker that an earlier leader has elected', () => {
  beforeEach(() => {
    const group = new Group(ALL_ACK);
    group.elect({ 2: 100, 3: 100 });
    lead(group.state);
    shell.hear([2, 3], { assignedEpoch: 3 });
    failover.start();
  });

  it('is passed over unless it accepts in time, and the next one has twice as long', async () => {
    expect(await masterAfter(ACCEPT_MS - 1)).toBe(2);
    expect(await masterAfter(2)).toBe(3);

    expect(await masterAfter(2 * ACCEPT_MS - 2)).toBe(3);
    expect(await masterAfter(2)).toBe(2);
  });

  it('gets no more time from other changes of its group', async () => {
    await shell.pass(ACCEPT_MS - 1);

    failover.changed(shell.group as ReplicaGroupState);

    expect(await masterAfter(2)).toBe(3);
  });

  it('is passed over later if no other member is alive at first', async () => {
    shell.disconnect(3);
    await shell.pass(ACCEPT_MS + 1);
    expect(shell.consensus.proposals).toBe(0);

    shell.hear([3]);

    expect(await masterAfter(ACCEPT_MS)).toBe(3);
  });

  it('does not prolong the time for the next failover once it has accepted', async () => {
    await shell.send(Requests.ControllerElectMaster, { ...keyOf(2), acceptedEpoch: 3 });
    const next = new Group(ALL_ACK);
    next.state = { ...next.state, masterEpoch: 3 };
    next.elect({ 2: 100, 3: 100 });

    shell.machine.restore(snapshotOf(next.state));
    failover.changed(next.state);

    expect(await masterAfter(ACCEPT_MS + 1)).toBe(3);
  });

  it('stays once it has accepted', async () => {
    await shell.send(Requests.ControllerElectMaster, { ...keyOf(2), acceptedEpoch: 3 });

    await shell.pass(MINUTE_MS);

    expect(shell.group).toMatchObject({ masterBrokerId: 2, masterEpoch: 3 });
  });
});
