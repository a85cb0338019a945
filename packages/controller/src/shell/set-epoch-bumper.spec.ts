import { ALL_ACK, Group } from '../../test/group';
import { groupState } from '../../test/group-states';
import { TestShell } from '../../test/test-shell';
import type { ReplicaGroupState } from '../core/replica-group-state';
import { SetEpochBumper } from './set-epoch-bumper';

const CHECK_MS = 20_000;
const HIGHEST_EPOCH = 1_000_000;
const ADOPTED = groupState({
  syncStateSet: [1],
  syncStateSetEpoch: 1000,
  adopted: true,
  isUnchangedSinceAdoption: true,
});

function lead(group: ReplicaGroupState, alive: number[]): TestShell {
  const shell = new TestShell(group);
  shell.hear(alive);
  new SetEpochBumper(shell.host, shell.scope, shell).start();
  return shell;
}

it('doubles the epoch of a set that a Java master has ignored between two checks', async () => {
  const shell = lead(ADOPTED, [1, 2]);
  await shell.pass(CHECK_MS + 1);
  expect(shell.group).toEqual(ADOPTED);

  await shell.pass(CHECK_MS);

  expect(shell.group?.syncStateSetEpoch).toBeGreaterThanOrEqual(2 * ADOPTED.syncStateSetEpoch);
  expect(shell.group).toMatchObject({ masterBrokerId: 1, syncStateSet: [1] });
});

it.each([
  ['its master has changed the set', { isUnchangedSinceAdoption: undefined }, [1, 2]],
  ['its master is a BatonMQ broker', { replicas: new Group(ALL_ACK).state.replicas }, [1, 2]],
  ['its epoch has reached the limit', { syncStateSetEpoch: HIGHEST_EPOCH }, [1, 2]],
  ['its master is dead', {}, [2, 3]],
  ['no slave could join', {}, [1]],
])('leaves a group alone if %s', async (_why, change, alive) => {
  const shell = lead({ ...ADOPTED, ...change }, alive);

  await shell.pass(3 * CHECK_MS);

  expect(shell.consensus.proposals).toBe(0);
});

it('gives a slave that returns a whole interval to join', async () => {
  const shell = lead(ADOPTED, [1, 2]);
  await shell.pass(CHECK_MS + 1);
  shell.disconnect(2);
  await shell.pass(CHECK_MS);

  shell.hear([2]);
  await shell.pass(CHECK_MS);

  expect(shell.group).toEqual(ADOPTED);
});
