// The suites in e2e/suites/examples run these source files, so the guides may show only code that they contain.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { test } from 'node:test';
import { stableExports } from '../support/stable-exports.mjs';

const read = (file) => readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');
const SPRING = 'e2e/programs/java/spring-boot-starter-2.3.6';
const SOURCES = {
  ts: ['shop', 'service', 'recipes'].map((name) => read(`e2e/suites/examples/${name}.ts`)).join(''),
  java: read(`${SPRING}/batonmq/e2e/Shop.java`),
  properties: read(`${SPRING}/shop.properties`),
  xml: read(`${SPRING}/pom.xml`),
};

/** Whole lines without their indentation, which the page reduces. */
const linesOf = (text) => `\n${text.trim().replace(/^ +/gm, '')}\n`;

/** The code blocks of a page that are not consecutive lines of the source file in their language. */
const untestedBlocksOf = (page) =>
  [...page.matchAll(/^```(\w*)\n([^]*?)^```/gm)]
    .filter(([, language, code]) => !linesOf(SOURCES[language] ?? '').includes(linesOf(code)))
    .map(([block]) => block);

const page = read('docs/applications/send-and-consume.md');

test('every code block of the application guide is quoted from a tested file', () => {
  assert.deepEqual(untestedBlocksOf(page), []);
});

test('an edited example is noticed in each language', () => {
  const edited = page
    .replace('maxRetries: 3', 'maxRetries: 4')
    .replace('maxReconsumeTimes = 3', 'maxReconsumeTimes = 4')
    .replace('group=shop', 'group=sho');
  assert.equal(untestedBlocksOf(edited).length, 3);
});

test('the outbox guide quotes a tested program', () => {
  const [, code] = /^```ts\n([^]*?)^```/m.exec(read('docs/applications/outbox.md'));
  assert.ok(read('examples/outbox/place-order.ts').includes(code));
});

test('every program of the composing guide is a tested file', () => {
  const programs = readdirSync(new URL('../../examples/compose', import.meta.url))
    .filter((file) => /(?<!\.test)\.ts$/.test(file))
    .map((file) => read(`examples/compose/${file}`));
  const shown = [...read('docs/applications/composing.md').matchAll(/^```ts\n([^]*?)^```/gm)].map(([, code]) => code);
  assert.deepEqual(shown.sort(), programs.sort());
});

test('the composing guide and the README import only stable values, and nothing from /internals', () => {
  const stable = stableExports();
  const pages = read('docs/applications/composing.md') + read('README.md');
  const imports = [...pages.matchAll(/\{([^{}]+)\} from '@batonmq\/([\w/-]+)'/g)];
  assert.notEqual(imports.length, 0);
  for (const [line, list, entry] of imports) {
    const promised = stable.get(entry);
    assert.ok(promised, line);
    const values = list.replace(/type \w+/g, '').match(/\w+/g) ?? [];
    assert.ok(promised === 'all' || values.every((name) => promised.includes(name)), line);
  }
});
