import { RouteCache } from './route-cache';

it('keeps routes up to a size, which dropped ones do not count against', () => {
  const cache = new RouteCache(35_000);
  const get = (topic: string, zone?: string) => cache.get(topic, zone, () => Buffer.alloc(10_000));
  const first = get('first');
  for (let round = 0; round < 5; round += 1) {
    expect(get('changing', 'east')).not.toBe(get('changing'));
    cache.drop('changing');
  }
  expect(get('first')).toBe(first);
  for (const topic of ['a', 'b', 'c']) get(topic);
  expect(get('first')).not.toBe(first);
});

it('keeps no more memory than it counts for a small route', () => {
  const body = new RouteCache().get('orders', undefined, () => Buffer.from('{}'))?.body as Buffer;
  expect([body.toString(), body.buffer.byteLength]).toEqual(['{}', 2]);
});
