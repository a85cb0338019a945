import * as fc from 'fast-check';
import { decodeProperties, decodedPropertyOf, encodeProperties } from './codec';

describe('properties text (21.23)', () => {
  it.each<[string, string, [string, string][]]>([
    [
      'as Java writes it',
      'KEYS\u0001K1\u0002WAIT\u0001true\u0002',
      [
        ['KEYS', 'K1'],
        ['WAIT', 'true'],
      ],
    ],
    ['without the last separator', 'a\u0001b', [['a', 'b']]],
    ['an empty value vanishes', 'a\u0001\u0002b\u0001c\u0002', [['b', 'c']]],
    ['an empty name vanishes', '\u0001b\u0002', []],
    ['two characters vanish', 'a\u0001\u0002', []],
    ['a separator in the value', 'a\u0001b\u0001c\u0002', [['a', 'b\u0001c']]],
    ['the last of a name wins', 'a\u0001b\u0002a\u0001c\u0002', [['a', 'c']]],
    ['no separator at all', 'nonsense', []],
    ['nothing', '', []],
  ])('%s', (_name, text, expected) => {
    expect([...decodeProperties(text)]).toEqual(expected);
  });

  it('finds one property as in the decoded Map, also in a malformed text', async () => {
    const names = ['TAGS', 'TAGZ', 'KEYS', 'UNIQ_KEY', 'a'];
    const parts = fc.array(
      fc.constantFrom(...names, ...names.map((name) => `\u0002${name}\u0001`), '\u0001', '\u0002'),
    );
    await fc.assert(
      fc.property(parts, fc.constantFrom(...names), (texts, name) => {
        expect(decodedPropertyOf(texts.join(''), name)).toBe(decodeProperties(texts.join('')).get(name));
      }),
      { seed: 1, numRuns: 1000 },
    );
  });

  it('does not take a name for a usual one that it resembles', () => {
    const pairs = ['TAGZ', 'TAGS', 'TAGS2', 'TAG', 'UNIQ_KEX'].map((name): [string, string] => [name, name]);
    expect([...decodeProperties(encodeProperties(pairs))]).toEqual(pairs);
  });

  it('round-trips', async () => {
    const word = fc.string({ minLength: 1 }).filter((text) => !text.includes('\u0001') && !text.includes('\u0002'));
    await fc.assert(
      fc.property(fc.uniqueArray(fc.tuple(word, word), { selector: ([name]) => name }), (pairs) => {
        expect([...decodeProperties(encodeProperties(pairs))]).toEqual(pairs);
      }),
    );
  });
});
