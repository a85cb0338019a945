import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from '@swc/core';

it('has an example that starts a proxy', async () => {
  const text = readFileSync(join(__dirname, '../README.md'), 'utf8');
  const [, source = ''] = /```ts\n([\s\S]*?)```/.exec(text) ?? [];
  const { code } = transformSync(source, {
    jsc: { parser: { syntax: 'typescript' }, target: 'esnext' },
    module: { type: 'commonjs' },
  });
  const module = { exports: {} as { example?: (namesrvAddr: string) => Promise<number> } };
  const load = (name: string): unknown => jest.requireActual(name === '@batonmq/proxy-node' ? '../src' : name);
  new Function('module', 'exports', 'require', code)(module, module.exports, load);
  expect(await module.exports.example?.('127.0.0.1:9876')).toBeGreaterThan(0);
});
