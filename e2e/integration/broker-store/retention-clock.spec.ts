import { RequestCode } from '@batonmq/remoting';
import { CLOCK_WENT_BACK, allowErrorLogs } from '../support/error-logs';
import { Group } from '../support/replica-group';

const YEAR_MS = 365 * 86_400_000;
const deleteWhen = Array.from({ length: 24 }, (_, hour) => hour).join(';');

it.each([
  ['before the stop', true],
  ['during the stop', false],
])('a start with a clock that has jumped %s expires messages only after an hour', async (_, jumpsEarly) => {
  const group = await Group.start({ fileReservedTime: '72', deleteWhen }, { brokers: 1, classic: 'ASYNC_MASTER' });
  const { cluster, master } = group;
  await group.fill();
  if (jumpsEarly) {
    master.machine.shiftWallClock(YEAR_MS);
    // The newest record and its file now have the wrong time too.
    await group.send('Orders');
    await cluster.world.run(5000);
  }
  master.kill();
  if (!jumpsEarly) master.machine.shiftWallClock(YEAR_MS);
  master.start();
  await cluster.world.run(90_000);
  expect(group.count('Filler')).toBe(12);

  master.machine.freeze(3_600_000);
  await cluster.world.run(3_630_000);
  expect(group.count('Filler')).toBeLessThan(12);
});

it('a clock that is ahead for a while expires no messages, unless an operator asks for a deletion', async () => {
  allowErrorLogs(CLOCK_WENT_BACK);
  const group = await Group.start({ fileReservedTime: '72', deleteWhen }, { brokers: 1, pace: 'default' });
  const { cluster, master } = group;
  await group.fill();
  master.machine.shiftWallClock(YEAR_MS);
  // Cleaning begins a minute after the start.
  await cluster.world.run(85_000);
  expect(group.count('Filler')).toBe(12);
  await group.invoke(RequestCode.DELETE_EXPIRED_COMMITLOG, {});
  await cluster.until('the deletion', 5000, () => group.count('Filler') < 12);
});
