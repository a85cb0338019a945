import * as fc from 'fast-check';
import { ChangeLog } from './change-log';

describe('ChangeLog', () => {
  // Followers sync in pages from their own positions while the table keeps changing.
  it('syncs a copy from any position', async () => {
    const step = fc.record({
      keys: fc.array(fc.nat(40), { maxLength: 12 }),
      removes: fc.boolean(),
      follower: fc.nat(2),
      limit: fc.integer({ min: 1, max: 9 }),
    });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const order = new ChangeLog();
        const table = new Map<string, number>();
        const copies = [0, 1, 2].map(() => ({ position: 0, rows: new Map<string, number>() }));
        const page = (copy: (typeof copies)[0], limit: number): boolean => {
          const { keys, position, more } = order.after(copy.position, limit);
          for (const key of keys) {
            const value = table.get(key);
            if (value === undefined) copy.rows.delete(key);
            else copy.rows.set(key, value);
          }
          copy.position = position;
          return more;
        };
        steps.forEach(({ keys, removes, follower, limit }, at) => {
          for (const key of keys.map(String)) {
            if (removes && table.delete(key)) {
              order.remove(key);
            } else if (!removes) {
              table.set(key, at);
              order.touch(key);
            }
          }
          page(copies[follower] as (typeof copies)[0], limit);
        });
        for (const copy of copies) {
          while (page(copy, 5));
          expect([...copy.rows].sort()).toEqual([...table].sort());
          expect(order.after(copy.position, 5).keys).toEqual([]);
        }
      }),
    );
  });

  it('rejects a position older than an evicted tombstone', () => {
    const order = new ChangeLog();
    order.touch('a');
    const { position } = order;
    for (let i = 0; i <= 10_000; i += 1) order.remove(`gone-${i}`);
    expect([order.knows(position), order.knows(order.position), order.knows(order.position + 1)]).toEqual([
      false,
      true,
      false,
    ]);
  });

  it('finds the newest change at a cost independent of table size', () => {
    const order = new ChangeLog();
    for (let i = 0; i < 100_000; i += 1) order.touch(`key-${i}`);
    const { position } = order;
    order.touch('key-7');
    expect(order.after(position, 1000)).toEqual({ keys: ['key-7'], position: position + 1, more: false });
  });
});
