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

/** The minute at which a message is scheduled again, and its failures. */
type Repeat = readonly [minute: number, failures: number];

const returning = (minutes: number[]): Repeat[] => minutes.map((minute, at) => [minute, 5 + at]);

it.each<[string, Repeat[], number, boolean]>([
  ['an invisible time of seven minutes', returning([0, 7, 14]), 20, true],
  ['an invisible time of an hour', returning([0, 60, 120]), 179, true],
  ['the end of the default backoff', returning([0, 10, 30, 60, 120]), 239, true],
  ['a message that has not returned twice', returning([0, 7, 14]), 29, false],
  ['separate messages that fail five times', [0, 20, 40, 60].map((minute) => [minute, 5]), 60, false],
])('judges long pauses with %s', (_, repeats, readAt, isReported) => {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  const redeliveries = new Redeliveries(clock, new Traffic());
  for (const [minute, failures] of repeats) {
    clock.nowMs = minute * 60_000;
    redeliveries.add('orders', 'billing', failures);
  }
  clock.nowMs = readAt * 60_000;
  expect(redeliveries.report()).toMatchObject(isReported ? [{ count: repeats.length }] : []);
});
