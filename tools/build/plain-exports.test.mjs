import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { test } from 'node:test';
import { entryPoints } from './plain-exports.mjs';

const require = createRequire(import.meta.url);

test('every export of a built entry point is a defined value, and not a getter', () => {
  assert.ok(entryPoints().length > 20, 'run npm run build first');
  const wrong = entryPoints().flatMap((file) =>
    Object.entries(Object.getOwnPropertyDescriptors(require(resolve(file))))
      .filter(([, { value }]) => value === undefined)
      .map(([name]) => `${file}: ${name}`),
  );
  assert.deepEqual(wrong, []);
});
