import { readConfig } from './read-config';
import { networkConfig } from './schemas';
import { verifiesServers } from './tls-checks';

const TRUST = { 'tls.client.trustCertPath': '/ca.crt' };

it.each([
  [{}, false],
  [TRUST, true],
  [{ ...TRUST, 'tls.test.mode.enable': 'false' }, true],
  [{ ...TRUST, 'tls.test.mode.enable': 'true' }, false],
  [{ ...TRUST, 'tls.client.authServer': 'false' }, false],
  [{ 'tls.client.authServer': 'true' }, true],
])('with %j, servers are verified: %s', (keys, expected) => {
  const { values } = readConfig(networkConfig, new Map(Object.entries(keys)), 'x.conf');
  expect(verifiesServers(values)).toBe(expected);
});
