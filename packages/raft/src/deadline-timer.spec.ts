import { ManualHost } from '../test/manual-host';
import { DeadlineTimer } from './deadline-timer';

const PERIOD_MS = 100;
const LATE_MS = 20;

/** A running timer whose deadline moves on by one period whenever it is due. */
function running() {
  const host = new ManualHost();
  const deadline = { atMs: host.nowMs + PERIOD_MS };
  const onDue = jest.fn(() => {
    deadline.atMs = host.nowMs + PERIOD_MS;
  });
  const timer = new DeadlineTimer(host, () => deadline.atMs, LATE_MS, onDue);
  timer.update();
  return { host, deadline, onDue, timer };
}

it.each([-50, 0, 50])('is due exactly at a deadline that has moved by %d ms, with one host timer', (shiftMs) => {
  const { host, deadline, onDue, timer } = running();

  deadline.atMs += shiftMs;
  timer.update();
  expect(host.timerCount).toBe(1);

  host.pass(PERIOD_MS + shiftMs - 1);
  expect(onDue).not.toHaveBeenCalled();

  host.pass(1);
  expect(onDue).toHaveBeenCalledTimes(1);
});

it('leaves two ticks for pending input after the event loop was blocked', () => {
  const { host, onDue } = running();
  host.nowMs += PERIOD_MS + LATE_MS + 1;

  host.pass(1);
  expect(onDue).not.toHaveBeenCalled();

  host.pass(1);
  expect(onDue).toHaveBeenCalledTimes(1);
});

it.each([0, 1, 2])('leaves no host timer when it is stopped %d ms after a blocked event loop', (ms) => {
  const { host, timer } = running();
  host.nowMs += PERIOD_MS + LATE_MS + 1;
  host.pass(ms);

  timer.stop();

  expect(host.timerCount).toBe(0);
});
