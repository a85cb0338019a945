import { SqlFilter } from './sql-filter';

/**
 * Properties, then matching, non-matching and unknown (`?`) expressions. The negation of unknown does not match either.
 */
const CASES: readonly (readonly [Record<string, string>, string, string, string?])[] = [
  [{ a: '3', b: '5', c: '6', d: '1' }, 'a=3 and b<>4 And c>5 AND d<=4', 'a=3 and b<>5'],
  [{ a: '3', b: '5' }, 'a=4 or b=5', 'a=4 OR b=4', 'a=4 or x=5'],
  [{ a: '3' }, "a in ('3', '4')", "a not in ('3', '4')", "x in ('3')"],
  [{ a: '3' }, "a NOT IN ('4')", "a IN ('3.0')", "x not in ('3')"],
  [{ a: '3' }, 'a between 3 and 10', 'a between 4 and 10', 'x between 1 and 2'],
  [{ a: '3' }, 'a not between 4 and 10', 'a not between 3 and 10', 'x not between 1 and 2'],
  [{ a: '3' }, 'a is not null', 'a is null'],
  [{}, 'a is null', 'a is not null'],
  [{ a: 'hello' }, "a is null OR a='hello'", "a = 'Hello'", "x = 'hello'"],
  [{ TAGS: "''tag''" }, "TAGS is not null and TAGS='''''tag'''''", "TAGS = 'tag'"],
  // Boolean strings: anything but `true` is false.
  [{ a: 'True', b: 'x' }, 'a=TRUE AND b=FALSE', 'a=FALSE'],
  // Numeric strings.
  [{ a: '3.1415e10' }, 'a > 3.1E10', 'a > 3.2E10'],
  [{ a: '5.5' }, 'a > 5 AND a < 6 and a <> 5', 'a = 5'],
  [{ a: '-5', b: '.5', c: '+7' }, 'a = -5 and b < 1. AND c = 7', 'a > +5'],
  [{ a: '10', b: '9' }, 'a > b', 'a < b', 'a > b AND b > x'],
  [{ a: 'abc' }, "a = 'abc'", "a = 'abd'", 'a > 5'],
  [{ a: 'abc' }, "a = 'abc' OR a > 5", "a <> 'abc'", 'a = 5'],
  [{ id: '1234567890123456789' }, 'id = 1234567890123456789', 'id = 1234567890123456788'],
  [{ id: '1234567890123456789' }, 'id > 1234567890123456788L', 'id <> 1234567890123456789'],
  // Substring operators are false for an absent property.
  [{ a: 'axb' }, "a contains 'x' AND a startswith 'ax' and a endswith 'xb'", "a contains 'y'"],
  [{ a: 'axb' }, "a not contains 'y' and a not startswith 'x' and a not endswith 'x'", "a not contains 'x'"],
  [{ a: 'axb' }, "'axb' contains 'x'", "a contains '' OR a not contains '' OR x contains 'x' OR x not contains 'x'"],
  // Precedence.
  [{ a: '1' }, 'a=1 OR a=2 AND a=3', '(a=1 OR a=2) AND a=3'],
  [{ a: '1' }, 'not (a=2)', 'NOT (a=1)', 'NOT (x=1)'],
  [{ a: '1' }, 'not not (a=1)', 'NOT a = 1'],
  // A bare property is false.
  [{ a: 'true' }, 'NOT a', 'a', 'x'],
  // Between two properties: one that is absent on the right differs, and two absent ones are equal.
  [{ a: '1', b: '1' }, 'a = b', 'a <> b', 'x = b'],
  [{ a: '1' }, 'a <> x', 'a = x'],
  [{}, 'x = y', 'x <> y'],
  [{ a: '1' }, 'TRUE', 'FALSE', 'NULL'],
  [{ _a$1: '1', not1: '2' }, '_a$1 = 1 and not1 = 2', 'a = 1 AND 1 = 2'],
  [{ a: '1' }, 'a /* one */ = -- what\n 1 -- end', 'a\t=\r\n2'],
];

describe('a SQL filter', () => {
  const text = (properties: Record<string, string>): string =>
    Object.entries(properties)
      .map(([name, value]) => `${name}\u0001${value}\u0002`)
      .join('');
  const responses = (properties: Record<string, string>, expression: string): boolean[] => [
    new SqlFilter(expression).matches(new Map(Object.entries(properties))),
    new SqlFilter(expression).matchesText(text(properties)),
    new SqlFilter(expression).matchesText(text({ first: 'a', ...properties, last: '1' }).slice(0, -1)),
  ];

  it.each(CASES.map(([properties, match, mismatch, unknown = '']) => [properties, match, mismatch, unknown] as const))(
    '%j matches %s, not %s',
    (properties, match, mismatch, unknown) => {
      expect(responses(properties, match)).toEqual([true, true, true]);
      expect(responses(properties, mismatch)).toEqual([false, false, false]);
      if (unknown === '') return;
      expect(responses(properties, unknown)).toEqual([false, false, false]);
      expect(responses(properties, `NOT (${unknown})`)).toEqual([false, false, false]);
    },
  );

  it('uses the last duplicate property and treats an empty one as absent', () => {
    const filter = new SqlFilter("a = '2'");
    expect(filter.matchesText('a\u00011\u0002a\u00012\u0002')).toBe(true);
    expect(new SqlFilter('a IS NULL').matchesText('a\u0001\u0002b\u00011\u0002')).toBe(true);
    expect(new SqlFilter('a IS NULL').matchesText('ba\u00012\u0002c\u0001a\u0002')).toBe(true);
  });
});

describe('a bad expression', () => {
  it.each([
    ['', 'SYNTAX', 1],
    ['a = ', 'SYNTAX', 5],
    ['a == 3', 'SYNTAX', 4],
    ['a = 1 b = 2', 'SYNTAX', 7],
    ['a = 007', 'SYNTAX', 5],
    ["a = 'it's'", 'SYNTAX', 9],
    ['a.b = 1', 'SYNTAX', 2],
    ['a contains x', 'SYNTAX', 12],
    ['a in (1)', 'SYNTAX', 7],
    ['in = 1', 'SYNTAX', 1],
    ['a = 1 AND 5', 'MEANING', 11],
    ['a = NULL', 'MEANING', 5],
    ["a > 'b'", 'MEANING', 5],
    ['a = 1 OR (a > 2) > 3', 'MEANING', 11],
    ['a between 5 and 3', 'MEANING', 11],
    ["'a' in ('a')", 'MEANING', 1],
    ['('.repeat(101) + 'a=1' + ')'.repeat(101), 'TOO_LARGE', 102],
    ['a' + '=a'.repeat(8000), 'TOO_LARGE', 1],
    [`a = '${'x'.repeat(20_000)}'`, 'TOO_LARGE', 16_385],
  ])('%j: %s at character %i', (expression, code, character) => {
    let error: unknown;
    try {
      new SqlFilter(expression);
    } catch (thrown) {
      error = thrown;
    }
    expect(error).toMatchObject({ code, at: character - 1 });
  });

  it('is reported with the expected tokens', () => {
    expect(() => new SqlFilter('price >> 5')).toThrow(
      'the expression cannot be read: expected "(", "+", "-", FALSE, NOT, NULL, TRUE, number, property or text in single quotes, at character 8: price >▸> 5',
    );
  });

  it('may be as large as the bounds allow', () => {
    const deep = '('.repeat(100) + 'a=1' + ')'.repeat(100);
    const long = Array.from({ length: 1600 }, () => 'a = 1').join(' OR ');
    for (const expression of [deep, long, 'a=1' + ' is null'.repeat(2000)]) {
      expect(typeof new SqlFilter(expression).matches(new Map())).toBe('boolean');
    }
  });
});

it('limits the scans of one message', () => {
  const any = (length: number, term: (i: number) => string) =>
    new SqlFilter(Array.from({ length }, (_, i) => term(i)).join(' OR '));
  expect(any(63, () => "a CONTAINS 'aab'").scans).toBe(64);
  expect(() => any(64, () => "a CONTAINS 'aab'")).toThrow('at most 64');
  expect(() => any(65, (i) => `p${i} = 1`)).toThrow('at most 64');
  expect(() => any(1, () => `a CONTAINS '${'a'.repeat(3000)}'`)).toThrow('at most 64');
});

it('does not reuse the lookups of an earlier message', () => {
  const filter = new SqlFilter('a = 1 OR a = 2');
  expect([2, 3, 1].map((a) => filter.matchesText(`a\u0001${a}\u0002b\u0001${'x'.repeat(999)}`))).toEqual([
    true,
    false,
    true,
  ]);
});
