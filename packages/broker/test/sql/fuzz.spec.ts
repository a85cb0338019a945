import { fuzz, fuzzEffort } from '@batonmq/simulator/internals';
import { SqlFilter } from '../../src/capabilities/sql/sql-filter';

/** Mutates typical filters and properties. FUZZ=1000000 sets the number of iterations. */
const expressions = [
  "a BETWEEN 0 AND 3 OR (region IN ('eu', 'us') AND price >= -12.5e3)",
  "TAGS IS NOT NULL AND (TAGS IN ('TagA', 'TagB')) AND NOT (a = 3)",
  "name NOT CONTAINS 'x''y' AND name STARTSWITH 'a' /* c */ OR TRUE <> b -- end",
  'id > 1234567890123456788L AND a < b AND x IS NULL',
];
const PROPERTIES =
  'a\u00013\u0002region\u0001eu\u0002price\u0001-1.25e1\u0002TAGS\u0001TagA\u0002id\u00011234567890123456789\u0002';
const effort = fuzzEffort(process, 4000);

jest.setTimeout(24 * 3600_000);

it('mutated expressions compile or are rejected', () => {
  const samples = expressions.map((text) => Buffer.from(text));
  const expectedErrorCodes = ['SYNTAX', 'MEANING', 'TOO_LARGE'];
  const accepted = fuzz({ ...effort, samples, expectedErrorCodes }, (bytes) => {
    new SqlFilter(bytes.toString()).matchesText(PROPERTIES);
  });
  expect(accepted).toBeGreaterThan(effort.inputs / 100);
});

it('a filter evaluates arbitrary properties', () => {
  const filters = expressions.map((text) => new SqlFilter(text));
  fuzz({ ...effort, samples: [Buffer.from(PROPERTIES)], expectedErrorCodes: [] }, (bytes) => {
    for (const filter of filters) filter.matchesText(bytes.toString());
  });
});
