import { RequestCode } from '@batonmq/remoting';
import { CLOCK_WENT_BACK, allowErrorLogs } from '../support/error-logs';
import { Group } from '../support/replica-group';

const YEAR_MS = 365 * 86_400_000;
const deleteWhen = Array.from({ length: 24 }, (_, hour) => hour).join(';');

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
