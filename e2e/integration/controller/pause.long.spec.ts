import { Admin } from '@batonmq/admin';
import { SimulatedCluster } from '@batonmq/testing';
import { History, StaleRouteSender } from '@batonmq/simulation';
import { settle } from '../support/traffic';

const SWITCHES = 3;
const LIMIT_MS = 20;

const median = (values: readonly number[]): number =>
  [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] as number;

// Measured in virtual time, so machine load has no effect.
describe('a sender with a stale route pauses only briefly when the master is changed', () => {
  let cluster: SimulatedCluster;
  let sender: StaleRouteSender;
  let history: History;
  beforeEach(async () => {
    cluster = new SimulatedCluster({ seed: 21, network: { lossRate: 0 } });
    history = new History();
    await cluster.start();
    await cluster.createTopic('Orders', 4);
    sender = new StaleRouteSender(cluster, 'shop', 'Orders', history);
    await settle(cluster, sender.learn());
    sender.start(1);
    await cluster.until('messages flow', 10_000, () => history.acknowledged.length > 10);
  });

  /** The longest gap between two acks while the action runs. */
  async function pauseOf(happen: () => unknown): Promise<number> {
    sender.pauseMs = 0;
    await cluster.world.run(50);
    const from = history.acknowledged.length;
    const epoch = cluster.groupState()?.masterEpoch ?? 0;
    happen();
    await cluster.until('another master', 10_000, () => (cluster.groupState()?.masterEpoch ?? 0) > epoch);
    await cluster.world.run(100);
    sender.pauseMs = 200; // the rest is not measured
    const times = history.acknowledged.slice(from).map(({ atMs }) => atMs);
    return Math.max(...times.map((atMs, index) => atMs - (times[index - 1] ?? atMs)));
  }

  const isComplete = () => cluster.until('the group is complete', 60_000, () => cluster.isComplete());

  it('by an operator', async () => {
    const { namesrvAddress: nameServers, controllerAddress: controllers } = cluster;
    const admin = new Admin({ host: cluster.client('operator'), nameServers, controllers });
    const pauses: number[] = [];
    for (let round = 0; round < SWITCHES; round++) {
      const next = ((cluster.groupState()?.masterBrokerId ?? 0) % 3) + 1;
      pauses.push(await pauseOf(() => admin.electMaster('DefaultCluster', 'broker-a', next)));
      await isComplete();
    }
    expect(median(pauses)).toBeLessThan(LIMIT_MS);
  });

  it('by a graceful shutdown', async () => {
    const pauses: number[] = [];
    for (let round = 0; round < SWITCHES; round++) {
      const { master } = cluster;
      pauses.push(await pauseOf(() => master?.stop()));
      master?.start(); // it would wait until clients have new routes
      await isComplete();
    }
    expect(median(pauses)).toBeLessThan(LIMIT_MS);
  });
});
