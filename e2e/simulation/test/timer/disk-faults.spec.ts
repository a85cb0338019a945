import { TimerStore } from '@batonmq/broker/internals';
import { allowErrorLogs } from '../error-logs';
import { OneBroker, bodies, pair } from './timed-runs';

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
    const one = await started(seed);
    await sendTimer(one, 'flushed', 3600);
    await one.world.run(11_000);
    for (let i = 0; i < 3; i++) await sendTimer(one, 'unflushed', 3600);
    // The timer's checkpoint is saved sooner than a few small records are flushed.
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

it('repeats a lost delivery although the first attempt to reload the wheel fails', async () => {
  allowErrorLogs(/unreadable wheel/);
  const one = await started(1);
  await sendTimer(one, 'due', 3);
  await one.world.run(2000);
  const rewindTo = TimerStore.prototype.rewindTo;
  let failures = 0;
  jest.spyOn(TimerStore.prototype, 'rewindTo').mockImplementation(function (this: TimerStore, timeMs) {
    if (this.wheel.liveCount === 0 && failures++ === 0) throw new Error('unreadable wheel');
    rewindTo.call(this, timeMs);
  });
  const dropSlot = TimerStore.prototype.dropSlot;
  const { disk } = one.world.machine('broker');
  // The copy is still buffered when its slot is dropped.
  jest.spyOn(TimerStore.prototype, 'dropSlot').mockImplementationOnce(function (this: TimerStore, slotMs) {
    disk.failWrites('DISK_FULL', (path) => path.includes('commitlog'));
    dropSlot.call(this, slotMs);
  });
  await one.world.run(2500);
  disk.heal();
  await one.world.run(30_000);
  expect(failures).toBeGreaterThan(0);
  expect(bodies(one.messages('T'))).toEqual(['due']);
  await one.stop();
});

it('does not queue checkpoints behind a slow disk', async () => {
  const one = await started(1);
  await sendTimer(one, 'pending', 3600);
  const save = TimerStore.prototype.save;
  let [running, most] = [0, 0];
  jest.spyOn(TimerStore.prototype, 'save').mockImplementation(function (this: TimerStore, ...args) {
    most = Math.max(most, ++running);
    return save.apply(this, args).finally(() => running--);
  });
  const { disk } = one.world.machine('broker');
  disk.slow(3000);
  await one.world.run(30_000);
  expect(most).toBe(1);
  disk.heal();
  await one.stop();
});
