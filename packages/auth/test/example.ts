import { nodeHost, silentLog } from '@batonmq/host';
import { RemotingClient, RemotingServer, RequestCode, signWith } from '@batonmq/remoting';
import { AccessInterceptor, Directory, readAuthSettings, userRequests } from '../src';

export async function example(): Promise<string[]> {
  const host = nodeHost(silentLog);
  const directory = new Directory();
  directory.createUser('admin', { password: 'secret', userType: 'Super' });
  const guard = new AccessInterceptor(
    host,
    directory,
    readAuthSettings({ authenticationEnabled: true, authorizationEnabled: true }),
  );

  const server = new RemotingServer(host, { host: '127.0.0.1', port: 0 });
  const responses = userRequests(directory, (request) => guard.isSuper(request));
  server.handleDefault((request, peer) => guard.check(request, peer) ?? responses[request.code]?.(request));
  await server.start();

  const address = `127.0.0.1:${server.port}`;
  const list = { code: RequestCode.AUTH_LIST_USER };
  const untrustedPeer = new RemotingClient(host);
  const admin = new RemotingClient(host, {
    sign: signWith(host.checksums, { accessKey: 'admin', secretKey: 'secret' }),
  });
  const rejected = await untrustedPeer.invoke(address, list, 3000);
  const users = await admin.invoke(address, list, 3000);
  await Promise.all([untrustedPeer.stop(), admin.stop(), server.stop()]);
  return [String(rejected.remark), String(users.body)];
}
