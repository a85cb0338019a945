import { FakeConnection, FakeHost, settle, stateOf } from '../test/fakes';
import { AddressFallback } from './address-fallback';
import { RemotingClient } from './client';

const ADDRESS = 'broker:1';
const REQUEST = { code: 1 };
const CONNECT_TIMEOUT_MS = 3000;

let host: FakeHost;
let client: RemotingClient;
beforeEach(() => {
  host = new FakeHost();
  client = new RemotingClient(host);
});

it("connects with the host's TLS, within the shorter of the call's timeout and its own", async () => {
  const connect = jest.spyOn(host.network, 'connect');

  void client.invoke('a:1', REQUEST, CONNECT_TIMEOUT_MS - 1);
  void client.invoke('b:1', REQUEST, CONNECT_TIMEOUT_MS + 1);
  await client.oneway('c:1', REQUEST);

  expect(connect.mock.calls.flat()).toMatchObject([
    { timeoutMs: CONNECT_TIMEOUT_MS - 1, tls: 'host' },
    { timeoutMs: CONNECT_TIMEOUT_MS },
    { timeoutMs: CONNECT_TIMEOUT_MS },
  ]);
});

it('resolves host names ahead of their use', () => {
  const resolveAhead = jest.fn();
  host.network.resolveAhead = resolveAhead;

  client.resolveAhead([ADDRESS]);

  expect(resolveAhead).toHaveBeenCalledWith('broker');
});

it('does not keep a connection that has closed before its first use', async () => {
  const closed = new FakeConnection();
  closed.destroy();
  jest.spyOn(host.network, 'connect').mockResolvedValueOnce(closed);
  await expect(client.oneway(ADDRESS, REQUEST)).rejects.toMatchObject({ code: 'CONNECTION_CLOSED' });

  await client.oneway(ADDRESS, REQUEST);

  expect(host.dialed).toMatchObject([{ sent: [REQUEST] }]);
});

it('closes a connection to a second address that is verified after the client has stopped', async () => {
  const verify = () => client.stop().then(() => true);
  const fallback = new AddressFallback(host.timers, { appliesTo: () => true, lookup: () => 'private:1', verify });
  client = new RemotingClient(host, { fallback });
  jest.spyOn(host.network, 'connect').mockRejectedValueOnce(new Error('refused'));

  const sending = stateOf(client.oneway(ADDRESS, REQUEST));

  expect(await sending()).toBe('CONNECTION_CLOSED');
  expect(host.dialed).toMatchObject([{ state: 'ended', sent: [] }]);
});

it.each([
  ['is draining', () => client.closeAddress(ADDRESS, REQUEST)],
  ['was lost', () => host.dialed[0]?.destroy()],
])('opens only one successor of a connection that %s, even if the address is closed meanwhile', async (_case, end) => {
  await client.oneway(ADDRESS, REQUEST);
  end();

  void client.oneway(ADDRESS, REQUEST);
  client.closeAddress(ADDRESS);
  void client.oneway(ADDRESS, REQUEST);
  await settle();

  expect(host.dialed).toHaveLength(2);
});
