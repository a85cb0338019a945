import { Topic } from './queue-table';

it('keeps the name of a topic out of the shared buffer pool', () => {
  const { bytes } = new Topic('orders');
  expect([bytes.toString(), bytes.buffer.byteLength]).toEqual(['orders', 6]);
});
