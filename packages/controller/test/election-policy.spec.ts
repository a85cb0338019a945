import { decideElection, electionCommand } from '../src/core/elect-master';
import type { Command, ElectMasterCommand } from '../src/core/command';
import { policyCandidates } from '../src/core/policy-candidates';
import type { Election, ElectionChoice, ElectionPolicy } from '../src';
import { ALL_ACK, Group, lostPower } from './group';
import { IDS, TestCluster } from './test-cluster';

type Ends = Parameters<Group['view']>[0];

function offered(group: Group, ends: Ends, unclean = false): number[] {
  const decide = (command: Command) => decideElection(group.state, command as ElectMasterCommand);
  return policyCandidates(electionCommand(group.state, group.view(ends), unclean), decide).map((one) => one.brokerId);
}

describe('the candidates of a policy, after the loss of master 1', () => {
  it.each<[string, number | undefined, Ends, number[]]>([
    ['every member, if all acknowledge', ALL_ACK, { 2: 100, 3: 120 }, [3, 2]],
    ['equal logs, if two acknowledge', 2, { 2: 100, 3: 100 }, [2, 3]],
    ['not a shorter log, if two acknowledge', 2, { 2: 100, 3: 120 }, [3]],
    ['not a shorter log, if the master acknowledges alone', 1, { 2: 100, 3: 120 }, [3]],
    ['not a damaged log', ALL_ACK, { 2: 100, 3: { isDamaged: true } }, [2]],
    ['not a replica that lost power', ALL_ACK, { 2: 100, 3: lostPower(100) }, [2]],
    ['not a log of an earlier epoch', ALL_ACK, { 2: 100, 3: { epoch: 1 } }, [2]],
    ['none while the group must wait', 2, { 2: 100 }, []],
    ['none while the master runs', ALL_ACK, { 1: 100, 2: 100, 3: 100 }, []],
  ])('are %s', (_, ackReplicas, ends, expected) => {
    expect(offered(new Group(ackReplicas), ends)).toEqual(expected);
  });

  it('exclude learners and replicas outside the SyncStateSet', () => {
    const group = new Group(ALL_ACK, 4, { 3: { learner: true } });
    group.state = { ...group.state, syncStateSet: [1, 2, 3] };
    expect(offered(group, { 2: 100, 3: 100, 4: 100 })).toEqual([2]);
  });

  it('exclude a shorter log in a group with a Java broker', () => {
    expect(offered(new Group(ALL_ACK, 3, { 1: { acceptsElections: false } }), { 2: 100, 3: 120 })).toEqual([3]);
  });

  it('exclude a broker that has failed to take over', () => {
    const group = new Group(ALL_ACK, 4);
    group.elect({ 2: 100, 3: 100, 4: 100 });
    group.decline({ 2: 100, 3: 100, 4: 100 });
    expect(offered(group, { 2: 100, 4: 100 })).toEqual([4]);
  });

  it('are none in an unclean election', () => {
    expect(offered(new Group(2, 4), { 2: 100, 3: 100 }, true)).toEqual([]);
  });

  it('are checked again when the command is applied', () => {
    const group = new Group(2);
    const live = { ...group.view({ 2: 100, 3: 120 }), policyChoice: 2 };
    expect(decideElection(group.state, electionCommand(group.state, live, false)).events).toMatchObject([
      { masterBrokerId: 3 },
    ]);
  });
});

describe('three controllers', () => {
  async function inSync(electionPolicy?: ElectionPolicy): Promise<TestCluster> {
    const cluster = new TestCluster();
    cluster.options = { electionPolicy };
    await cluster.createSet();
    await cluster.settle(cluster.brokers.get(1)!.alterSyncStateSet([1, 2, 3], 1, 2));
    return cluster;
  }

  async function failOver(cluster: TestCluster): Promise<number | undefined> {
    cluster.world.machine('b1').kill();
    await cluster.until(() =>
      [...cluster.controllers.values()].every((one) => one.groups.get('broker-a')?.masterEpoch === 2),
    );
    return cluster.set.masterBrokerId;
  }

  it("elect the policy's choice, and replay it without the policy", async () => {
    const asked: ElectionChoice[] = [];
    const cluster = await inSync((choice) => {
      asked.push(choice);
      return choice.candidates.at(-1)?.brokerId;
    });
    expect(await failOver(cluster)).toBe(3);
    const candidates = [2, 3].map((brokerId) => ({ brokerId, address: cluster.brokers.get(brokerId)?.address }));
    expect(asked).toMatchObject([{ brokerName: 'broker-a', candidates }]);

    cluster.options = {};
    for (const id of IDS) cluster.killController(id);
    await cluster.startControllers();
    await cluster.until(() => cluster.set?.masterEpoch === 2);
    expect(cluster.set.masterBrokerId).toBe(3);
  });

  it('ask the policy when the master registers after a restart', async () => {
    const cluster = await inSync(() => 3);
    await cluster.settle(cluster.brokers.get(1)!.register());
    expect(cluster.set.masterBrokerId).toBe(3);
  });

  it.each<[string, () => unknown]>([
    ['throws', () => JSON.parse('')],
    ['names the failed master', () => 1],
    ['is asynchronous', () => Promise.reject(new Error('too late'))],
  ])('fail over although the policy %s', async (_, policy) => {
    const cluster = await inSync(policy as ElectionPolicy);
    expect(await failOver(cluster)).toBe(2);
    expect(cluster.world.trace.join('\n')).toContain('the election policy failed');
  });

  it('announce an election once, when it is final, and not again after a restart', async () => {
    const cluster = await inSync();
    const elections: Election[] = [];
    const subscribe = () => cluster.controllers.forEach((one) => one.onElection((event) => elections.push(event)));
    subscribe();
    const successor = cluster.brokers.get(2)!;
    await cluster.settle(successor.register(true));
    await failOver(cluster);
    expect(elections).toEqual([]);
    await cluster.settle(successor.askForElection(2));
    await cluster.pass(1000);
    const master = { masterEpoch: 2, masterBrokerId: 2, masterAddress: successor.address };
    expect(elections).toMatchObject([{ ...master, previousMasterBrokerId: 1, cause: 'master-lost' }]);

    for (const id of IDS) cluster.killController(id);
    await cluster.startControllers();
    subscribe();
    const leaders: (string | undefined)[] = [];
    cluster.controllers.get('n0')?.onRoleChange(({ leaderId }) => leaders.push(leaderId));
    await cluster.until(() => cluster.set?.masterEpoch === 2);
    await cluster.pass(1000);
    expect(elections).toHaveLength(1);
    expect(leaders.at(-1)).toBe(cluster.leader()?.status().selfId);
  });
});
