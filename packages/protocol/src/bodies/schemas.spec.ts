import * as v from 'valibot';
import { integer, name, object, objectMap, table } from './schemas';

it('accepts only well-formed names', () => {
  expect(['订单😀', 'a\ud800'].map((text) => v.is(name, text))).toEqual([true, false]);
});

it('keeps undeclared members, but rejects numeric names', () => {
  expect(v.parse(object({}), { newer: 1 })).toEqual({ newer: 1 });
  expect(() => v.parse(object({}), { 1023: 0 })).toThrow('expected field names');
});

it.each([
  ['expected field names', '{"1023":0}'],
  ['nested too deeply', `{"a":${'['.repeat(200)}${']'.repeat(200)}}`],
])('applies the same limits to a quoted object key: %s', (problem, key) => {
  expect(() => v.parse(objectMap(object({}), integer), { [key]: 1 })).toThrow(problem);
});

it('keeps any key of a table, and numeric ones in little memory', () => {
  const text = '{"1023":0,"2575":0,"__proto__":1}';
  const schema = table(integer);
  const json = JSON.parse(text);
  const before = process.memoryUsage().heapUsed;
  const tables = Array.from({ length: 10_000 }, () => v.parse(schema, json));
  expect(process.memoryUsage().heapUsed - before).toBeLessThan(100e6);
  expect(JSON.stringify(tables[0])).toBe(text);
});
