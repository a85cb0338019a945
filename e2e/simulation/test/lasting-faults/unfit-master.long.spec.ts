import { allowErrorLogs } from '../error-logs';
import { FOREVER_MS, HA_PORT, ThreeMachines } from './three-machines';

const ONE_COPY = { allAckInSyncStateSet: 'false', minInSyncReplicas: '1' };
const TWO_COPIES = { allAckInSyncStateSet: 'false', inSyncReplicas: '2' };
/** The first cleaning pass comes a minute after the start. */
const CLEANED_MS = 75_000;

const masterOf = ({ cluster }: ThreeMachines): string | undefined => cluster.master?.name;
const deletedOn = (site: ThreeMachines, machine: number): number | undefined =>
  site.broker(machine).service?.store.status().unexpiredFilesDeleted;

async function expectWholeBacklog(site: ThreeMachines): Promise<void> {
  site.startConsumer();
  expect(await site.unconsumed()).toEqual([]);
}

function freezeClients({ cluster }: ThreeMachines): void {
  for (const name of ['direct', 'remoting', 'proxy']) cluster.world.machine(name).freeze(FOREVER_MS);
}

/** The slaves' connections break, and they cannot open new ones. */
function closeReplicationPorts(site: ThreeMachines, ...machines: number[]): void {
  for (const machine of machines) site.cluster.world.closePort(`broker-${machine}`, HA_PORT);
  for (const machine of [2, 3]) site.broker(machine).start();
}

/** Broker 1 hands over for a full disk, and gets the role back for the same reason. */
async function handOverAndBack(site: ThreeMachines): Promise<void> {
  for (const full of [[1], [2, 3], []]) {
    for (const machine of [1, 2, 3]) site.occupy(machine, full.includes(machine) ? 0.93 : 0);
    await site.pass(8000);
    expect(masterOf(site) === 'broker-1').toBe(!full.includes(1));
  }
}

describe('a full disk', () => {
  it.each([{}, ONE_COPY, TWO_COPIES])('moves the role without a loss, with %j', async (brokerProperties) => {
    const site = await ThreeMachines.start({ brokerProperties });
    site.occupy(1, 0.93);
    site.occupy(2, 0.93);
    expect(await site.longestPauseIn(6000)).toBeLessThan(3000);
    expect([masterOf(site), site.epoch, site.members]).toEqual(['broker-3', 2, [1, 2, 3]]);
    await expectWholeBacklog(site);
  });

  it('does not move it if all disks are full, and the master serves reads', async () => {
    const site = await ThreeMachines.start({ brokerProperties: { cleanFileForciblyEnable: 'false' } });
    for (const machine of [1, 2, 3]) site.occupy(machine, 0.93);
    await site.pass(CLEANED_MS);
    await expectWholeBacklog(site);
    expect(site.epoch).toBe(1);
    site.occupy(3, 0);
    await site.untilServed(15_000);
    expect(masterOf(site)).toBe('broker-3');
  });

  it('causes no unclean election of a replica that lags', async () => {
    const controllerProperties = { enableElectUncleanMaster: 'true' };
    const site = await ThreeMachines.start({ brokerProperties: ONE_COPY, controllerProperties });
    site.cluster.partition(['broker-1'], ['broker-2', 'broker-3']);
    // A slave that has everything could take over in a clean election.
    await site.until('both slaves lag', 30_000, () => site.members.length === 1);
    site.occupy(1, 0.93);
    await site.pass(40_000);
    expect(site.epoch).toBe(1);
    await expectWholeBacklog(site);
  });
});

describe('a forced deletion', () => {
  const start = () => ThreeMachines.start({ brokerProperties: { cleanFileForciblyEnable: 'true' } });

  it('on a slave keeps it from being elected, unless there is no other', async () => {
    const site = await start();
    site.occupy(2, 0.88);
    await site.pass(CLEANED_MS);
    expect(deletedOn(site, 2)).toBeGreaterThan(0);
    site.occupy(2, 0);
    await site.restart(site.broker(2));
    await site.pass(3000);
    await site.restart(site.broker(1));
    expect(masterOf(site)).toBe('broker-3');
    await expectWholeBacklog(site);
    site.broker(1).kill();
    site.broker(3).kill();
    await site.until('the last replica is elected', 5000, () => masterOf(site) === 'broker-2');
  });

  it('on the master follows a handover to the member with space', async () => {
    const site = await start();
    site.occupy(1, 0.88);
    site.occupy(2, 0.8);
    await site.until('a file is deleted', CLEANED_MS, () => deletedOn(site, 1) !== 0);
    expect(masterOf(site)).not.toBe('broker-1');
    await site.untilServed(3000);
    expect(masterOf(site)).toBe('broker-3');
    await expectWholeBacklog(site);
  });

  it('moves nothing and pauses nothing if no member has space', async () => {
    const site = await start();
    for (const machine of [1, 2, 3]) site.occupy(machine, machine === 1 ? 0.88 : 0.8);
    expect(await site.longestPauseIn(62_000)).toBeLessThan(1200);
    expect(deletedOn(site, 1)).toBeGreaterThan(0);
    expect(site.epoch).toBe(1);
  });

  it('waits at most 10 s for controllers that are down', async () => {
    const site = await start();
    for (const node of site.cluster.controllers) node.kill();
    site.occupy(1, 0.88);
    await site.pass(62_000);
    expect(deletedOn(site, 1)).toBe(0);
    await site.pass(10_000);
    expect(deletedOn(site, 1)).toBeGreaterThan(0);
  });
});

describe('a set that is too small', () => {
  it.each([{}, TWO_COPIES])('moves the role away from a closed port, with %j', async (brokerProperties) => {
    const site = await ThreeMachines.start({ brokerProperties });
    site.cluster.world.closePort('broker-2', HA_PORT);
    void site.broker(1).stop();
    await site.until('the unreachable replica is elected', 3000, () => masterOf(site) === 'broker-2');
    site.broker(1).start();
    expect(await site.longestPauseIn(20_000)).toBeLessThan(15_000);
    expect([site.epoch, site.members]).toEqual([3, [1, 2, 3]]);
    await expectWholeBacklog(site);
  });

  it.each([0, 2])(
    'moves it within 18 s if a firewall blocks the port, after %i earlier handovers',
    async (handovers) => {
      const site = await ThreeMachines.start();
      for (let count = 0; count < handovers; count++) await handOverAndBack(site);
      site.cluster.world.blockPort('broker-1', HA_PORT);
      const pauseMs = await site.longestPauseIn(25_000);
      expect(pauseMs).toBeGreaterThan(14_500);
      expect(pauseMs).toBeLessThan(18_000);
      expect(masterOf(site)).not.toBe('broker-1');
      await expectWholeBacklog(site);
    },
  );

  it('moves it as soon in an idle group, and only for the firewall', async () => {
    const site = await ThreeMachines.start();
    freezeClients(site);
    await site.pass(40_000);
    expect(site.epoch).toBe(1);
    site.cluster.world.blockPort('broker-1', HA_PORT);
    await site.until('another replica is master', 18_000, () => site.epoch === 2);
  });

  it.each([8000, 14_000, 16_000])('does not move it for slaves that freeze for %i ms', async (ms) => {
    const site = await ThreeMachines.start();
    for (const machine of [2, 3]) site.broker(machine).machine.freeze(ms);
    await site.pass(ms + 15_000);
    expect([site.epoch, site.members]).toEqual([1, [1, 2, 3]]);
  });

  it.each(['killed', 'frozen'])('does not move it when slaves return that were %s', async (how) => {
    const site = await ThreeMachines.start();
    const slaves = [site.broker(2), site.broker(3)];
    for (const node of slaves) {
      if (how === 'killed') node.kill();
      else node.machine.freeze(40_000);
    }
    await site.pass(40_000);
    if (how === 'killed') for (const node of slaves) node.start();
    await site.pass(15_000);
    expect([site.epoch, site.members]).toEqual([1, [1, 2, 3]]);
  });

  // In an idle group, the last heartbeat of such a slave shows the whole log, so it seems to be a good successor.
  it('does not move it to slaves whose connections were reset by their rebooted machines', async () => {
    const site = await ThreeMachines.start();
    freezeClients(site);
    await site.pass(20_000);
    for (const node of [site.broker(2), site.broker(3)]) {
      node.crash({ silent: true });
      node.machine.boot();
    }
    await site.pass(30_000);
    expect(site.epoch).toBe(1);
  });

  it('tries no replica twice if all ports are closed', async () => {
    const site = await ThreeMachines.start();
    closeReplicationPorts(site, 1, 2, 3);
    await site.pass(90_000);
    expect([2, 3]).toContain(site.epoch);
  });
});

it.each([
  ['has a full disk', (site: ThreeMachines) => site.occupy(1, 0.93)],
  ['was unreachable', (site: ThreeMachines) => closeReplicationPorts(site, 1)],
])('the role does not return to a preferred master that %s', async (_, inject) => {
  const site = await ThreeMachines.start({
    controllerProperties: { enableElectPreferredMaster: 'true' },
    // The addresses ascend with the machines.
    brokerPropertiesAt: (address) => ({ brokerElectionPriority: address.replaceAll('.', '') }),
  });
  inject(site);
  await site.pass(55_000);
  expect([site.epoch, site.members]).toEqual([2, [1, 2, 3]]);
  site.occupy(1, 0);
  site.cluster.heal();
  site.broker(1).start();
  await site.until('the repaired broker is master', 45_000, () => masterOf(site) === 'broker-1');
});

it('a slave whose syncs hang is not elected first', async () => {
  allowErrorLogs(/stepping down/);
  const site = await ThreeMachines.start();
  site.broker(2).machine.disk.hangSyncs(FOREVER_MS);
  await site.pass(14_000);
  await site.restart(site.broker(1));
  expect([masterOf(site), site.epoch]).toEqual(['broker-3', 2]);
});
