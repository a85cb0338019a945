import { retainedBytes } from './retained-bytes';

it.each([
  ['a slice as its whole buffer', { body: Buffer.alloc(65_536).subarray(0, 1) }, 65_536],
  ['empty objects', Array.from({ length: 1000 }, () => ({})), 56_000],
  ['keys', { ['k'.repeat(1000)]: 1 }, 1000],
  ['the empty slots before a numeric name', { 34: 0 }, 357],
])('retainedBytes counts %s', (_, value, least) => expect(retainedBytes(value)).toBeGreaterThan(least));
