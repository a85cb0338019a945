import { javaHash } from '@batonmq/message';
import { tagFilter } from './tag-filter';

it.each([undefined, '', ' ', '*', ' * ', '||'])('matches everything with %p', (expression) => {
  expect(tagFilter(expression)).toBeUndefined();
});

it.each([
  ['red', ['red']],
  [' red||blue ', ['red', 'blue']],
  ['red || || blue', ['red', 'blue']],
])('matches only the tags of "%s"', (expression, tags) => {
  const filter = tagFilter(expression);
  for (const tag of ['red', 'blue', 'green', '']) expect(filter?.matchesTags?.(javaHash(tag))).toBe(tags.includes(tag));
});

it('searches by comparison, whose cost the choice of tags cannot raise as it can that of a hash table', () => {
  const tags = Array.from({ length: 8192 }, (_, i) => `tag${i}`);
  const filter = tagFilter(tags.join('||'));
  const costs = tags.map((tag) => {
    let comparisons = 0;
    filter?.matchesTags?.({
      valueOf: () => {
        comparisons++;
        return javaHash(tag);
      },
    } as number);
    return comparisons;
  });
  expect(new Set(costs)).toEqual(new Set([13]));
  expect(tags.every((tag) => filter?.matchesTags?.(javaHash(tag)))).toBe(true);
});
