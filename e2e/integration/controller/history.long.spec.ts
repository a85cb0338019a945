import { Admin } from '@batonmq/admin';
import { incidentsOf } from '@batonmq/admin/internals';
import type { Broker } from '@batonmq/broker';
import { SimulatedCluster, type SimulatedNode } from '@batonmq/testing';
import { allowErrorLogs } from '../support/error-logs';
import { settle, Traffic } from '../support/traffic';

const allAck = { allAckInSyncStateSet: 'true' };
const unreplicated = { allAckInSyncStateSet: 'false', inSyncReplicas: '1' };

/** A group of two replicas with traffic, and its history as an operator reads it. */
async function begin(brokerProperties: Record<string, string>) {
  // With about 1 % of the seeds, a killed slave counts as `behind`: the master reports it before the controller has
  // noticed.
  const cluster = new SimulatedCluster({ seed: 6, pace: 'default', brokers: 2, brokerProperties });
  await cluster.start();
  const traffic = await Traffic.on(cluster);
  await traffic.flows();
  const admin = new Admin({ host: cluster.client('operator'), nameServers: cluster.namesrvAddress });
  const master = cluster.master as SimulatedNode<Broker>;
  const slave = cluster.brokers.find((node) => node !== master) as SimulatedNode<Broker>;
  const [masterId, slaveId] = [master, slave].map(({ name }) => cluster.brokerIdOf(name)) as [number, number];
  const history = () => settle(cluster, admin.controllers.history());
  const incidents = async () => incidentsOf((await history()).elections);
  // Learns the controllers' addresses while there are brokers to ask.
  await history();
  const pass = (ms: number) => cluster.world.run(ms);
  const elect = (unclean: boolean) =>
    settle(cluster, admin.controllers.elect('DefaultCluster', 'broker-a', slaveId, unclean));
  const takenOver = () => cluster.until('the slave serves', 30_000, () => cluster.master === slave);
  const stopTraffic = () => traffic.stop();
  return { cluster, master, slave, masterId, slaveId, history, incidents, pass, elect, takenOver, stopTraffic };
}
type Scene = Awaited<ReturnType<typeof begin>>;

describe('the history names the cause of a failover, and the time without a master', () => {
  beforeEach(() => allowErrorLogs(/the disk has not responded/));

  it.each<[string, Record<string, string>, (scene: Scene) => unknown, number, number]>([
    ['master-disconnected', allAck, ({ master }) => master.kill(), 1, 300],
    ['master-unresponsive', allAck, ({ master }) => master.machine.freeze(1e6), 800, 1600],
    ['master-stopped', unreplicated, ({ master }) => void master.stop(), 1, 300],
    ['operator', unreplicated, ({ elect }) => elect(false), 1, 300],
    [
      'master-disk-failed',
      { ...allAck, flushDiskType: 'SYNC_FLUSH' },
      (on) => on.master.machine.disk.slow(1e6),
      1,
      300,
    ],
  ])('%s', async (cause, properties, trouble, leastMs, mostMs) => {
    const scene = await begin(properties);
    await trouble(scene);
    await scene.takenOver();
    const [incident] = await scene.incidents();
    const steps = [{ cause, formerMasterBrokerId: scene.masterId, masterBrokerId: scene.slaveId, isOngoing: false }];
    expect(incident).toMatchObject({ steps, loss: { verdict: 'none' } });
    const { durationMs, candidates } = incident!.steps[0];
    expect(durationMs).toBeGreaterThanOrEqual(leastMs);
    expect(durationMs).toBeLessThan(mostMs);
    expect(candidates.map(({ address }) => address).sort()).toEqual([scene.master.address, scene.slave.address].sort());
  });
});

it('keeps the history unchanged when all controllers restart', async () => {
  const { cluster, master, takenOver, history, pass, stopTraffic } = await begin(allAck);
  master.kill();
  await takenOver();
  await stopTraffic();
  const before = await history();
  for (const { name } of cluster.controllers) cluster.kill(name);
  for (const { name } of cluster.controllers) cluster.restart(name);
  await pass(15_000);
  expect(await history()).toEqual(before);
});

describe('a master that dies while the controllers are away is dated by its slave', () => {
  const OUTAGE_MS = 68_000;

  it.each([
    ['down', true],
    ['down', false],
    ['paused', true],
    ['paused', false],
  ])('they were %s; it has restarted: %s', async (how, hasRestarted) => {
    allowErrorLogs(/role change failed; retrying/);
    const { cluster, master, incidents, pass, stopTraffic } = await begin(allAck);
    await stopTraffic();
    for (const node of cluster.controllers) {
      if (how === 'down') node.kill();
      else node.machine.freeze(OUTAGE_MS);
    }
    master.kill();
    await pass(OUTAGE_MS);

    if (hasRestarted) master.start();
    if (how === 'down') for (const node of cluster.controllers) node.start();
    await cluster.until('a master serves', 20_000, () => cluster.master !== undefined);

    const [incident] = await incidents();
    expect(incident?.isStartKnown).toBe(true);
    expect(incident?.steps[0].cause).toMatch(/master-(lost|disconnected)/);
    expect(incident?.steps[0].durationMs).toBeGreaterThan(OUTAGE_MS - 1000);
    expect(incident?.steps[0].durationMs).toBeLessThan(OUTAGE_MS + 20_000);
  });
});

describe('an outage in which no election is possible', () => {
  it('is recorded once, changes no epoch, and ends when the master returns', async () => {
    const { cluster, master, slave, masterId, incidents, pass, stopTraffic } = await begin(allAck);
    await stopTraffic();
    slave.kill();
    await pass(20_000);
    master.machine.freeze(40_000);
    await pass(30_000);
    const outage = { cause: 'master-unresponsive', because: 'no-election', formerMasterBrokerId: masterId };
    expect((await incidents())[0]?.steps).toMatchObject([{ ...outage, isOngoing: true }]);
    await pass(15_000);
    const [{ steps } = { steps: [] }] = await incidents();
    expect(steps).toMatchObject([{ ...outage, isOngoing: false }]);
    expect(Math.abs(steps[0]!.durationMs! - 40_000)).toBeLessThan(2000);
    expect(cluster.groupState()).toMatchObject({ masterEpoch: 1 });
  });

  it.each([
    ['master-stopped', (node: SimulatedNode) => void node.stop(), 'none'],
    ['master-disconnected', (node: SimulatedNode) => node.kill(), 'none'],
    ['master-unresponsive', (node: SimulatedNode) => node.crash({ silent: true }), 'possible'],
  ])('and the elections after a restart are one incident: %s', async (cause, end, verdict) => {
    const { cluster, master, slave, masterId, incidents, pass, stopTraffic } = await begin(allAck);
    await stopTraffic();
    slave.kill();
    await pass(20_000);
    end(master);
    await pass(30_000);
    cluster.restart(master.name);
    await cluster.until('it serves again', 30_000, () => cluster.master === master);
    const [{ steps, loss } = { steps: [] }] = await incidents();
    expect([steps[0], steps.at(-1), loss]).toMatchObject([
      { cause, because: 'no-election' },
      { masterBrokerId: masterId, isOngoing: false },
      { verdict },
    ]);
    expect(steps[0]?.durationMs).toBeGreaterThan(25_000);
  });
});

describe('the loss', () => {
  beforeEach(() => allowErrorLogs(/moved a segment past the log end/));

  it('of an unclean election is estimated at once, and measured when the old master truncates', async () => {
    const { cluster, master, slave, masterId, slaveId, history, incidents, pass, elect, takenOver, stopTraffic } =
      await begin({ ...allAck, haTruncateBelowConfirm: 'true' });
    slave.kill();
    await cluster.until('the set shrinks', 30_000, () => cluster.candidates().length === 1);
    await pass(200);
    await stopTraffic();
    await pass(3000);
    master.kill();
    cluster.restart(slave.name);
    await pass(15_000);
    await elect(true);
    await takenOver();
    const [estimated] = await incidents();
    expect(estimated?.steps[0].cause).toBe('master-disconnected');
    expect(estimated?.steps.at(-1)).toMatchObject({ cause: 'operator', lossRisk: 'forced', truncations: [] });
    expect(estimated?.loss.verdict).toBe('lost');

    cluster.restart(master.name);
    await cluster.until('both are in sync', 60_000, () => cluster.isComplete());
    await pass(3000);
    const { elections, syncStateChanges } = await history();
    const { bytes } = estimated!.loss;
    expect(elections[0]?.truncations).toEqual([{ brokerId: masterId, bytes, confirmedBytes: bytes }]);
    expect(syncStateChanges).toMatchObject([
      { brokerId: masterId, address: master.address, cause: 'caught-up', syncStateSet: [1, 2] },
      { brokerId: slaveId, address: slave.address, cause: 'disconnected', syncStateSet: [masterId] },
      { brokerId: slaveId, cause: 'caught-up' },
    ]);
  });

  it.each([
    ['lost', true],
    ['none', false],
  ])('of unreplicated messages is possible until the old master returns: %s', async (verdict, isCutOff) => {
    const { cluster, master, slave, incidents, pass, takenOver, stopTraffic } = await begin(unreplicated);
    if (isCutOff) cluster.partition([master.name], [slave.name]);
    else await stopTraffic();
    await pass(200);
    master.kill();
    await takenOver();
    await stopTraffic();
    expect((await incidents())[0]?.loss).toEqual({ verdict: 'possible' });
    cluster.heal();
    cluster.restart(master.name);
    await cluster.until('both are in sync', 60_000, () => cluster.isComplete());
    await pass(3000);
    expect((await incidents())[0]?.loss.verdict).toBe(verdict);
  });
});

it('tells a stopped slave from a crashed one', async () => {
  const { slave, slaveId, history, pass, stopTraffic } = await begin(allAck);
  await stopTraffic();
  void slave.stop();
  await pass(30_000);
  expect((await history()).syncStateChanges[0]).toMatchObject({ brokerId: slaveId, cause: 'stopped' });
});
