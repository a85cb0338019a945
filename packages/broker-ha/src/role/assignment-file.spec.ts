import { resultOf } from '../../test/stubs/calls';
import { brokerMachine } from '../../test/stubs/broker-machine';
import type { RoleAssignment } from '../core/role-machine';
import { AssignmentFile } from './assignment-file';

const PATH = '/store/assignment';
const EARLIER = { epoch: 2, masterId: 2, masterAddress: 'two:10911' };
const LATER = { epoch: 3, masterId: 3, masterAddress: 'three:10911' };
const DISK_MS = 1000;
/** The seed decides which unsynced changes survive a power loss. */
const SEEDS = [1, 2, 3, 4, 5, 6];

function setUp(seed?: number) {
  const { world, machine, host } = brokerMachine(seed);
  const file = new AssignmentFile(host, PATH);
  const save = async (assignment: RoleAssignment): Promise<boolean | undefined> => {
    const result = resultOf(file.save(assignment));
    await world.run(DISK_MS, () => result.mock.calls.length > 0);
    return result.mock.lastCall?.[0];
  };
  const readAfterPowerLoss = (): RoleAssignment | undefined => {
    machine.crash();
    return new AssignmentFile(machine.boot(), PATH).read();
  };
  return { world, host, disk: machine.disk, file, save, readAfterPowerLoss };
}

it.each(SEEDS)('a saved assignment survives a power loss (seed %i)', async (seed) => {
  const { save, readAfterPowerLoss } = setUp(seed);

  await save(EARLIER);

  expect(readAfterPowerLoss()).toEqual(EARLIER);
});

it.each(SEEDS)('a full disk durably loses the earlier master instead (seed %i)', async (seed) => {
  const { save, disk, readAfterPowerLoss } = setUp(seed);
  await save(EARLIER);

  disk.failWrites('DISK_FULL');

  expect(await save(LATER)).toBe(true);
  expect(readAfterPowerLoss()).toBeUndefined();
});

it('an epoch is durable, and the file idle, only after the sync', async () => {
  const { world, file, disk, save } = setUp();
  await save(EARLIER);
  disk.hangSyncs(world.now() + DISK_MS);

  void file.save(LATER);
  const idle = resultOf(file.whenIdle());
  await world.run(DISK_MS / 2);
  expect(file.durableEpoch).toBe(EARLIER.epoch);
  expect(idle).not.toHaveBeenCalled();

  await world.run(DISK_MS);
  expect(file.durableEpoch).toBe(LATER.epoch);
  expect(idle).toHaveBeenCalled();
});

it('a failed save does not count, and can be repeated', async () => {
  const { host, file, save } = setUp();
  const syncDirs = jest.spyOn(host.files, 'syncDirs').mockRejectedValue(new Error('EIO'));
  expect(await save(EARLIER)).toBe(false);
  expect(file.durableEpoch).toBe(0);

  syncDirs.mockRestore();
  expect(await save(EARLIER)).toBe(true);
});

it('an earlier epoch does not replace a later one that is still being saved', async () => {
  const { file, save } = setUp();

  void file.save(LATER);

  expect(await save(EARLIER)).toBe(false);
  expect(file.read()).toEqual(LATER);
});

it('a new address in the same epoch is saved', async () => {
  const moved = { ...EARLIER, masterAddress: 'moved:10911' };
  const { file, save } = setUp();
  await save(EARLIER);

  expect(await save(moved)).toBe(false);
  expect(file.read()).toEqual(moved);
});

it.each([{ masterId: undefined }, { masterAddress: '' }])('an assignment with %p names no master', async (change) => {
  const { file, save } = setUp();

  await save({ ...LATER, ...change });

  expect(file.read()).toBeUndefined();
});
