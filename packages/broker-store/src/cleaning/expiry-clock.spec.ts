import { ExpiryClock } from './expiry-clock';

const HOUR = 3_600_000;
const YEAR = 365 * 86_400_000;

it.each([
  ['follows a small step at once', [[10, 30_010]], 30_010],
  ['follows a step back at once', [[10, -YEAR]], -YEAR],
  ['ignores a step forward', [[10, YEAR + 10]], 10],
  [
    'accepts a step forward after an hour',
    [
      [10, YEAR + 10],
      [HOUR + 10, YEAR + HOUR + 10],
    ],
    YEAR + HOUR + 10,
  ],
  [
    'waits again for a second step',
    [
      [10, YEAR],
      [20, 20],
      [HOUR + 10, YEAR],
    ],
    HOUR + 10,
  ],
] as const)('%s', (_, readings, expected) => {
  const time = { monotonic: 0, wall: 0 };
  const clock = new ExpiryClock({ monotonicMs: () => time.monotonic, wallMs: () => time.wall });
  const results = readings.map(([monotonic, wall]) => Object.assign(time, { monotonic, wall }) && clock.nowMs());
  expect(results.at(-1)).toBe(expected);
});
