import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { test } from 'node:test';
import { sourceFiles } from '../support/source-files.mjs';
import { links } from './citations.mjs';

const files = sourceFiles();
/** The decisions and the notes on RocketMQ are listed as folders. */
const pages = files.filter((file) => /^docs\/(?!README|zh\/|decisions\/|protocol\/).*\.md$/.test(file));
const translationOf = (page) => page.replace('docs/', 'docs/zh/');

function listedIn(index) {
  const text = readFileSync(new URL(`../../${index}`, import.meta.url), 'utf8');
  return links(text).map(({ path }) => posix.join(posix.dirname(index), path));
}

test('docs/README.md lists every page', () => {
  const listed = listedIn('docs/README.md');
  assert.deepEqual(
    pages.filter((page) => !listed.includes(page)),
    [],
  );
});

test('docs/zh/README.md lists every page, in Chinese if it has been translated', () => {
  const listed = listedIn('docs/zh/README.md');
  const expected = pages.map((page) => (files.includes(translationOf(page)) ? translationOf(page) : page));
  assert.deepEqual(
    expected.filter((page) => !listed.includes(page)),
    [],
  );
});
