import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { publicPackages } from '../release/workspace.mjs';
import { sourceFiles } from '../support/source-files.mjs';

const REAL = new Set(publicPackages().flatMap(({ shortName, manifest }) => [shortName, manifest.name]));

/** The commands whose arguments are public packages. */
const COMMAND = /(?:tarballs\.mjs"?|(?:mutate|test-install) tools --(?= [\w-]+(?:$|`| +#)))((?: [\w@/-]+)+)/gm;

const namesIn = (page) => [...page.matchAll(COMMAND)].flatMap(([, names]) => names.trim().split(' '));

test('each package that a documented command names exists', () => {
  const named = sourceFiles()
    .filter((file) => file.endsWith('.md'))
    .flatMap((file) =>
      namesIn(readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8')).map((name) => [file, name]),
    );
  assert.notEqual(named.length, 0);
  assert.deepEqual(
    named.filter(([, name]) => !REAL.has(name)),
    [],
  );
});

test('the names of each kind of command are found', () => {
  const page = 'node "$BATONMQ/tools/release/tarballs.mjs" host capabilities\n`npx nx test-install tools -- raft`';
  assert.deepEqual(namesIn(page), ['host', 'capabilities', 'raft']);
});
