import { Traffic } from '../traffic/traffic';
import { Redeliveries } from './redeliveries';

/** The failure counts of the messages that are scheduled again in one second. */
type Failures = (second: number) => number[];

it.each<[string, Failures, number, boolean]>([
  ['messages that fail twice', () => [1, 1, 2, 2], 4, false],
  ['a handler that always fails', () => [1, 2, 3], 3, true],
  ['a few third failures among many deliveries', () => [3], 1000, false],
  ['one message that returns for ever', (second) => (second % 10 === 0 ? [1 + second / 10] : []), 1000, true],
  [
    'one message with the default backoff',
    (second) => ({ 0: [1], 10: [2], 40: [3], 100: [4] })[second] ?? [],
    0,
    false,
  ],
  ['a short outage of what the handler calls', (second) => (second > 90 ? [3, 4, 5] : []), 3, false],
  ['a handler that has been repaired', (second) => (second < 80 ? [3, 4, 5] : []), 3, false],
])('judges %s', (_, failuresAt, deliveriesPerSecond, isReported) => {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  const traffic = new Traffic();
  const redeliveries = new Redeliveries(clock, traffic);
  for (let second = 0; second <= 100; second++) {
    clock.nowMs = second * 1000;
    traffic.out('orders', 'billing', deliveriesPerSecond, 0);
    for (const failures of failuresAt(second)) redeliveries.add('orders', 'billing', failures);
  }
  expect(redeliveries.report()).toMatchObject(isReported ? [{ topic: 'orders', group: 'billing' }] : []);
});
