import { allocatedBytes } from './allocated-bytes';

it('charges a small buffer with the pool, whatever padding Node.js adds', () => {
  expect(allocatedBytes(Buffer.from('orders'))).toBe(Buffer.poolSize);
});

it('charges any other slice with its whole allocation', () => {
  expect(allocatedBytes(Buffer.alloc(100_000).subarray(10, 20))).toBe(100_000);
});
