import { CLOCK_WENT_BACK, allowErrorLogs } from '../../support/error-logs';
import { Group } from '../../support/replica-group';

it('a timer that rewinds over delivered and expired messages reports no loss', async () => {
  allowErrorLogs(CLOCK_WENT_BACK);
  const group = await Group.start({}, { brokers: 1 });
  const { cluster, master } = group;
  await group.send('Orders', 2, { TIMER_DELAY_SEC: '2' });
  await cluster.until('the deliveries', 5000, () => group.count('Orders') === 2);
  await group.expireLog();
  // Empties the cache of the log.
  master.start();
  await group.inSync(1);
  master.machine.shiftWallClock(-86_400_000);
  await cluster.world.run(1000);
  master.machine.shiftWallClock(86_400_000);
  await cluster.world.run(2000);
  expect(group.store.maxOffsetInQueue('Orders', 0)).toBe(2);
});
