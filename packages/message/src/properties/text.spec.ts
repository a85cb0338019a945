import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { decodeProperties } from './codec';
import { appendProperties, pair, propertyOf, withProperties, withoutProperty, splitLmqNames } from './text';

const TEXT = pair('TAGS', 'red') + pair('MY_TAGS', 'blue') + pair('EMPTY', '') + pair('KEYS', 'a b');

describe('propertyOf', () => {
  it.each([
    ['the first', TEXT, 'TAGS', 'red'],
    ['one whose name ends like another', TEXT, 'MY_TAGS', 'blue'],
    ['the last', TEXT, 'KEYS', 'a b'],
    ['the last without its end', TEXT.slice(0, -1), 'KEYS', 'a b'],
    ['an empty one', TEXT, 'EMPTY', undefined],
    ['an absent one', TEXT, 'AGS', undefined],
    ['a name that is only a value', pair('A', 'TAGS'), 'TAGS', undefined],
    ['anything of nothing', '', 'TAGS', undefined],
  ])('finds %s', (_what, text, name, value) => {
    expect(propertyOf(text, name)).toBe(value);
  });
});

describe('withoutProperty', () => {
  it.each([
    ['the first', 'TAGS', pair('MY_TAGS', 'blue') + pair('EMPTY', '') + pair('KEYS', 'a b')],
    ['one in the middle', 'MY_TAGS', pair('TAGS', 'red') + pair('EMPTY', '') + pair('KEYS', 'a b')],
    ['an empty one', 'EMPTY', pair('TAGS', 'red') + pair('MY_TAGS', 'blue') + pair('KEYS', 'a b')],
    ['the last', 'KEYS', pair('TAGS', 'red') + pair('MY_TAGS', 'blue') + pair('EMPTY', '')],
    ['an absent one', 'AGS', TEXT],
  ])('removes %s', (_what, name, rest) => {
    expect(withoutProperty(TEXT, name)).toBe(rest);
  });

  it('removes a last property without a final separator', () => {
    expect(withoutProperty(TEXT.slice(0, -1), 'KEYS')).toBe(withoutProperty(TEXT, 'KEYS'));
  });
});

it('appends, closing an unfinished pair first', () => {
  const more = pair('B', '2');
  expect(appendProperties('', more)).toBe(more);
  expect(appendProperties(pair('A', '1'), more)).toBe(pair('A', '1') + more);
  expect(appendProperties(pair('A', '1').slice(0, -1), more)).toBe(pair('A', '1') + more);
});

it('returns values that do not keep a long text in memory', () => {
  setFlagsFromString('--expose-gc');
  const heapBytes = (): number => {
    runInNewContext('gc()');
    return process.memoryUsage().heapUsed;
  };
  const before = heapBytes();
  const values = Array.from({ length: 1000 }, (_, n) => {
    const text = pair('ID', `a rather long id ${n}`) + pair('PADDING', 'x'.repeat(30_000));
    return [
      propertyOf(text, 'ID'),
      decodeProperties(text).get('ID'),
      splitLmqNames(`a rather long id ${n},${text}`)[0],
    ];
  });
  expect(heapBytes() - before).toBeLessThan(5_000_000);
  expect(values[7]).toEqual(Array(3).fill('a rather long id 7'));
});

describe('withProperties', () => {
  it('replaces earlier values, and appends in order', () => {
    const expected = pair('MY_TAGS', 'blue') + pair('EMPTY', '') + pair('KEYS', '7') + pair('TAGS', 'green');
    expect(withProperties(TEXT, { KEYS: 7, TAGS: 'green' })).toBe(expected);
  });

  it('rejects a value that would inject a property', () => {
    expect(() => withProperties(TEXT, { TAGS: 'a\u0002DELAY\u00013' })).toThrow(RangeError);
  });
});
