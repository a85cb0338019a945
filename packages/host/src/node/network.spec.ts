import { promises as dns } from 'node:dns';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { nodeHost, silentLog } from '..';
import { selfSigned } from '../internals';

it.each(['plain', 'TLS'])('resets a %s connection on request', async (kind) => {
  const isPlain = kind === 'plain';
  const server = isPlain ? createServer() : createTlsServer(selfSigned());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const accepted = once(server, isPlain ? 'connection' : 'secureConnection');
  const target = { host: '127.0.0.1', port: (server.address() as AddressInfo).port, timeoutMs: 60_000 };
  const { network } = nodeHost(silentLog);
  const connection = await network.connect(isPlain ? target : { ...target, tls: { rejectUnauthorized: false } });
  const [socket] = (await accepted) as [Socket];
  socket.write('x');
  const reason = new Error('silent');
  const failed = once(socket.resume(), 'error');
  const closed = new Promise((close) => connection.receive({ data: () => connection.destroy(reason, 'reset'), close }));
  expect(await failed).toMatchObject([{ code: 'ECONNRESET' }]);
  expect(await closed).toBe(reason);
  server.close();
});

it('connects with TLS to the second address of a name if the first one refuses', async () => {
  const server = createTlsServer(selfSigned(), (socket) => socket.on('error', () => {}));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const addresses = ['127.0.0.2', '127.0.0.1'].map((address) => ({ address, family: 4 }));
  const lookup = jest.spyOn(dns, 'lookup').mockResolvedValue(addresses as never);
  const target = { host: 'broker.test', port, timeoutMs: 60_000, tls: { rejectUnauthorized: false } };
  const connection = await nodeHost(silentLog).network.connect(target);
  expect(connection.remote).toBe(`127.0.0.1:${port}`);
  lookup.mockRestore();
  connection.destroy();
  server.close();
});
