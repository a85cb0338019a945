import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { sourceFiles } from '../support/source-files.mjs';

// Until the packages are published, such a command would run whatever someone else publishes under the name.
test('no page installs or runs a BatonMQ package by name', () => {
  const pattern = /(?:npx|npm install|npm i)(?: -[a-zA-Z-]+)* (?:@?batonmq|mq[a-z]+)/;
  const pages = sourceFiles().filter((file) => file.endsWith('.md'));
  const found = pages.filter((page) => pattern.test(readFileSync(new URL(`../../${page}`, import.meta.url), 'utf8')));
  assert.deepEqual(found, []);
});
