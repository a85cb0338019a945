import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT, readJson } from '../release/workspace.mjs';
import { packageFolders } from '../support/package-folders.mjs';

const matchesIn = (file, pattern) =>
  [...readFileSync(join(ROOT, file), 'utf8').matchAll(pattern)].map(([, one]) => one);

test('packages/README.md lists each package once, and no other', () => {
  const listed = matchesIn('packages/README.md', /^\| \[([\w-]+)\]\(\1\)/gm);
  assert.deepEqual(listed.sort(), packageFolders(join(ROOT, 'packages')).sort());
});

test("the README's diagram has an arrow for each dependency that no other arrows imply", () => {
  const diagram = 'docs/images/packages.svg';
  const shown = matchesIn(diagram, /data-package="([^"]+)"/g);
  function directOf(name) {
    const { dependencies } = readJson(ROOT, 'packages', name, 'package.json');
    return shown.filter((other) => `@batonmq/${other}` in dependencies);
  }
  const indirectOf = (name) => directOf(name).flatMap((other) => [...directOf(other), ...indirectOf(other)]);

  const expected = shown.flatMap((from) =>
    directOf(from)
      .filter((to) => !indirectOf(from).includes(to))
      .map((to) => `${from} ${to}`),
  );
  assert.notEqual(expected.length, 0);
  assert.deepEqual(matchesIn(diagram, /data-arrow="([^"]+)"/g).sort(), expected.sort());
});
