import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { filterOf } from './sql-filters';

jest.mock('@batonmq/message/internals', () => ({
  ...jest.requireActual<object>('@batonmq/message/internals'),
  propertiesOf: String,
}));

it('keeps only the text of an idle filter, and compiles it again when needed', async () => {
  setFlagsFromString('--expose-gc');
  const heapBytes = (): number => {
    runInNewContext('gc()');
    return process.memoryUsage().heapUsed;
  };
  const before = heapBytes();
  const filters = Array.from({ length: 20 }, (_, n) => filterOf(`b=${n}${` or a${'=a'.repeat(198)}`.repeat(40)}`));
  // A WeakRef keeps its target until the end of the task.
  await setImmediate();
  expect(heapBytes() - before).toBeLessThan(5_000_000);
  expect([6, 7].map((n) => filters[n]?.matchesMessage?.(Buffer.from('b\x017\x02'), 0))).toEqual([false, true]);
});
