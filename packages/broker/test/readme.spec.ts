import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { transformSync } from '@swc/core';

/** Loads the first example of a README in this package. Its first comment states its output. */
function loadExample(readme: string): { example: (...args: unknown[]) => unknown; promised: string } {
  const text = readFileSync(join(__dirname, '..', readme), 'utf8');
  const source = /```ts\n([\s\S]*?)```/.exec(text)![1]!;
  const promised = /\/\/ (.*)/.exec(source)![1]!;
  const { code } = transformSync(source, {
    jsc: { parser: { syntax: 'typescript' }, target: 'esnext' },
    module: { type: 'commonjs' },
  });

  const module = { exports: {} as { example: (...args: unknown[]) => unknown } };
  const load = (name: string): unknown => jest.requireActual(name === '@batonmq/broker' ? '../src' : name);
  new Function('module', 'exports', 'require', code)(module, module.exports, load);
  return { example: module.exports.example, promised };
}

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(`${tmpdir()}/broker-readme-`);
});
afterEach(() => rmSync(directory, { recursive: true }));

it("the broker's example produces the documented output", async () => {
  const { example, promised } = loadExample('README.md');
  expect(await example(directory)).toBe(promised);
});

it('the example of pop produces the documented output', async () => {
  const { example, promised } = loadExample('src/capabilities/pop/README.md');
  const properties = new Map([
    ['listenPort', '0'],
    ['bindAddress', '127.0.0.1'],
    ['storePathRootDir', directory],
    ['mappedFileSizeCommitLog', '1048576'],
  ]);
  expect(await example(properties, 'SELF_TEST_TOPIC')).toBe(promised);
});

it('the example of SQL filters produces the documented output', () => {
  const { example, promised } = loadExample('src/capabilities/sql/README.md');
  expect(example()).toBe(promised);
});
