import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from '@swc/core';

describe('the example of the README', () => {
  it('runs and prints the documented output', () => {
    const text = readFileSync(join(__dirname, '../README.md'), 'utf8');
    const [, source] = /```ts\n([\s\S]*?)```/.exec(text) ?? [];
    const [, promised] = /\/\/ (.*)/.exec(source ?? '') ?? [];
    const { code } = transformSync(source ?? '', {
      jsc: { parser: { syntax: 'typescript' }, target: 'esnext' },
      module: { type: 'commonjs' },
    });
    const module = { exports: {} as { example?: () => string } };
    const load = (name: string): unknown => jest.requireActual(name === '@batonmq/message' ? '../src' : name);
    new Function('module', 'exports', 'require', code)(module, module.exports, load);
    expect(module.exports.example?.()).toBe(promised);
  });
});
