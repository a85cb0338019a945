import { jsonOf } from './codecs';

it('keeps the parsed form of the latest body only', () => {
  const waiting = Buffer.from('{"a":[]}');
  const parsed = jsonOf(waiting);
  expect(jsonOf(waiting)).toBe(parsed);
  jsonOf(Buffer.from('{}'));
  expect(jsonOf(waiting)).not.toBe(parsed);
  expect(jsonOf(waiting)).toEqual(parsed);
});
