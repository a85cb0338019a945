import { defaultsOf } from '@batonmq/config';
import { silentLimits } from '@batonmq/host/internals';
import { World } from '@batonmq/simulator';
import { Proxy } from '../src';
import { codecOf, pathOf } from '../src/grpc/service';
import { proxyConfig, type ProxySettings } from '../src/settings';
import { FakeCall, FakeTransport } from './fake-transport';

it('admits acks, routes and heartbeats while sends fill the memory, and counts the rejections', () => {
  const config = { ...(defaultsOf(proxyConfig) as ProxySettings), namesrvAddr: 'silent:9876' };
  const transport = new FakeTransport();
  const host = { ...new World({ seed: 1 }).machine('proxy').boot(), limits: silentLimits(0) };
  new Proxy(host, config, { transport: transport.create });
  const start = (name: string): void => {
    const method = transport.methods.get(pathOf(name));
    if (method?.requestStream !== false) throw new Error(`${name} is not unary`);
    void method.respond(new FakeCall(3000, () => {}), codecOf(`${name}Request`).encode({ topic: { name: 'T' } }));
  };
  for (let count = 0; count < 10_000 && host.limits.counts().length === 0; count++) start('SendMessage');
  for (const name of ['AckMessage', 'QueryRoute', 'Heartbeat']) start(name);
  expect(host.limits.counts()).toEqual([{ limit: 'memory.requests', user: '', count: 1 }]);
});
