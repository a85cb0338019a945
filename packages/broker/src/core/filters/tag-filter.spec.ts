import { javaHash } from '@batonmq/message/internals';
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
