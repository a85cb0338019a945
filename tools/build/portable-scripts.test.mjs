import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { packageFolders } from '../support/package-folders.mjs';

const ROOT = join(import.meta.dirname, '../..');
/**
 * On Windows, npm runs scripts with cmd.exe: no variable assignments, `$`, single quotes, globs or POSIX file commands.
 */
const POSIX_ONLY = /(^|&& )(\w+=|(rm|cp|mv|mkdir|export) )|[$'*]/;

test('npm scripts also run on Windows', () => {
  const packages = packageFolders(join(ROOT, 'packages')).map((name) => `packages/${name}`);
  const found = ['.', 'e2e', 'e2e/integration', 'e2e/simulation', ...packages].flatMap((directory) => {
    const { scripts = {} } = JSON.parse(readFileSync(join(ROOT, directory, 'package.json'), 'utf8'));
    return Object.values(scripts).flatMap((script) => (POSIX_ONLY.test(script) ? [`${directory}: ${script}`] : []));
  });
  assert.deepEqual(found, []);
});
