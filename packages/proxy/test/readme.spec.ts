import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from '@swc/core';
import type { Host } from '@batonmq/host';
import type { Proxy, ProxyOptions } from '../src';
import { FakeCluster } from './fake-cluster';
import { FakeTransport } from './fake-transport';

it('has an example that starts a proxy', async () => {
  const text = readFileSync(join(__dirname, '../README.md'), 'utf8');
  const [, source = ''] = /```ts\n([\s\S]*?)```/.exec(text) ?? [];
  const { code } = transformSync(source, {
    jsc: { parser: { syntax: 'typescript' }, target: 'esnext' },
    module: { type: 'commonjs' },
  });
  const module = { exports: {} as { example: (host: Host, transport: ProxyOptions['transport']) => Promise<Proxy> } };
  const load = (name: string): unknown => jest.requireActual(name === '@batonmq/proxy' ? '../src' : name);
  new Function('module', 'exports', 'require', code)(module, module.exports, load);

  const { proxyHost, world } = new FakeCluster(1, {});
  const transport = new FakeTransport();
  let proxy: Proxy | undefined;
  void module.exports.example(proxyHost, transport.create).then((started) => {
    proxy = started;
  });
  await world.run(10_000, () => proxy !== undefined);
  expect(transport.isStarted).toBe(true);
  expect(proxy?.port).toBe(8081);
  void proxy?.stop();
  await world.run(10_000);
});
