import { defaultsOf } from '@batonmq/config';
import { World } from '@batonmq/simulator';
import { Proxy } from '../src';
import { codecOf, pathOf } from '../src/grpc/service';
import { proxyConfig, type ProxySettings } from '../src/settings';
import { FakeCall, FakeTransport } from './fake-transport';

it('admits an ack while other calls fill their limit, and counts the rejections', () => {
  const config = { ...(defaultsOf(proxyConfig) as ProxySettings), namesrvAddr: 'silent:9876' };
  const transport = new FakeTransport();
  const proxy = new Proxy(new World({ seed: 1 }).machine('proxy').boot(), config, { transport: transport.create });
  const start = (name: string): void => {
    const method = transport.methods.get(pathOf(name));
    if (method?.requestStream !== false) throw new Error(`${name} is not unary`);
    void method.respond(new FakeCall(3000, () => {}), codecOf(`${name}Request`).encode({ topic: { name: 'T' } }));
  };
  for (let count = 0; count <= 10_000; count++) start('QueryRoute');
  start('AckMessage');
  expect(proxy.memory.rejections).toBe(1);
});
