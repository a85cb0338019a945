import { DecayingBackoff } from './decaying-backoff';

it.each([
  { incidents: [], atMs: 0, value: 10 },
  { incidents: [0], atMs: 999, value: 20 },
  { incidents: [0], atMs: 1000, value: 10 },
  { incidents: [0, 1, 2, 3], atMs: 3, value: 60 },
  { incidents: [0, 1, 2, 3], atMs: 2003, value: 15 },
  { incidents: [0, 1, 2, 3], atMs: 1e12, value: 10 },
  { incidents: [0, 1, 5000], atMs: 5000, value: 20 },
])('is $value at $atMs ms after incidents at $incidents', ({ incidents, atMs, value }) => {
  const backoff = new DecayingBackoff({ min: 10, max: 60, halfLifeMs: 1000 });
  for (const nowMs of incidents) backoff.raise(nowMs);
  expect(backoff.valueAt(atMs)).toBe(value);
});
