import { once } from 'node:events';
import { createServer, connect, type AddressInfo } from 'node:net';
import { silentLog } from '../src/index';
import { NodeConnection } from '../src/node/connection';

it.each([
  [undefined, 'end'],
  ['reset', 'ECONNRESET'],
] as const)('a connection that is ended with %s delivers its data, and then %s', async (how, expected) => {
  const server = createServer((socket) => {
    const connection = new NodeConnection(socket, silentLog);
    connection.write(Buffer.from('last'));
    // After the client has read the data: libuv reports a reset that arrives together with it as a normal end.
    socket.once('data', () => connection.end(how)).resume();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [data] = await once(client, 'data');
  client.write('read');
  const outcome = await once(client, 'end').then(
    () => 'end',
    ({ code }: NodeJS.ErrnoException) => code,
  );
  client.destroy();
  server.close();
  expect([String(data), outcome]).toEqual(['last', expected]);
});
