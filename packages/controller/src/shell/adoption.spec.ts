import { Requests } from '@batonmq/protocol';
import { jsonReply } from '../../test/fake-client';
import { CLUSTER, NAME, addressOf, groupState } from '../../test/group-states';
import { keyOf } from '../../test/heartbeats';
import { snapshotOf } from '../../test/snapshot-of';
import { TestShell } from '../../test/test-shell';

const ARRIVAL_MS = 10_000;
const REMEMBERED_MS = 30_000;
const CHECK_MS = 5000;
const LISTEN_MS = 1400;
const EPOCH_MARGIN = 1000;
const ID_MARGIN = 20;
const MAX_ID = 1000;
const OWN_GROUP = groupState({ brokerName: 'founded-here' });

let shell: TestShell;
beforeEach(() => {
  shell = new TestShell();
});

const register = (id: number, change = {}) =>
  shell.adoption.consider({ ...keyOf(id), address: addressOf(id), ...change });
const replicaIds = () => [...(shell.group?.replicas.keys() ?? [])].sort((a, b) => a - b);

/** The brokers register, and the first does so again when no others are expected any more. */
async function registerAndWait(first: number, ...others: number[]): Promise<void> {
  for (const id of [first, ...others]) await register(id);
  await shell.pass(ARRIVAL_MS + 1);
  await register(first);
}

function configure(id: number, properties: string): void {
  shell.client.on(addressOf(id), Requests.GetBrokerConfig, Requests.GetBrokerConfig.reply({}, properties));
}

describe('a group with a serving master', () => {
  beforeEach(() => {
    shell.run(1);
    shell.run(2, { isMaster: true, epoch: 7 }, { electionSettings: { acceptsElections: true, ackReplicas: 2 } });
    shell.hear([1, 2]);
  });

  it('keeps that master, far above the epochs and ids of its former controllers', async () => {
    await register(1);

    expect(shell.group).toMatchObject({ masterBrokerId: 2, syncStateSet: [2], highestBrokerId: 2 + ID_MARGIN });
    expect(shell.group?.masterEpoch).toBeGreaterThan(7 + EPOCH_MARGIN);
  });

  it("exceeds the master's epoch even if its epoch file lags", async () => {
    const topics = { topicConfigTable: {}, dataVersion: { stateVersion: 50, counter: 1, timestamp: 1 } };
    shell.client.on(addressOf(2), Requests.GetAllTopicConfig, jsonReply(topics));

    await register(1);

    expect(shell.group?.masterEpoch).toBeGreaterThan(50 + EPOCH_MARGIN);
  });

  it('records the acknowledgement rule that each broker reports', async () => {
    await register(1);

    expect(shell.group?.replicas.get(2)).toMatchObject({
      address: addressOf(2),
      acceptsElections: true,
      ackReplicas: 2,
    });
  });

  it('leaves out brokers of other clusters and groups, and implausible ids', async () => {
    for (const id of [0, 3, MAX_ID, MAX_ID + 1]) shell.run(id);
    shell.run(4, {}, { brokerName: 'other' });
    shell.hear([3], { clusterName: 'other' });
    shell.hear([0, 4, MAX_ID, MAX_ID + 1]);

    await register(MAX_ID);

    expect(replicaIds()).toEqual([1, 2, MAX_ID]);
  });

  it.each([0, MAX_ID + 1])('is not adopted at the request of broker %i', async (id) => {
    await register(id);

    expect(shell.group).toBeUndefined();
  });

  it.each([true, false])('is adopted beside a founded group only with enableAdoptBrokers: %s', async (isEnabled) => {
    shell.machine.restore(snapshotOf(OWN_GROUP));
    shell.enableAdoptBrokers.mockReturnValue(isEnabled);

    await registerAndWait(1);

    expect(shell.machine.groups.has(NAME)).toBe(isEnabled);
  });
});

describe('a group without a master', () => {
  beforeEach(() => {
    shell.run(1);
    shell.run(2, { maxOffset: 200 });
  });

  it('has the best log as its only candidate', async () => {
    await registerAndWait(1, 2);

    expect(shell.group).toMatchObject({ masterBrokerId: undefined, syncStateSet: [2] });
  });

  it('waits for further brokers after the latest arrival', async () => {
    await register(1);
    await shell.pass(ARRIVAL_MS + 1);

    await register(2);

    expect(shell.group).toBeUndefined();
  });

  it('waits again if its broker returns after a long absence', async () => {
    await register(1);
    await shell.pass(REMEMBERED_MS + 1);

    await register(1);

    expect(shell.group).toBeUndefined();
  });

  it('waits for a broker that has registered but does not respond', async () => {
    await registerAndWait(1, 2, 3);

    expect(shell.group).toBeUndefined();
  });

  it.each([{ clusterName: 'other' }, { brokerName: 'other' }])('does not wait for a broker with %j', async (change) => {
    await register(3, change);

    await registerAndWait(1, 2);

    expect(replicaIds()).toEqual([1, 2]);
  });

  it.each([
    ['waits for an absent master that a name server lists', 3, false],
    ['is adopted if the master that a name server lists is present', 2, true],
  ])('%s', async (_rule, masterId, isAdopted) => {
    const brokerMemberGroup = { cluster: CLUSTER, brokerName: NAME, brokerAddrs: { 0: addressOf(masterId) } };
    configure(1, 'namesrvAddr=down:9876;up:9876');
    shell.client.on('up:9876', Requests.GetBrokerMemberGroup, jsonReply({ brokerMemberGroup }));

    await registerAndWait(1, 2);

    expect(shell.machine.groups.has(NAME)).toBe(isAdopted);
  });

  it.each([
    ['waits for an absent master that a slave follows', 'three:10912', false],
    ['recognizes the followed master by its default HA port', 'one:10912', true],
    ['recognizes the followed master by its haListenPort', 'two:7000', true],
  ])('%s', async (_rule, masterAddr, isAdopted) => {
    configure(1, 'brokerIP2=one\nlistenPort=10911');
    configure(2, 'brokerIP2=two\nlistenPort=10911\nhaListenPort=7000');
    shell.client.on(addressOf(1), Requests.GetBrokerHaStatus, jsonReply({ haClientRuntimeInfo: { masterAddr } }));

    await registerAndWait(1, 2);

    expect(shell.machine.groups.has(NAME)).toBe(isAdopted);
  });

  it('stays adoptable if another group is founded while it waits', async () => {
    await register(1);
    shell.machine.restore(snapshotOf(OWN_GROUP));

    await registerAndWait(1, 2);

    expect(replicaIds()).toEqual([1, 2]);
  });

  it("has the operator's choice as its only candidate, even with a shorter log", async () => {
    await register(2);
    await register(1);

    expect(await shell.adoption.choose(NAME, 1)).toBe(true);
    expect(shell.group?.syncStateSet).toEqual([1]);
  });

  it.each([
    ['has not registered', 2],
    ['does not respond', 3],
  ])("is not adopted if the operator's choice %s", async (_why, id) => {
    await register(1);
    await register(3);

    expect(await shell.adoption.choose(NAME, id)).toBe(false);
    expect(shell.group).toBeUndefined();
  });
});

describe('a broker that only sends heartbeats', () => {
  it.each([
    ['joins an adopted group, outside the SyncStateSet', true, CLUSTER, [1, 2, 3, 4]],
    ['does not join a group that was founded here', undefined, CLUSTER, [1, 2, 3]],
    ['does not join the group of another cluster', true, 'other', [1, 2, 3]],
  ])('%s', async (_rule, adopted, clusterName, ids) => {
    shell = new TestShell(groupState({ adopted }));
    shell.enableAdoptBrokers.mockReturnValue(true);
    shell.run(4);
    shell.hear([4], { clusterName });

    shell.adoption.lead(shell.scope);
    await shell.pass(CHECK_MS + 1);

    expect(replicaIds()).toEqual(ids);
    expect(shell.group).toMatchObject({ masterBrokerId: 1, masterEpoch: 2, syncStateSet: [1, 2] });
  });
});

describe('founding a group', () => {
  const objection = () => shell.adoption.objectionToFounding(NAME);

  it('is refused if a new leader hears of a log while it listens', async () => {
    shell.adoption.lead(shell.scope);
    const pending = objection();

    await shell.pass(LISTEN_MS - 1);
    shell.hear([2]);

    expect(await shell.settle(pending)).toContain('has logs on broker 2');
  });

  it('is refused with the advice to elect the best log, even if that broker sends no heartbeats', async () => {
    shell.hear([1]);
    shell.run(2, { maxOffset: 200 });
    await register(2);

    expect(await objection()).toContain('-b 2 --unclean');
  });

  it('is allowed beside brokers that are empty or do not respond', async () => {
    shell.hear([1], { maxOffset: 0 });
    await register(2);

    expect(await objection()).toBeUndefined();
  });

  it('is allowed once a broker with a log has stopped registering', async () => {
    shell.run(2);
    await register(2);

    await shell.pass(REMEMBERED_MS + 1);

    expect(await objection()).toBeUndefined();
  });
});
