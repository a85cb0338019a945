import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { sourceFiles } from './source-files.mjs';

test('lists the files that are not ignored, without a repository', (t) => {
  const root = mkdtempSync(join(tmpdir(), 'source-files-'));
  t.after(() => rmSync(root, { recursive: true }));
  writeFileSync(join(root, '.gitignore'), 'dist/\n*.log\n/data/\n');
  for (const file of ['a/dist/x.js', 'a/x.log', 'data/x', '.git/HEAD', 'a/data/x', 'a/部署 b.txt']) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), '');
  }
  assert.deepEqual(sourceFiles(root), ['.gitignore', 'a/data/x', 'a/部署 b.txt']);
});
