import assert from 'node:assert/strict';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { sourceFiles } from '../support/source-files.mjs';
import { anchors, citable, citations, citedLosses, links, lossNames } from './citations.mjs';

process.chdir(fileURLToPath(new URL('../..', import.meta.url)));
const PROTOCOL = 'docs/protocol';
const files = sourceFiles()
  .filter((file) => /\.(ts|mjs|cjs|md|java|go)$/.test(file) && !file.startsWith('tools/docs/citations'))
  .map((file) => ({ file, text: readFileSync(file, 'utf8') }));
const textOf = new Map(files.map(({ file, text }) => [file, text]));
const places = new Map(files.map(({ file, text }) => [file, citable(text)]));
const losses = lossNames(textOf.get(`${PROTOCOL}/known-losses.md`));

/** Resolves a cited page against docs/protocol, docs, the package, the file's folder and the root. */
function pageOf(page, file) {
  const folder = /^(?:packages\/[^/]+|[^/]+)/.exec(file)[0];
  return [PROTOCOL, 'docs', folder, dirname(file), '.']
    .map((from) => join(from, page))
    .find((path) => textOf.has(path));
}

test('every cited page and section exists', () => {
  const dead = [];
  for (const { file, text } of files) {
    if (file.startsWith('docs/decisions')) continue; // historical records
    for (const { whole, page, places: cited } of citations(text)) {
      const path = pageOf(page, file);
      const missing = path === undefined || cited.some((place) => !places.get(path).has(place));
      if (missing && !page.includes('docs/en/') && !page.includes('docs/cn/')) dead.push(`${file}: ${whole}`);
    }
  }
  assert.deepEqual(dead, []);
});

test('every known loss that is cited has its row', () => {
  const cited = files.flatMap(({ file, text }) => citedLosses(text).map((name) => ({ file, name })));
  assert.ok(cited.length > 20);
  assert.deepEqual(
    cited.filter(({ name }) => !losses.has(name)),
    [],
  );
});

test('every known loss has a test that names it', () => {
  const tests = files
    .filter(({ file }) => /\.(spec|e2e)\.ts$|\/test\/|^packages\/testing\/|^e2e\/programs\/raft\//.test(file))
    .map(({ text }) => text);
  assert.deepEqual(
    [...losses].filter((name) => !tests.some((text) => text.includes(name))),
    [],
  );
});

test('every link resolves', () => {
  const dead = [];
  for (const { file, text } of files.filter(({ file }) => file.endsWith('.md'))) {
    for (const { path, anchor } of links(text)) {
      const target = path === '' ? file : join(dirname(file), path);
      const isThere = existsSync(target);
      const page = isThere && statSync(target).isDirectory() ? join(target, 'README.md') : target;
      if (!isThere || (anchor && !anchors(textOf.get(page) ?? '').has(anchor))) {
        dead.push(`${file}: ${path}#${anchor ?? ''}`);
      }
    }
  }
  assert.deepEqual(dead, []);
});

test('citable sections are extracted from a page', () => {
  const page = '## 4. Four\n### 4.3 Three\n## 15. Many\n7. seven\n### 15.1 Rows\n| # | what |\n| 3 | x |\n| A1 | y |\n';
  assert.deepEqual([...citable(page)], ['4', '4.3', '15', '15.7', '15.1', '15.1 #3', 'A1']);
});

test('citations are found in comments', () => {
  const found = (text) => citations(text).map(({ page, places }) => `${page}: ${places.join(' ')}`);
  assert.deepEqual(found('(broker.md 2.3)'), ['broker.md: 2.3']);
  assert.deepEqual(found('controller.md 3.1 to 3.5, 3.8).'), ['controller.md: 3.1 3.5 3.8']);
  assert.deepEqual(found(' * (remoting.md\n * 12.2; receivers 3'), ['remoting.md: 12.2']);
  assert.deepEqual(found('`store-format.md` A1, reproduced; namesrv.md'), ['store-format.md: A1', 'namesrv.md: ']);
  assert.deepEqual(found('ha-protocol.md 14.1 #3: 20 % more'), ['ha-protocol.md: 14.1 #3']);
  assert.deepEqual(citedLosses('(known loss `half-dropped`); known-losses: stale-rank: x; known losses of a kind'), [
    'half-dropped',
    'stale-rank',
  ]);
});
