import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { PAGE, heldBy, promisesPage, rowsOf } from './promises.mjs';

test('the guarantees page is up to date and every guarantee has a test', async () => {
  const { page, missing } = await promisesPage();
  assert.deepEqual(missing, [], 'name a test after the guarantee: `name: description`');
  const written = readFileSync(new URL(`../../${PAGE}`, import.meta.url), 'utf8');
  assert.ok(written === page, `${PAGE} is out of date: node tools/docs/promises.mjs`);
});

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
  assert.deepEqual(rowsOf('| # | what |\n|---|---|\n| G1 | a \\| b |\n| `x-y` | c |'), [
    ['G1', 'a \\| b'],
    ['x-y', 'c'],
  ]);
});
