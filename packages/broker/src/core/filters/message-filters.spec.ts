import { MessageFilters } from './message-filters';

it('caches compiled filters up to a total length of their expressions', () => {
  const filters = new MessageFilters();
  let compiled = 0;
  filters.add('ANY', () => void compiled++);
  const compile = (letters: string): number => {
    for (const letter of letters) filters.compile('ANY', letter.repeat(1_000_000));
    return compiled;
  };
  expect([compile('abab'), compile('cde'), compile('e'), compile('a')]).toEqual([2, 5, 5, 6]);
});
