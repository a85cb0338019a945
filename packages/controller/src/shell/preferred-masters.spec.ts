import { Scope, silentLog } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { World } from '@batonmq/simulator';
import { ALL_ACK, Group } from '../../test/group';
import { addressOf, groupState, liveView } from '../../test/group-states';
import { snapshotOf } from '../../test/snapshot-of';
import { TestShell } from '../../test/test-shell';
import { MINUTE_MS } from '../../test/durations';
import { PreferredMasters, type PreferredMastersDeps } from './preferred-masters';

it('waits longer after each transfer attempt, and less again after hours without one', async () => {
  const world = new World({ seed: 1 });
  const host = { ...world.machine('controller').boot(), log: silentLog };
  const groups = new Map<string, unknown>();
  let attempts = 0;
  const deps = {
    machine: { groups },
    liveness: { view: () => liveView([1, 2, 3].map((id) => ({ id, priority: -id }))) },
    client: { invoke: () => Promise.resolve({ code: ++attempts }) },
    enabled: () => true,
  };
  new PreferredMasters(host, new Scope(host, 'leader'), deps as unknown as PreferredMastersDeps).start();
  const waitedMs: number[] = [];
  for (const [epoch, quietMs] of [0, 0, 0, 3 * 3_600_000].entries()) {
    groups.set('a', groupState({ syncStateSet: [1], syncStateSetEpoch: 2 * epoch }));
    await world.run(quietMs);
    groups.set('a', groupState({ syncStateSet: [1, 2, 3], syncStateSetEpoch: 2 * epoch + 1 }));
    const beganMs = world.now();
    await world.run(3_600_000, () => attempts > epoch);
    waitedMs.push(world.now() - beganMs);
  }
  expect(waitedMs.map((ms) => Math.floor(ms / 30_000))).toEqual([1, 2, 4, 1]);
});

/** The first check, and the stable period that begins with it. */
const FIRST_TRANSFER_MS = 5000 + 30_000;

function lead({ isEnabled = true } = {}) {
  const shell = new TestShell(new Group(ALL_ACK, 2).state);
  const transfer = shell.client.on(addressOf(1), Requests.TransferMastership, { code: ResponseCode.SUCCESS });
  shell.hear([1]);
  shell.hear([2], { electionPriority: 1 });
  new PreferredMasters(shell.host, shell.scope, { ...shell.deps, enabled: () => isEnabled }).start();
  return { shell, transfer };
}

it.each([
  [true, 2],
  [false, 1],
])('with enableElectPreferredMaster=%s, a stable group ends up with master %i', async (isEnabled, master) => {
  const { shell } = lead({ isEnabled });

  await shell.pass(MINUTE_MS);

  expect(shell.group?.masterBrokerId).toBe(master);
});

it('a master that does not respond to the transfer stays, and is not asked again soon', async () => {
  const { shell, transfer } = lead();
  transfer.mockImplementation(() => Promise.reject(new Error('timeout')));

  await shell.pass(FIRST_TRANSFER_MS + 0.75 * MINUTE_MS);

  expect(shell.group?.masterBrokerId).toBe(1);
  expect(transfer).toHaveBeenCalledTimes(1);
});

it('only one transfer runs at a time', async () => {
  const { shell, transfer } = lead();
  transfer.mockImplementation(() => new Promise(() => {}));

  await shell.pass(3 * MINUTE_MS);

  expect(transfer).toHaveBeenCalledTimes(1);
});

it.each<[string, (shell: TestShell) => void]>([
  ['the term ends', (shell) => shell.scope.end()],
  ['a new epoch begins', (shell) => shell.machine.restore(snapshotOf(groupState({ masterEpoch: 3 })))],
  ['the successor leaves the set', (shell) => shell.machine.restore(snapshotOf(groupState({ syncStateSet: [1] })))],
])('the master stays if %s during the transfer', async (_what, happen) => {
  const { shell, transfer } = lead();
  transfer.mockImplementation(() => {
    happen(shell);
    return { code: ResponseCode.SUCCESS };
  });

  await shell.pass(MINUTE_MS);

  expect(transfer).toHaveBeenCalled();
  expect(shell.group?.masterBrokerId).toBe(1);
});
