import { defaultsOf } from '@batonmq/config';
import { proxyConfig } from '../src';
import { Messaging } from '../src/messaging';
import { FakeCluster } from './fake-cluster';

it('a proxy is ready while it knows a master, even before the first client request', async () => {
  const cluster = new FakeCluster(1, {});
  const config = { ...defaultsOf(proxyConfig), namesrvAddr: 'namesrv:9876' };
  const messaging = new Messaging(cluster.proxyHost, config, () => 8081);
  const probe = async (): Promise<string | undefined> => {
    const response = messaging.notReady();
    await cluster.world.run(5000);
    return response;
  };
  expect(await probe()).toMatch(/no broker/);
  cluster.master = 'one';
  expect(await probe()).toBeUndefined();
  cluster.master = undefined;
  await probe();
  expect(await probe()).toMatch(/no broker/);
});
