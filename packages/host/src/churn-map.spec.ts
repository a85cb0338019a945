import * as fc from 'fast-check';
import { ChurnMap, ChurnSet } from './churn-map';

const keys = Array.from({ length: 200 }, (_, key) => key);
const steps = fc.array(
  fc.tuple(
    fc.constantFrom('add', 'insert', 'compute', 'delete', 'iterate'),
    fc.oneof(fc.nat(5), fc.nat(keys.length + 10)),
  ),
  { maxLength: 1000, size: 'max' },
);

function observe(map: Map<number, number>, set: Set<number>, script: readonly (readonly [string, number])[]): unknown {
  const seen: unknown[] = [];
  const iterators = [map.entries(), map.keys(), map.values(), set.entries(), set.keys()];
  script.forEach(([action, key], step) => {
    if (action === 'add') seen.push(map.set(key, step).size, set.add(key).size);
    if (action === 'insert') seen.push(map.getOrInsert(key, step));
    if (action === 'compute') seen.push(map.getOrInsertComputed(key, (given) => given + step));
    if (action === 'delete') seen.push(map.delete(key), set.delete(key));
    if (action === 'iterate') seen.push(...iterators.map((one) => one.next().value));
    seen.push(map.get(key), map.has(key), set.has(key));
  });
  for (const one of [map, set]) one.forEach((value, key) => seen.push(value, key));
  seen.push([...new Map(map)], [...new Set(set)]);
  for (const one of [map, set]) one.clear();
  return [seen, [...map.set(0, 0)], [...set.add(0)]];
}

it('behaves like a Map or Set, also during iteration', async () => {
  await fc.assert(
    fc.property(steps, (script) => {
      expect(observe(new ChurnMap(keys.entries()), new ChurnSet(keys), script)).toEqual(
        observe(new Map(keys.entries()), new Set(keys), script),
      );
    }),
    { numRuns: 30 },
  );
});

it.each([0, 1])('rarely deletes a busy key from a hash table, with %i new keys per cycle', (newKeys) => {
  const map = new ChurnMap<unknown, unknown>(Array.from({ length: 10_000 }).entries());
  const deletions = jest.spyOn(Map.prototype, 'delete');
  for (let cycle = 0; cycle < 5000; cycle++) {
    map.set('busy', 0).delete('busy');
    if (newKeys > 0) map.set(`other ${cycle}`, 0).delete(`other ${cycle}`);
  }
  const count = deletions.mock.calls.filter(([key]) => key === 'busy').length;
  deletions.mockRestore();
  expect(count).toBeGreaterThan(0);
  expect(count).toBeLessThan(50);
});
