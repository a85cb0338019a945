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
