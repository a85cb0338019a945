import { MessageFilters } from './message-filters';

it('caches compiled filters up to a total length of their expressions', () => {
  const filters = new MessageFilters();
  let compiled = 0;
  filters.add('ANY', () => void compiled++);
  const compile = (letters: string): number => {
    for (const letter of letters) filters.compile('ANY', letter.repeat(200_000));
    return compiled;
  };
  expect([compile('abab'), compile('cdefghijklmnopqrstu'), compile('e'), compile('a')]).toEqual([2, 21, 21, 22]);
});

it('limits the length of an expression and its number of tags', () => {
  const compile = (tags: number, length: number) => () =>
    new MessageFilters().compile('TAG', Array(tags).fill('t'.repeat(length)).join('||'));
  expect(compile(10_000, 18)).not.toThrow();
  expect(compile(10_001, 1)).toThrow('at most 10000 tags');
  expect(compile(1, 200_001)).toThrow('200001 characters');
});
