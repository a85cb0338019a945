import { brokerAddresses } from './broker-addresses';

it.each([
  ['the default', '0.0.0.0', '10.0.0.1', '10.1.0.1', '0.0.0.0', '10.1.0.1'],
  ['one interface', '10.0.0.1', '10.0.0.1', '10.0.0.1', '10.0.0.1', '10.0.0.1'],
  ['a replication network', '10.0.0.1', '10.0.0.1', '10.1.0.1', '10.1.0.1', '10.1.0.1'],
  ['NAT', '10.0.0.1', '192.0.2.1', '192.0.2.1', '10.0.0.1', '192.0.2.1'],
  ["loopback and the machine's address", '127.0.0.1', '127.0.0.1', '10.0.0.1', '127.0.0.1', '127.0.0.1'],
])('binds and advertises the HA port with %s', (_name, bindAddress, brokerIP1, brokerIP2, haBindAddress, haHost) => {
  const config = { bindAddress, brokerIP1, brokerIP2, listenPort: 10911, haListenPort: 0 };
  expect(brokerAddresses(config)).toMatchObject({ haBindAddress, haAddress: `${haHost}:10912` });
  expect(brokerAddresses({ ...config, haBindAddress: '::' })).toMatchObject({ haBindAddress: '::', haHost: brokerIP2 });
});
