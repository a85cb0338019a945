// Generates docs/promises.md, which maps guarantees to tests. A test covers a guarantee if its name starts with the
// number from the deployment guide (`G7: ...`) or with comma-separated names of known losses (`cut-off-master: ...`).
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { format, resolveConfig } from 'prettier';
import { sourceFiles } from '../support/source-files.mjs';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
export const PAGE = 'docs/promises.md';
const GUIDE = 'docs/protocol/deployment-guide.md';
const LOSSES = 'docs/protocol/known-losses.md';
/** A path relative to the generated page. */
const linkTo = (path) => path.replace('docs/', '');
const read = (path) => readFileSync(`${ROOT}/${path}`, 'utf8');

/** Rows of the table of a page, whose first cell is a name: `[name, ...cells]`. */
export const rowsOf = (page) =>
  page
    .split('\n')
    .filter((line) => /^\| (?:G\d+|`[a-z0-9-]+`) \|/.test(line))
    .map((line) =>
      line
        .slice(1, -1)
        .split(/(?<!\\)\|/)
        .map((cell) => cell.trim().replace(/^`([^`]*)`$/, '$1')),
    );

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
      found.set(name, [...(found.get(name) ?? []), { file, title }]);
    }
  }
  return found;
}

const testsCell = (tests = []) =>
  tests.length === 0
    ? '**none yet**'
    : [...new Set(tests.map(({ file }) => `[${file.split('/').at(-1)}](../${file})`))].join(', ');

/** @returns the page and the guarantees that have no test */
export async function promisesPage() {
  const tests = testsByName();
  const guide = rowsOf(read(GUIDE));
  const losses = rowsOf(read(LOSSES));
  const table = (rows, textAt) =>
    rows.map((row) => `| ${row[0]} | ${row[textAt]} | ${testsCell(tests.get(row[0]))} |`).join('\n');
  const missing = [...guide, ...losses].map(([name]) => name).filter((name) => !tests.has(name));
  const text = `<!-- Written by tools/docs/promises.mjs from the names of tests; do not edit. -->

# Guarantees and their tests

${guide.length} guarantees of RocketMQ's [deployment guide](${linkTo(GUIDE)}) and ${losses.length} [known losses](${linkTo(LOSSES)}) of the
reference, which must not happen here. ${missing.length === 0 ? 'Each has a test named after it.' : `Without a test of their name: ${missing.join(', ')}.`}

## The deployment guide

| # | expected behaviour | tests |
|---|---|---|
${table(guide, 2)}

## Known losses

| name | what must hold | tests |
|---|---|---|
${table(losses, 3)}
`;
  const options = await resolveConfig(`${ROOT}/${PAGE}`);
  return { page: await format(text, { ...options, parser: 'markdown' }), missing };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const { page, missing } = await promisesPage();
  writeFileSync(`${ROOT}/${PAGE}`, page);
  process.stdout.write(`${PAGE}; without a test: ${missing.join(', ') || 'none'}\n`);
}
