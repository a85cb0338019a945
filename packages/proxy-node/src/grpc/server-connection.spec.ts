import { Duplex } from 'node:stream';
import { nodeHost, silentLog } from '@batonmq/host';
import { MemoryBudget } from './memory-budget';
import { ServerConnection } from './server-connection';

it('is charged for what closed calls have left in its socket, until that closes', async () => {
  const socket = new Duplex({ read() {}, write() {} });
  const deps = { host: nodeHost(silentLog), methods: new Map(), maxMessageBytes: 1, idleMs: 60_000 };
  const connection = new ServerConnection({ ...deps, budget: new MemoryBudget(silentLog, 8 << 20) }, socket);
  socket.write(Buffer.alloc(1 << 20));
  connection.callClosed();
  const { bytes } = connection;
  connection.close();
  await connection.closed;
  expect([bytes >> 20, connection.bytes]).toEqual([1, 0]);
});
