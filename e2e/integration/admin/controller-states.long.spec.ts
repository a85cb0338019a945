import { Admin } from '@batonmq/admin';
import type { Consensus, Controller } from '@batonmq/controller';
import type { Decision } from '@batonmq/controller/internals';
import { SimulatedCluster, type SimulatedNode } from '@batonmq/testing';
import { allowErrorLogs } from '../support/error-logs';
import { settle } from '../support/traffic';

type Node = SimulatedNode<Controller>;

/** The private parts through which a test makes a controller behave like another release. */
const partsOf = ({ service }: Node) =>
  service as unknown as { machine: { decide(command: object): Decision }; consensus: Consensus };

async function threeControllers() {
  const cluster = new SimulatedCluster({ seed: 1, brokers: 1 });
  await cluster.start();
  await cluster.world.run(10_000);
  const admin = new Admin({ host: cluster.client('operator'), nameServers: cluster.namesrvAddress });
  const leader = cluster.controllers.find(({ service }) => service?.status().ready) as Node;
  const [first, second] = cluster.controllers.filter((one) => one !== leader) as [Node, Node];
  const propose = (command: object) => partsOf(leader).consensus.propose(Buffer.from(JSON.stringify(command)));
  const registration = { clusterName: 'DefaultCluster', brokerName: 'broker-a', registerCheckCode: '10.9.9.9:1;1' };
  let appliedBrokerId = 1;
  const risksOf = async ({ address }: Node) =>
    (await settle(cluster, admin.stopRisks(address))).map(({ kind }) => kind);
  return {
    cluster,
    leader,
    first,
    second,
    propose,
    /** Commits a command that changes a replica group. */
    change: () => propose({ v: 2, kind: 'applyBrokerId', ...registration, appliedBrokerId: ++appliedBrokerId }),
    findings: async () =>
      (await settle(cluster, admin.doctor({ gracePeriodMs: 0 }))).findings.filter(
        ({ section, kind }) => section === 'controllers-differ' || kind === 'unchecked',
      ),
    /** Of the leader, the first follower and the second one. */
    risks: async () => [await risksOf(leader), await risksOf(first), await risksOf(second)],
  };
}

function ignoreCommands(node: Node): void {
  partsOf(node).machine.decide = () => ({ outcome: { code: 0 }, events: [] });
}

it('finds no difference while the log grows, or after a restart', async () => {
  const { cluster, first, change, findings, risks } = await threeControllers();
  cluster.kill(first.name);
  cluster.restart(first.name);
  await cluster.world.run(5000);
  cluster.client('writer').timers.every(10, () => void change());
  await cluster.world.run(20);
  expect(await findings()).toEqual([]);
  expect(await risks()).toEqual([[], [], []]);
});

it('reports controllers that differ, and lets only them stop until they are repaired', async () => {
  const { cluster, leader, first, second, change, findings, risks } = await threeControllers();
  ignoreCommands(first);
  await settle(cluster, change());
  expect(await findings()).toMatchObject([
    { kind: 'states-differ', values: { controllers: first.address, reference: leader.address } },
  ]);
  expect(await risks()).toEqual([['state'], [], ['state']]);

  ignoreCommands(second);
  await settle(cluster, change());
  expect(await risks()).toEqual([['state'], [], []]);

  for (const { name } of [first, second]) {
    cluster.kill(name);
    cluster.loseStore(name);
    cluster.restart(name);
    await cluster.world.run(10_000);
  }
  expect(await findings()).toEqual([]);
  expect(await risks()).toEqual([[], [], []]);
});

it('does not count on a controller whose state cannot be compared', async () => {
  const { cluster, leader, first, second, change, risks } = await threeControllers();
  cluster.partition([first.name], [leader.name, second.name]);
  await settle(cluster, change());
  expect(await risks()).toEqual([['quorum'], [], ['quorum']]);
});

it('reports an exception, although all controllers have it and keep running', async () => {
  allowErrorLogs(/failed to apply a committed command/);
  const { cluster, change, findings, risks } = await threeControllers();
  const spies = cluster.controllers.map((node) =>
    jest.spyOn(partsOf(node).machine, 'decide').mockImplementation(() => {
      throw new Error('a bug');
    }),
  );
  await settle(cluster, change());
  await cluster.world.run(500);
  for (const spy of spies) spy.mockRestore();
  const failure = {
    kind: 'apply-failed',
    what: expect.stringMatching(/applyBrokerId of broker-a at index \d+: a bug/),
  };
  expect(await findings()).toMatchObject([failure, failure, failure]);
  expect(await risks()).toEqual([[], [], []]);
});

it('reports controllers that have stopped at a command of an unknown kind', async () => {
  allowErrorLogs(/unknown kind renameGroup|the Raft node stopped/);
  const { cluster, propose, findings } = await threeControllers();
  propose({ v: 2, kind: 'renameGroup', brokerName: 'broker-a' }).catch(() => {});
  await cluster.world.run(10_000);
  const stopped = (await findings()).filter(({ kind }) => kind === 'controller-too-old');
  expect(stopped.length).toBeGreaterThan(1);
  expect(stopped[0]?.what).toContain('unknown kind renameGroup');
});
