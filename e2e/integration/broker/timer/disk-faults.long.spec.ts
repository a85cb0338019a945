import { TimerStore } from '@batonmq/broker/internals';
import { allowErrorLogs } from '../../support/error-logs';
import { OneBroker, bodies, pair } from '../../support/timed-runs';

afterEach(() => jest.restoreAllMocks());

async function started(seed: number, properties: Record<string, string> = {}): Promise<OneBroker> {
  const one = new OneBroker(seed, properties);
  await one.start();
  return one;
}
const sendTimer = (one: OneBroker, body: string, seconds: number) =>
  one.send('T', body, pair('TIMER_DELAY_SEC', String(seconds)));

it('delivers new messages at the queue offsets of those that a power loss took', async () => {
  let losses = 0;
  for (let seed = 1; seed <= 8; seed++) {
    const one = await started(seed, { flushDiskType: 'ASYNC_FLUSH' });
    await sendTimer(one, 'flushed', 3600);
    await one.world.run(10_000);
    // After this flush, small records wait ten seconds for the next one.
    await one.send('U', 'flushed', '');
    await one.world.run(1000);
    for (let i = 0; i < 3; i++) await sendTimer(one, 'unflushed', 3600);
    // The timer log is written sooner than a few small records are flushed.
    await one.world.run(2500);
    one.crash();
    await one.start();
    if (one.messages('rmq_sys_wheel_timer').length < 4) losses++;
    await sendTimer(one, 'new', 2);
    await one.world.run(10_000);
    expect([seed, bodies(one.messages('T'))]).toEqual([seed, ['new']]);
    await one.stop();
  }
  expect(losses).toBeGreaterThan(0);
});

it('repeats a delivery whose write has failed', async () => {
  allowErrorLogs(/writing the commit log failed|failed to save progress/);
  const one = await started(1);
  await sendTimer(one, 'due', 3);
  await one.world.run(2000);
  const { disk } = one.world.machine('broker');
  disk.failWrites('DISK_FULL', (path) => path.includes('commitlog'));
  await one.world.run(2500);
  expect(one.broker?.store.writable).toBe(false);
  disk.heal();
  await one.world.run(30_000);
  expect(bodies(one.messages('T'))).toEqual(['due']);
  await one.stop();
});

it.each(['running', 'stopped'])('rebuilds a timer log that is damaged while the broker is %s', async (when) => {
  allowErrorLogs(/failed to update derived state.*timer log/);
  const one = await started(1);
  for (const body of ['a', 'b']) await sendTimer(one, body, 20);
  await one.world.run(6000);
  const file = one.broker!.core.host.files.open(`/store/timerlog/${'0'.repeat(20)}`, 'write');
  // The low byte of the first node's commit log offset.
  file.writeSync(Buffer.of(0xff), 0, 1, 35);
  file.close();
  if (when === 'stopped') await one.start();
  await one.world.run(20_000);
  expect(bodies(one.messages('T'))).toEqual(['a', 'b']);
  await one.stop();
});

it('rebuilds a timer log that is deleted while the broker does not have it open', async () => {
  allowErrorLogs(/failed to update derived state.*it does not exist/);
  const link = jest.spyOn(TimerStore.prototype, 'link');
  const one = await started(1);
  await sendTimer(one, 'a', 20);
  await one.world.run(1000);
  (link.mock.contexts[0] as TimerStore).log.close();
  one.broker!.core.host.files.remove(`/store/timerlog/${'0'.repeat(20)}`);
  await sendTimer(one, 'b', 20);
  await one.world.run(25_000);
  expect(bodies(one.messages('T'))).toEqual(['a', 'b']);
  await one.stop();
});

it('does not queue snapshots behind a slow disk', async () => {
  const one = await started(1);
  await sendTimer(one, 'pending', 3600);
  const save = TimerStore.prototype.sync;
  let running = 0;
  let most = 0;
  jest.spyOn(TimerStore.prototype, 'sync').mockImplementation(function (this: TimerStore, ...args) {
    most = Math.max(most, ++running);
    return save.apply(this, args).finally(() => running--);
  });
  const { disk } = one.world.machine('broker');
  disk.slow(3000);
  for (let i = 0; i < 6; i++) {
    await sendTimer(one, 'pending', 3600);
    await one.world.run(5000);
  }
  expect(most).toBe(1);
  disk.heal();
  await one.stop();
});
