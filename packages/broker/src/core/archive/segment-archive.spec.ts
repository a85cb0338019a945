import { KeyQueryBudget } from '@batonmq/broker-store/internals';
import { SegmentArchive } from './segment-archive';

it('answers a query by key while another topic floods it with queries and reads', async () => {
  const catalog = { segments: [], queue: () => ({ earliestMs: 0 }) };
  const archive = new SegmentArchive(
    { host: { network: {} }, topics: { isClosed: () => false } } as never,
    { catalog, reader: { chargedTo() {} }, limits: {}, watch() {} } as never,
  );
  const query = (topic: string) =>
    archive.queryByKey({ topic, key: 'k', maxNum: 1 } as never, 0, new KeyQueryBudget(topic));
  const flood = Promise.allSettled([
    ...Array.from({ length: 32 }, () => query('A')),
    ...Array.from({ length: 4096 }, async () => archive.queue('A', 0)?.offsetByTime(0)),
  ]);
  expect(await query('B')).toEqual([]);
  expect((await flood).filter(({ status }) => status === 'fulfilled')).toHaveLength(3584);
});
