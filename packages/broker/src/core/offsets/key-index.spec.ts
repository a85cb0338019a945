import * as fc from 'fast-check';
import { KeyIndex } from './key-index';

const letter = fc.constantFrom('a', 'b', 'c');

it('has the keys that were added under a name and not deleted', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.constantFrom('add', 'delete'), letter, letter), { size: 'medium' }), (steps) => {
      const index = new KeyIndex();
      const model = { a: new Set(), b: new Set(), c: new Set() };
      for (const [change, name, key] of steps) {
        index[change](name, key);
        model[name][change](key);
        expect([...index.of(name)]).toEqual([...model[name]]);
      }
    }),
    { seed: 1, numRuns: 30 },
  );
});
