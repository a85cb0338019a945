import { silentLimits } from '@batonmq/host/internals';
import { FakeHost } from '../test/fakes';
import { clientMemoryOf, payerOfInput } from './client-memory';

it.each([
  ['state', true],
  ['requests', true],
  ['pushes', false],
] as const)('the memory for %s has a reserve for control requests: %s', (part, hasReserve) => {
  const pool = clientMemoryOf({ limits: silentLimits() })[part];

  expect(pool.hasRoom(undefined, pool.capacity)).toBe(!hasReserve);
  expect(pool.hasRoom(undefined, pool.capacity, true)).toBe(true);
});

it.each([
  ['shop', true, 'memory.requests'],
  [undefined, true, 'memory.anonymous'],
  [undefined, false, 'memory.requests'],
])('input of the user %s, with access control %s, is charged to %s', (user, hasAccessControl, limit) => {
  const host = new FakeHost();
  host.network.hasAccessControl = hasAccessControl;

  payerOfInput(host, user, false).reserve(1);

  expect(host.limits.usage().filter(({ usedBytes }) => usedBytes > 0)).toMatchObject([{ limit }]);
});
