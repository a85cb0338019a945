import { VirtualTime } from '@batonmq/simulator';
import { DeadlineTimer } from './deadline-timer';

const PERIOD_MS = 100;
const LATE_MS = 20;

/** A running timer whose deadline moves on by one period whenever it is due. */
function running() {
  const time = new VirtualTime();
  const { host } = time;
  const deadline = { atMs: host.clock.monotonicMs() + PERIOD_MS };
  const onDue = jest.fn(() => {
    deadline.atMs = host.clock.monotonicMs() + PERIOD_MS;
  });
  const timer = new DeadlineTimer(host, () => deadline.atMs, LATE_MS, onDue);
  timer.update();
  return { time, deadline, onDue, timer };
}

async function blockEventLoop(time: VirtualTime, ms: number): Promise<void> {
  time.computer.stall(ms);
  await time.pass(ms);
}

it.each([-50, 0, 50])('is due exactly at a deadline that has moved by %d ms, with one host timer', async (shiftMs) => {
  const { time, deadline, onDue, timer } = running();

  deadline.atMs += shiftMs;
  timer.update();
  expect(time.pendingTimers()).toBe(1);

  await time.pass(PERIOD_MS + shiftMs - 1);
  expect(onDue).not.toHaveBeenCalled();

  await time.pass(1);
  expect(onDue).toHaveBeenCalledTimes(1);
});

it('leaves two ticks for pending input after the event loop was blocked', async () => {
  const { time, onDue } = running();
  await blockEventLoop(time, PERIOD_MS + LATE_MS + 1);

  await time.pass(1);
  expect(onDue).not.toHaveBeenCalled();

  await time.pass(1);
  expect(onDue).toHaveBeenCalledTimes(1);
});

it.each([0, 1, 2])('leaves no host timer when it is stopped %d ms after a blocked event loop', async (ms) => {
  const { time, timer } = running();
  await blockEventLoop(time, PERIOD_MS + LATE_MS + 1);
  await time.pass(ms);

  timer.stop();

  expect(time.pendingTimers()).toBe(0);
});
