// Each fault is run twice: with an operator who keeps making administrative changes, and without one. The changes must
// not make the outage longer.
import { MetadataLog } from '@batonmq/broker/internals';
import { ReplicationService } from '@batonmq/broker-ha';
import { SyncStateSet, type SyncStateSetOptions } from '@batonmq/broker-ha/internals';
import { allowErrorLogs } from '../error-logs';
import { seeds } from '../seeds/depth';
import { MACHINE_FAULTS } from './machine-faults';
import { HA_PORT, ThreeMachines } from './three-machines';

type Fault = (site: ThreeMachines) => void | Promise<void>;

const OBSERVED_MS = 35_000;
/** The two runs differ in the phases of their timers, and a send is attempted only so often. */
const TOLERANCE_MS = 1500;

const blockedPort: Fault = (site) => site.cluster.world.blockPort('broker-1', HA_PORT);

/** Only the eligible replicas remain. */
const slavesThenMaster: Fault = async (site) => {
  const slaves = [site.broker(2), site.broker(3)];
  for (const slave of slaves) slave.kill();
  await site.pass(5000);
  site.broker(1).kill();
  for (const slave of slaves) slave.start();
};

const FAULTS: Record<string, Fault> = {
  ...Object.fromEntries(
    Object.entries(MACHINE_FAULTS).map(([name, inject]) => [
      `the master has ${name}`,
      (site: ThreeMachines) => inject(site, 1),
    ]),
  ),
  "a firewall blocks the master's replication port": blockedPort,
  'both slaves are killed, and return only after the master has died': slavesThenMaster,
};

async function outageMs(fault: Fault, seed: number, { hasChanges }: { hasChanges: boolean }): Promise<number> {
  const site = await ThreeMachines.start({ seed });
  if (hasChanges) site.startAdministrator();
  await fault(site);
  return site.longestPauseIn(OBSERVED_MS);
}

/** By how much the changes prolong the outage. */
async function addedOutageMs(fault: Fault, seed: number): Promise<number> {
  const withoutChanges = await outageMs(fault, seed, { hasChanges: false });
  expect(withoutChanges).toBeLessThan(OBSERVED_MS - 10_000);
  return (await outageMs(fault, seed, { hasChanges: true })) - withoutChanges;
}

beforeEach(() => allowErrorLogs(/\(simulated\)/, /stepping down/));

describe.each(Object.entries(FAULTS))('if %s', (_, fault) => {
  it.each(seeds(1, 5))('sends resume as soon as they do without changes (seed %i)', async (seed) => {
    expect(await addedOutageMs(fault, seed)).toBeLessThan(TOLERANCE_MS);
  });
});

it('changes fail with the sends, and succeed again after the handover', async () => {
  const site = await ThreeMachines.start();
  const administrator = site.startAdministrator();
  await site.until('a change succeeds', 5000, () => administrator.confirmed > 0);

  await blockedPort(site);
  await site.pass(1000);
  const { confirmed } = administrator;
  await site.pass(12_000);
  expect(administrator.confirmed).toBe(confirmed);

  await site.until('a change succeeds again', 10_000, () => administrator.confirmed > confirmed);
});

describe('a master that gives up its eligible replicas for a change', () => {
  afterEach(() => jest.restoreAllMocks());

  /** It writes every change, and proposes its set as if `minInSyncReplicas` were 1 while one is not confirmed. */
  function injectBug(): void {
    const { commit } = MetadataLog.prototype;
    const { takeProposal } = SyncStateSet.prototype;
    let unconfirmed = 0;
    jest.spyOn(ReplicationService.prototype, 'hasEligibleReplicas').mockReturnValue(false);
    jest.spyOn(MetadataLog.prototype, 'commit').mockImplementation(function (this: MetadataLog, changes) {
      unconfirmed += 1;
      return commit.call(this, changes).finally(() => {
        unconfirmed -= 1;
      });
    });
    jest.spyOn(SyncStateSet.prototype, 'takeProposal').mockImplementation(function (this: SyncStateSet, nowMs) {
      if (unconfirmed === 0 || !this.isHeld) return takeProposal.call(this, nowMs);
      const set = this as unknown as { options: SyncStateSetOptions };
      const { options } = set;
      set.options = { ...options, minInSyncReplicas: 1 };
      const proposal = takeProposal.call(this, nowMs);
      set.options = options;
      return proposal;
    });
  }

  it.each([
    ['never hands over', blockedPort],
    ['has no successor', slavesThenMaster],
  ])('is detected, because it %s', async (_, fault) => {
    injectBug();
    expect(await addedOutageMs(fault, 1)).toBeGreaterThan(10_000);
  });
});
