import { FilterType } from '../proto/messaging.gen';
import { readFilter } from './filter';

it('limits the length of an expression', () => {
  const read = (length: number) => () => readFilter({ type: FilterType.TAG, expression: 't'.repeat(length) });
  expect(read(200_000)).not.toThrow();
  expect(read(200_001)).toThrow('200001 characters');
});
