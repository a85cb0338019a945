import { Prng } from '@batonmq/simulator';
import { OffsetTable } from './offset-table';

describe('OffsetTable', () => {
  it('behaves like a map of maps', () => {
    const prng = new Prng(1);
    const table = new OffsetTable();
    const expected = new Map<string, Map<number, number>>();
    const wrong: string[] = [];
    for (let step = 0; step < 20_000; step += 1) {
      const key = `t${prng.int(300)}@g`;
      if (prng.chance(0.005)) {
        if (table.delete(key) !== expected.delete(key)) wrong.push(`deletion ${step}`);
        continue;
      }
      // Some keys have many queues, and some queue ids are out of range.
      const queueId = prng.chance(0.01) ? 2 ** 31 - 1 - prng.int(5) : prng.int(key.length === 4 ? 3 : 70);
      const offset = prng.int(3) * 2 ** 40;
      const queues = expected.get(key) ?? new Map<number, number>();
      if (table.set(key, queueId, offset) !== (queues.get(queueId) !== offset)) wrong.push(`change ${step}`);
      expected.set(key, queues.set(queueId, offset));
      if (table.get(key, queueId) !== offset || table.get(key, 71) !== undefined) wrong.push(`offset ${step}`);
    }
    expect(wrong).toEqual([]);
    expect([...table.keys()].sort()).toEqual([...expected.keys()].sort());
    for (const [key, queues] of expected) {
      expect([...table.queues(key)]).toEqual([...queues].sort(([one], [other]) => one - other));
    }
  });

  it('supports a row larger than a block', () => {
    const table = new OffsetTable();
    for (let queueId = 1; queueId <= 65_536; queueId += 1) table.set('wide@g', queueId, 2 * queueId);
    table.set('next@g', 0, 7);
    expect([table.get('wide@g', 1), table.get('wide@g', 65_536), table.get('next@g', 0)]).toEqual([2, 131_072, 7]);
    expect([...table.queues('wide@g')]).toHaveLength(65_536);
  });
});
