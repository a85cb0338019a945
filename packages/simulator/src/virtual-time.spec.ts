import { VirtualTime } from './virtual-time';

it('counts a timer until it fires or is cancelled, and a repeating one until it is cancelled', async () => {
  const time = new VirtualTime();
  const { timers } = time.host;
  timers.after(10, () => {});
  const cancels = [timers.after(100, () => {}), timers.every(5, () => {})];
  expect(time.pendingTimers()).toBe(3);

  await time.pass(10);
  expect(time.pendingTimers()).toBe(2);
  expect(await time.staysIdle()).toBe(false);

  for (const cancel of cancels) cancel();
  expect(time.pendingTimers()).toBe(0);
  expect(await time.staysIdle()).toBe(true);
});

it('settles work that ends, and rejects for work that does not', async () => {
  const time = new VirtualTime();
  expect(await time.settle(time.sleep(5000).then(() => 'done'))).toBe('done');
  await expect(time.settle(time.sleep(61_000))).rejects.toThrow('still pending');
});
