import { once } from 'node:events';
import { connect as connectTcp } from 'node:net';
import { Duplex } from 'node:stream';
import { connect as connectTls, type SecureVersion } from 'node:tls';
import { nodeNetwork, silentLog } from '../src';
import { NodeTimeShares } from '../src/node/time-shares';

const host = '127.0.0.1';
const tls = { server: () => ({ mode: 'enforcing', certificate: 'self-signed' }) as const, client: () => undefined };

afterEach(() => jest.restoreAllMocks());

/** Connects to an echo server. Corking `socket` collects TLS records for a single write. */
async function connect(hasUsers: boolean, maxVersion: SecureVersion = 'TLSv1.3') {
  const network = nodeNetwork(silentLog, { tls });
  if (hasUsers) network.enableAccessControl?.();
  const listener = await network.listen({ host, port: 0, tls: 'host' }, (connection) => {
    if (hasUsers) network.identifyConnection?.(connection.remote, 'shop');
    connection.receive({ data: (bytes) => connection.write(Buffer.from(bytes)), close() {} });
  });
  const socket = connectTcp({ host, port: listener.port, allowHalfOpen: true }).on('error', () => {});
  const stream = new Duplex({
    read() {},
    write: (bytes, _encoding, done) => {
      socket.write(bytes);
      return done();
    },
  });
  socket.on('data', (bytes) => stream.push(bytes));
  const client = connectTls({ socket: stream, maxVersion, ecdhCurve: 'auto', rejectUnauthorized: false }).on(
    'error',
    () => {},
  );
  client.write('hello');
  await once(client, 'data');
  await listener.close();
  const echoed: Buffer[] = [];
  client.on('data', (bytes: Buffer) => echoed.push(bytes));
  const finish = async (): Promise<string> => {
    socket.end();
    await once(client, 'end');
    return String(Buffer.concat(echoed));
  };
  return { socket, client, finish };
}

describe.each([true, false])('with users: %s', (hasUsers) => {
  it('closes a connection after an invalid record', async () => {
    const { socket } = await connect(hasUsers);
    socket.write(Buffer.concat([Buffer.of(23, 3, 3, 0, 32), Buffer.alloc(32)]));
    await once(socket, 'end');
    socket.destroy();
  });

  it('responds to all that arrived before the end of the input', async () => {
    const { client, finish } = await connect(hasUsers);
    await new Promise((resolve) => client.write('x'.repeat(4 << 20), resolve));
    expect((await finish()).length).toBe(4 << 20);
  });
});

it('closes a connection that renegotiates', async () => {
  const { socket, client } = await connect(true, 'TLSv1.2');
  const outcome = await new Promise((resolve) => {
    socket.once('end', () => resolve('closed')).once('data', () => resolve('answered'));
    client.renegotiate({}, () => {});
  });
  socket.destroy();
  expect(outcome).toBe('closed');
});

it("decrypts a run of small records in its user's turns, and the handshake in another", async () => {
  const run = jest.spyOn(NodeTimeShares.prototype, 'run');
  const { socket, client, finish } = await connect(true);
  const text = '0123456789'.repeat(50);
  socket.cork();
  for (const digit of text) await new Promise((resolve) => client.write(digit, resolve));
  expect(await finish()).toBe(text);
  const owners = run.mock.calls.map(([owner]) => owner);
  expect(typeof owners[0]).toBe('symbol');
  expect(owners.filter((owner) => owner === 'shop').length).toBeGreaterThan(5);
});

it.each([
  ['in', (flight: Buffer, at: number) => Buffer.concat([flight.subarray(0, at), Buffer.of(22, 3, 3, 60, 0)])],
  ['right after', (flight: Buffer) => Buffer.concat([flight, Buffer.of(22, 3, 3, 0, 40)])],
])('closes a connection that announces more handshake messages %s its Finished record', async (_, alter) => {
  const log = { ...silentLog, info: jest.fn() };
  const network = nodeNetwork(log, { tls });
  network.enableAccessControl?.();
  const accept = jest.fn((connection) => connection.destroy());
  const listener = await network.listen({ host, port: 0, tls: 'host' }, accept);
  const socket = connectTcp({ host, port: listener.port });
  const changeCipher = Buffer.of(20, 3, 3, 0, 1, 1);
  const stream = new Duplex({
    read() {},
    write(bytes: Buffer, _encoding, done) {
      const at = bytes.indexOf(changeCipher);
      socket.write(at < 0 ? bytes : alter(bytes, at + changeCipher.length), done);
    },
  });
  socket.on('data', (bytes) => stream.push(bytes));
  connectTls({ socket: stream, maxVersion: 'TLSv1.2', rejectUnauthorized: false }).on('error', () => {});
  await once(socket, 'close');
  await listener.close();
  expect(accept).not.toHaveBeenCalled();
  expect(JSON.stringify(log.info.mock.calls)).not.toContain('timeout');
});

it('accepts a second ClientHello if it has asked for another key share', async () => {
  jest.replaceProperty(process.getBuiltinModule('node:tls'), 'DEFAULT_ECDH_CURVE', 'P-521');
  const { client, finish } = await connect(true);
  await new Promise((resolve) => client.write('again', resolve));
  expect(await finish()).toBe('again');
});

it('opens a plaintext connection in a turn, with all that it has sent', async () => {
  const network = nodeNetwork(silentLog, { trustedProxies: [] });
  network.enableAccessControl?.();
  const run = jest.spyOn(NodeTimeShares.prototype, 'run');
  const listener = await network.listen({ host, port: 0, tls: 'host' }, (connection) =>
    connection.receive({ data: (bytes) => connection.write(Buffer.from(bytes)), close() {} }),
  );
  const echoed = await connectTcp({ host, port: listener.port }).end('hello').toArray();
  await listener.close();
  expect([echoed.join(''), run.mock.calls.length]).toEqual(['hello', 1]);
});
