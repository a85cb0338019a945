import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { test } from 'node:test';

const root = new URL('../../', import.meta.url);
const read = (file) => readFileSync(new URL(file, root), 'utf8');
const page = read('docs/operations/quotas.md');

const sources = readdirSync(new URL('packages', root), { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .flatMap(({ name }) =>
    readdirSync(new URL(`packages/${name}/src`, root), { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts') && !file.endsWith('.spec.ts'))
      .map((file) => read(`packages/${name}/src/${file}`)),
  );

test('docs/operations/quotas.md names every limit that a package declares', () => {
  // An argument that is not a string literal is reported too, because the page cannot contain it.
  const declared = sources.flatMap((source) => source.match(/(?<=declareLimit\()[^)]*/g) ?? []);
  const memory = read('packages/host/src/limit-name.ts').match(/'memory\.\w+'/g);
  assert.ok(declared.includes("'quota.sentBytes'"));
  const missing = [...declared, ...memory].filter((literal) => !page.includes(`\`${literal.slice(1, -1)}\``));
  assert.deepEqual(missing, []);
});

test('docs/operations/quotas.md has at most 1,000 words', () => {
  const words = page.split(/\s+/).filter((word) => /\w/.test(word));
  assert.ok(words.length <= 1000, `found ${words.length}`);
});
