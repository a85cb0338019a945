// A firewall drops what others send to a broker's ports, while the broker's own connections still get out.
import { Admin } from '@batonmq/admin';
import { SimulatedCluster, type SimulatedClusterOptions } from '@batonmq/testing';
import { NO_DURABILITY_KEY } from '../../src/scenario/deployment-plan';
import { CLOSED_PORT_MS, OVERDUE_SLAVE_LEAVES_MS } from '../../src/scenario/time-limits';
import { CLIENT_PORTS, FOREVER_MS, HA_PORT, ThreeMachines } from './three-machines';

const ALL_PORTS = [...CLIENT_PORTS, HA_PORT];
/** Clients also need to notice the silence, and to fetch the new route. */
const PROMISED_MS = 15_000;

const start = (options: Partial<SimulatedClusterOptions>): Promise<ThreeMachines> =>
  ThreeMachines.start({ brokerProperties: NO_DURABILITY_KEY, ...options });
const masterOf = ({ cluster }: ThreeMachines): string | undefined => cluster.master?.name;

function close(site: ThreeMachines, broker: string | undefined, ports = ALL_PORTS): void {
  for (const port of ports) site.cluster.world.blockPort(broker ?? '', port);
}

/** @returns once the master has a message that its slaves have not acknowledged */
const untilSending = (site: ThreeMachines): Promise<void> =>
  site.until('a send waits', 2000, () => site.cluster.master?.service?.core.group.state().waiting !== 0);

async function expectReplaced(site: ThreeMachines): Promise<void> {
  const { epoch = 0 } = site;
  const former = masterOf(site);
  await site.until('another replica is master', CLOSED_PORT_MS, () => ![undefined, former].includes(masterOf(site)));
  // A master that believed this would drop its slaves.
  expect(site.cluster.world.trace.filter((line) => line.includes('keeping the master role'))).toEqual([]);
  await site.untilServed(PROMISED_MS - CLOSED_PORT_MS);
  expect(await site.longestPauseIn(15_000)).toBeLessThan(2000);
  expect(site.epoch).toBe(epoch + 1);
}

async function expectWholeBacklog(site: ThreeMachines): Promise<void> {
  site.startConsumer();
  expect(await site.unconsumed()).toEqual([]);
}

describe.each([2, 3])('with %i default replicas', (brokers) => {
  it.each([
    ['between two sends', ALL_PORTS, false],
    ['during a send', ALL_PORTS, true],
    ['except that for replication', CLIENT_PORTS, true],
  ])('a master whose ports close %s is replaced, and rejoins when they open', async (_name, ports, isSending) => {
    const site = await start({ brokers });
    if (isSending) await untilSending(site);

    close(site, 'broker-1', ports);
    await expectReplaced(site);

    site.cluster.heal();
    await site.until('the set is complete', 30_000, () => site.members.length === brokers);
    await expectWholeBacklog(site);
  });

  it('so is one whose firewall also resets the open connections', async () => {
    const site = await start({ brokers });
    await untilSending(site);

    close(site, 'broker-1');
    site.broker(1).machine.resetConnections(['broker-2', 'broker-3']);

    await expectReplaced(site);
    await expectWholeBacklog(site);
  });

  it('so is one whose ports close while the controllers are away', async () => {
    const site = await start({ brokers });
    for (const { machine } of site.cluster.controllers) machine.freeze(30_000);
    await site.pass(1000);

    close(site, 'broker-1');
    await site.pass(29_000);

    await site.untilServed(2 * PROMISED_MS);
    expect(masterOf(site)).not.toBe('broker-1');
    await expectWholeBacklog(site);
  });

  it('a firewall against new connections replaces a master only when its clients have lost theirs', async () => {
    const site = await start({ brokers });
    const { cluster } = site;
    for (const port of ALL_PORTS) cluster.world.closePort('broker-1', port);
    expect(await site.longestPauseIn(20_000)).toBeLessThan(1000);
    expect(site.epoch).toBe(1);

    site.broker(1).machine.resetConnections(['direct', 'proxy', 'pipeline']);

    await site.untilServed(PROMISED_MS);
    expect(site.epoch).toBe(2);
    await expectWholeBacklog(site);
  });

  it('an idle group keeps its master if no replica takes new connections', async () => {
    const cluster = new SimulatedCluster({ seed: 1, brokers, pace: 'default', brokerProperties: NO_DURABILITY_KEY });
    await cluster.start();
    await cluster.world.run(5000);
    for (const { name } of cluster.brokers) for (const port of ALL_PORTS) cluster.world.closePort(name, port);

    await cluster.world.run(60_000);

    expect(cluster.groupState()).toMatchObject({ masterEpoch: 1, syncStateSet: { length: brokers } });
  });

  it('the role moves back if the ports of the next master close too', async () => {
    const site = await start({ brokers });
    close(site, 'broker-1');
    await expectReplaced(site);
    site.cluster.heal();
    await site.until('the set is complete', 30_000, () => site.members.length === brokers);

    close(site, masterOf(site));

    await expectReplaced(site);
    await expectWholeBacklog(site);
  });

  it.each<[string, (site: ThreeMachines, slaves: string[]) => void]>([
    ['its replication port is closed', (site) => close(site, 'broker-1', [HA_PORT])],
    ['its links to the slaves are cut', (site, slaves) => site.cluster.partition(['broker-1'], slaves)],
    [
      'its slaves are frozen',
      (site, slaves) => slaves.forEach((one) => site.cluster.world.machine(one).freeze(FOREVER_MS)),
    ],
  ])('a master that clients reach keeps serving if %s', async (_name, inject) => {
    const site = await start({ brokers });

    inject(site, ['broker-2', 'broker-3'].slice(0, brokers - 1));

    // The producers pause for 400 ms between two sends.
    expect(await site.longestPauseIn(20_000)).toBeLessThan(OVERDUE_SLAVE_LEAVES_MS + 500);
    expect([site.epoch, site.members]).toEqual([1, [1]]);
  });
});

it('a slave whose ports are closed gives up its election', async () => {
  const site = await start({ brokers: 3 });
  close(site, 'broker-2');
  await site.pass(1000);

  site.broker(1).kill();

  await site.untilServed(PROMISED_MS);
  expect(masterOf(site)).toBe('broker-3');
  await expectWholeBacklog(site);
});

it('doctor and a metric name a master that has the only copy', async () => {
  const site = await start({ brokers: 2 });
  const { cluster } = site;
  site.broker(2).kill();
  await site.pass(2000);

  close(site, 'broker-1');
  site.broker(2).start();
  await site.pass(PROMISED_MS);

  const { namesrvAddress: nameServers, controllerAddress: controllers } = cluster;
  const admin = new Admin({ host: cluster.client('operator'), nameServers, controllers });
  const critical: string[] = [];
  void admin.doctor({ gracePeriodMs: 0 }).then(({ findings }) => {
    critical.push(...findings.filter(({ severity }) => severity === 'critical').map(({ kind }) => kind));
  });
  await site.until('doctor ends', 60_000, () => critical.length > 0);
  // The slave that cannot join leaves the master without a successor.
  expect(critical).toEqual(['master-port-closed', 'replica-behind']);
  const metrics = cluster.controllers.flatMap(({ service }) => service?.metrics() ?? []);
  const samples = metrics.filter(({ name }) => name === 'batonmq_group_master_port_closed').map((one) => one.read());
  expect(samples.flatMap((one) => [...(one as Iterable<unknown>)])).toMatchObject([{ value: 1 }]);

  cluster.heal();
  await site.untilServed(PROMISED_MS);
  expect(site.epoch).toBe(1);
  await expectWholeBacklog(site);
});
