import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { test } from 'node:test';

const e2e = new URL('../../e2e/', import.meta.url);

test('e2e/README.md lists each area of suites, and no other', () => {
  const readme = readFileSync(new URL('README.md', e2e), 'utf8');
  const listed = [...readme.matchAll(/^\| `([\w-]+)` /gm)].map(([, name]) => name);
  assert.deepEqual(listed.sort(), readdirSync(new URL('suites', e2e)).sort());
});
