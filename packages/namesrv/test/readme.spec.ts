import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { transformSync } from '@swc/core';

describe('the example of the README', () => {
  it('runs and produces the documented output', async () => {
    const text = readFileSync(join(__dirname, '../README.md'), 'utf8');
    const [, source] = /```ts\n([\s\S]*?)```/.exec(text) ?? [];
    const [, promised] = /\/\/ (.*)/.exec(source ?? '') ?? [];
    const { code } = transformSync(source ?? '', {
      jsc: { parser: { syntax: 'typescript' }, target: 'esnext' },
      module: { type: 'commonjs' },
    });
    const directory = mkdtempSync(`${tmpdir()}/namesrv-readme-`);
    const module = { exports: {} as { example?: (path: string) => Promise<string> } };
    const load = (name: string): unknown => jest.requireActual(name === '@batonmq/namesrv' ? '../src' : name);
    new Function('module', 'exports', 'require', code)(module, module.exports, load);
    expect(await module.exports.example?.(`${directory}/kvConfig.json`)).toBe(promised);
    rmSync(directory, { recursive: true });
  });
});
