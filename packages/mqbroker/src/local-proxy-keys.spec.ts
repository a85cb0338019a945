import { accessConfig, defaultsOf } from '@batonmq/config';
import { localProxyKeys, type BrokerKeys } from './local-proxy-keys';

it("a proxy in a broker listens on the broker's bindAddress, unless its file has one", () => {
  const broker = { ...defaultsOf(accessConfig), bindAddress: '127.0.0.1' } as BrokerKeys;
  expect(localProxyKeys(new Map(), broker).get('bindAddress')).toBe('127.0.0.1');
  expect(localProxyKeys(new Map([['bindAddress', '10.0.0.1']]), broker).get('bindAddress')).toBe('10.0.0.1');
});

it("a proxy in a broker serves the broker's cluster, although the distribution's file names the default one", () => {
  const broker = { ...defaultsOf(accessConfig), brokerClusterName: 'Pay' } as BrokerKeys;
  const file = new Map([['rocketMQClusterName', 'DefaultCluster']]);
  expect(localProxyKeys(file, broker).get('rocketMQClusterName')).toBe('Pay');
});
