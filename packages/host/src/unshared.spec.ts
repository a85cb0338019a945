import { unshared } from './unshared';

it.each([
  ['the shared pool', Buffer.from('orders')],
  ['a large read', Buffer.alloc(1 << 16, 7).subarray(100, 20_000)],
  ['a large read, although it is empty', Buffer.alloc(1 << 16).subarray(0, 0)],
])('copies a slice of %s', (_, slice) => {
  const kept = unshared(slice);
  expect(kept).toEqual(slice);
  expect(kept.buffer.byteLength).toBe(slice.length);
});

it('does not copy the body of a large frame', () => {
  const body = Buffer.alloc(1 << 20).subarray(200);
  expect(unshared(body)).toBe(body);
});
