import { networkInterfaces } from 'node:os';
import { nodeNetwork, silentLog, textOf } from '../src';
import { resolveServers } from '../src/resolve';

const hasIpv6 = Object.values(networkInterfaces()).some((list) => list?.some(({ address }) => address === '::1'));
const network = nodeNetwork(silentLog);

(hasIpv6 ? it : it.skip).each([
  [{ host: '0.0.0.0' }, '::1'],
  [{ host: '0.0.0.0' }, '127.0.0.1'],
  [{ host: '[::1]' }, '::1'],
])('a listener on %j accepts %s (needs IPv6)', async (bind, host) => {
  let accepted: (remote: string) => void;
  const remote = new Promise<string>((resolve) => {
    accepted = resolve;
  });
  const listener = await network.listen({ ...bind, port: 0 }, (connection) => {
    accepted(connection.remote);
    connection.receive({ data: () => {}, close: () => {} });
  });
  const client = await network.connect({ host, port: listener.port, timeoutMs: 30_000 });
  expect(await remote).toBe(client.local);
  client.destroy();
  await listener.close();
});

it.each([
  [
    ['fd00::1', '10.0.0.2', '10.0.0.1', '10.0.0.2'],
    ['10.0.0.1:9', '10.0.0.2:9'],
  ],
  [
    ['fd00::2', 'fd00::1'],
    ['fd00::1:9', 'fd00::2:9'],
  ],
])('the records %j are the servers %j', async (records, servers) => {
  expect(await resolveServers({ resolve: async () => records }, 'name:9')).toEqual(servers);
});

it('reports the connection error of each address of a name', () => {
  expect(textOf(new AggregateError([new Error('refused'), new Error('unreachable')]))).toBe('refused; unreachable');
});
