import { nodeHost, silentLog } from '@batonmq/host';
import { Requests, internalAddressFallback } from '@batonmq/protocol';
import { RemotingClient, RemotingServer, RequestCode, signWith } from '@batonmq/remoting';
import { AccessInterceptor } from '../src/access-interceptor';
import { Directory } from '../src/directory';

it("assigns a connection to a broker's internal address to the user for whom a node has opened it", async () => {
  const host = nodeHost(silentLog);
  const directory = new Directory();
  directory.createUser('node', { password: 'secret', userType: 'Super' });
  const onUser = jest.fn();
  const options = { authenticationWhitelist: new Set<number>(), authorizationWhitelist: new Set<number>(), onUser };
  const server = new RemotingServer(host, { host: '127.0.0.1', port: 0 });
  server.router.intercept(new AccessInterceptor(host, directory, { ...options, authorizationEnabled: true }).check);
  server.router.handle(Requests.GetBrokerConfig, () => ({
    code: 0,
    body: Buffer.from('brokerIP1=127.0.0.1\nlistenPort=1'),
  }));
  server.handle(RequestCode.HEART_BEAT, (_request, peer) => ({ code: 0, remark: String(peer.user) }));
  await server.start();
  const client = new RemotingClient(host, {
    user: 'tenant',
    sign: signWith(host.checksums, { accessKey: 'node', secretKey: 'secret' }),
    // Without timers, a slow machine cannot miss the grace period.
    fallback: internalAddressFallback({ after: () => () => {} }, () => `127.0.0.1:${server.port}`),
  });
  try {
    expect((await client.invoke('127.0.0.1:1', { code: RequestCode.HEART_BEAT }, 60_000)).remark).toBe('tenant');
    expect(onUser).toHaveBeenNthCalledWith(1, expect.any(String), 'tenant');
  } finally {
    await Promise.all([client.stop(), server.stop()]);
  }
});
