import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { FilterType } from '../proto/messaging.gen';
import { readFilter } from './filter';

it('limits the length of an expression', () => {
  const read = (length: number) => () => readFilter({ type: FilterType.TAG, expression: 't'.repeat(length) });
  expect(read(200_000)).not.toThrow();
  expect(read(200_001)).toThrow('200001 characters');
});

it('does not keep the padding of an expression in memory', () => {
  setFlagsFromString('--expose-gc');
  const heapBytes = (): number => {
    runInNewContext('gc()');
    return process.memoryUsage().heapUsed;
  };
  const before = heapBytes();
  const filters = Array.from({ length: 50 }, (_, n) =>
    readFilter({ expression: `a-sufficiently-long-tag-${n}`.padEnd(1 << 20) } as never),
  );
  expect(heapBytes() - before).toBeLessThan(10 << 20);
  expect(filters[0]?.expression).toBe('a-sufficiently-long-tag-0');
});
