// Fills in the tests of each guarantee in the appendix of docs/evaluation/testing.md and of its Chinese version. A test
// covers a guarantee if its name starts with the number from the deployment guide (`G7: ...`) or with comma-separated
// names of known losses (`cut-off-master: ...`). The sentences are written by hand, in the pages.
import { readFileSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { formatted } from '../support/formatted.mjs';
import { sourceFiles } from '../support/source-files.mjs';

const ROOT = join(import.meta.dirname, '../..');
export const PAGES = ['docs/evaluation/testing.md', 'docs/zh/evaluation/testing.md'];
/** The notes on RocketMQ that define the guarantees. */
const SOURCES = ['docs/protocol/deployment-guide.md', 'docs/protocol/known-losses.md'];
export const read = (path) => readFileSync(`${ROOT}/${path}`, 'utf8');

/** A table row that starts with the name of a guarantee. It captures the name and the second cell. */
const ROW = /^\| `?(G\d+|[a-z0-9]+(?:-[a-z0-9]+)+)`? +\|((?:\\.|[^|\\\n])*)\|.*$/gm;

/** The names of the guarantees in the tables of a page. */
export const namesIn = (page) => [...page.matchAll(ROW)].map(([, name]) => name);

export const guaranteeNames = () => SOURCES.flatMap((path) => namesIn(read(path)));

const NAMES =
  /^(?:known[- ]loss(?:es)?:? )?`?((?:G\d+|[a-z0-9]+(?:-[a-z0-9]+)+)(?:, (?:G\d+|[a-z0-9]+(?:-[a-z0-9]+)+))*)`?(?::|$)/;

/** `name: text` counts in any string, including case tables; a bare name counts only as a test title. */
const TITLED = /\b(?:describe|it|test)(?:\.\w+)*\(\s*$/;

/** Names that titles in a test file begin with: `{ name, title }`. Comments and other texts do not count. */
export function heldBy(text, isData = false) {
  const code = text.replace(/^\s*(?:\/\/|\*|\/\*).*$/gm, '');
  const titles = isData
    ? [...text.matchAll(/^## (.*)$/gm)].map(([, title]) => title)
    : [...code.matchAll(/'((?:[^'\\\n]|\\.)*)'|`((?:[^`\\]|\\.)*)`/g)]
        .map(({ 1: single, 2: template, index }) => ({ title: single ?? template, index }))
        .filter(({ title, index }) => title.includes(': ') || TITLED.test(code.slice(Math.max(0, index - 40), index)))
        .map(({ title }) => title);
  return titles.flatMap((title) => {
    const [, names] = NAMES.exec(title) ?? [];
    return names === undefined ? [] : names.split(', ').map((name) => ({ name, title }));
  });
}

/** name → tests, as `{ file, title }` */
export function testsByName() {
  const files = sourceFiles().filter((file) => /\.(?:spec|e2e)\.ts$|^packages\/.*\/test\/data\/.*\.txt$/.test(file));
  const found = new Map();
  for (const file of files) {
    for (const { name, title } of heldBy(read(file), file.endsWith('.txt'))) {
      found.getOrInsert(name, []).push({ file, title });
    }
  }
  return found;
}

/** Links to the files of these tests, for the page at `path`. */
function linksTo(tests, path) {
  const files = new Set(tests.map(({ file }) => file));
  const labelOf = (file) => posix.basename(file).split('.')[0];
  return [...files].map((file) => `[${labelOf(file)}](${posix.relative(posix.dirname(path), file)})`).join(', ');
}

/**
 * @param tests the result of `testsByName`
 * @returns the page at `path`, with the present tests in the last column of each guarantee
 */
export async function withTests(path, tests) {
  const page = read(path).replace(
    ROW,
    (_, name, sentence) => `| ${name} | ${sentence} | ${linksTo(tests.get(name) ?? [], path)} |`,
  );
  return formatted(path, page);
}

if (import.meta.main) {
  const tests = testsByName();
  for (const path of PAGES) writeFileSync(`${ROOT}/${path}`, await withTests(path, tests));
  const missing = guaranteeNames().filter((name) => !tests.has(name));
  process.stdout.write(`${PAGES.join(', ')}; without a test: ${missing.join(', ') || 'none'}\n`);
}
