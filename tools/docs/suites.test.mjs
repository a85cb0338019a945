import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { test } from 'node:test';

const e2e = new URL('../../e2e/', import.meta.url);

test('e2e/README.md lists each area of suites, and no other', () => {
  const listed = [...readFileSync(new URL('README.md', e2e), 'utf8').matchAll(/^\| `([\w-]+)` /gm)].map(
    ([, name]) => name,
  );
  const areas = readdirSync(e2e, { withFileTypes: true })
    .filter(
      (entry) => entry.isDirectory() && readdirSync(new URL(entry.name, e2e)).some((name) => name.endsWith('.e2e.ts')),
    )
    .map(({ name }) => name);
  assert.deepEqual(listed.sort(), areas.sort());
});
