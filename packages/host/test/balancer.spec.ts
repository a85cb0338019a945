import { connect, type Socket } from 'node:net';
import { silentLog, type Listener } from '../src';
import { NodeNetwork } from '../src/node/network';

const PORTS: Record<string, (network: NodeNetwork) => Promise<Listener>> = {
  connections: (network) =>
    network.listen({ host: '127.0.0.1', port: 0, tls: 'host' }, (one) =>
      one.receive({ data: (bytes) => one.write(bytes), close() {} }),
    ),
  sockets: (network) =>
    network.listenForSockets(
      { host: '127.0.0.1', port: 0 },
      (socket) => void socket.on('error', () => {}).pipe(socket),
    ),
};

describe.each(Object.entries(PORTS))('one connection per address, on a port for %s', (_, listen) => {
  const sockets: Socket[] = [];
  let listener: Listener;

  const start = async (trusted: string): Promise<void> => {
    listener = await listen(new NodeNetwork(silentLog, { trustedProxies: [trusted], maxConnectionsPerAddress: 1 }));
  };
  const isServed = (client?: string, text = 'x'): Promise<boolean> =>
    new Promise((resolve) => {
      const socket = connect(listener.port, '127.0.0.1').on('error', () => {});
      sockets.push(socket.on('data', () => resolve(true)).on('close', () => resolve(false)));
      socket.write(client === undefined ? text : `PROXY TCP4 ${client} 10.0.0.9 ${sockets.length} 1\r\n${text}`);
    });

  afterEach(async () => {
    for (const socket of sockets.splice(0)) socket.destroy();
    await listener.close();
  });

  it('counts clients behind a trusted proxy, including idle ones, until they disconnect', async () => {
    await start('127.0.0.1');
    expect([await isServed('10.0.0.1'), await isServed('10.0.0.2')]).toEqual([true, true]);
    expect([await isServed('10.0.0.1'), await isServed('10.0.0.1', '')]).toEqual([false, false]);
    sockets[0]?.destroy();
    while (!(await isServed('10.0.0.1')));
  });

  it('counts the proxy itself if it sends no client address', async () => {
    await start('127.0.0.1');
    expect([await isServed(), await isServed(), await isServed('10.0.0.1')]).toEqual([true, false, true]);
  });

  it('counts an untrusted peer by its own address', async () => {
    await start('10.0.0.0/8');
    expect([await isServed('10.0.0.1'), await isServed('10.0.0.2')]).toEqual([true, false]);
  });
});
