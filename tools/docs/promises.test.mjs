import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PAGES, guaranteeNames, heldBy, namesIn, read, testsByName, withTests } from './promises.mjs';

const tests = testsByName();

test('every guarantee has a test', () => {
  const names = guaranteeNames();
  assert.ok(names.includes('G1') && names.includes('cut-off-master'), 'the tables of guarantees were not found');
  const missing = names.filter((name) => !tests.has(name));
  assert.deepEqual(missing, [], 'name a test after the guarantee: `name: description`');
});

for (const path of PAGES) {
  test(`${path} states every guarantee, and links to its present tests`, async () => {
    assert.deepEqual(namesIn(read(path)), guaranteeNames());
    assert.ok(read(path) === (await withTests(path, tests)), `${path} is out of date: node tools/docs/promises.mjs`);
  });
}

test('names count at the beginning of a title, and nowhere else', () => {
  const text = [
    "it('G7: a thing', () => {});",
    "it.each(rows)('cut-off-master, lazy-flush: %s', () => {});",
    "describe('stale-rank', () => {});",
    "// it('half-dropped: not a test');",
    "it('after an election, hung-master: no');",
    "reportMeasurements('busy-is-not-dead', figures);",
  ];
  assert.deepEqual(
    heldBy(text.join('\n')).map(({ name }) => name),
    ['G7', 'cut-off-master', 'lazy-flush', 'stale-rank'],
  );
  assert.deepEqual(namesIn('| # | what |\n|---|---|\n| G1  | a \\| b |\n| `x-y` | c |'), ['G1', 'x-y']);
});
