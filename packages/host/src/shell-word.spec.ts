import { shellWord } from './shell-word';

it.each([
  ['broker-a', 'broker-a'],
  ['10.0.0.1:10911', '10.0.0.1:10911'],
  ['', "''"],
  ['shop|id|x', "'shop|id|x'"],
  ["a'$(id)", "'a'\\''$(id)'"],
])('writes %j as %s', (text, word) => {
  expect(shellWord(text)).toBe(word);
});
