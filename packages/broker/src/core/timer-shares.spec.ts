import { timerWeightOf } from './timer-shares';

it.each([
  ['a small message', 10, 'a', 1],
  ['a large body', 8192, '', 2],
  ['properties in bytes', 0, '单'.repeat(256), 3],
])('weighs %s', (_, bodyBytes, properties, weight) => {
  expect(timerWeightOf({ body: Buffer.alloc(bodyBytes), properties })).toBe(weight);
});
