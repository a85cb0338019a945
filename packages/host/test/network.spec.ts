import * as net from 'node:net';
import { nodeHost, silentLog, type Connection, type Logger } from '../src';
import { selfSigned } from '../src/node/self-signed';

const { network } = nodeHost(silentLog);

interface Heard {
  text: string;
  closed: Promise<Error | undefined>;
}

function hear(connection: Connection, response?: string): Heard {
  const heard: Heard = { text: '', closed: Promise.resolve(undefined) };
  heard.closed = new Promise((close) => {
    connection.receive({
      data(bytes) {
        heard.text += bytes.toString();
        if (response !== undefined) connection.write(Buffer.from(response));
      },
      close,
    });
  });
  return heard;
}

describe('TLS', () => {
  const { key, cert } = selfSigned();

  it('transfers data, including a response after half-close', async () => {
    const listener = await network.listen(
      { host: '127.0.0.1', port: 0, tls: { key, cert } },
      (one) => void hear(one, 'pong'),
    );
    const client = await network.connect({
      host: 'localhost',
      port: listener.port,
      timeoutMs: 5000,
      tls: { ca: cert },
    });
    const heard = hear(client);
    client.write(Buffer.from('ping'));
    client.end();
    expect(await heard.closed).toBeUndefined();
    expect(heard.text).toBe('pong');
    await listener.close();
  });

  it('rejects an untrusted server, and clients without a required certificate', async () => {
    const tls = { key, cert, ca: cert, requireClientCertificate: true };
    const listener = await network.listen({ host: '127.0.0.1', port: 0, tls }, (one) => void hear(one, 'pong'));
    const target = { host: 'localhost', port: listener.port, timeoutMs: 5000 };
    await expect(network.connect({ ...target, tls: {} })).rejects.toMatchObject({ code: 'CONNECT_FAILED' });
    const bare = hear(await network.connect({ ...target, tls: { ca: cert } }));
    expect(await bare.closed).toMatchObject({ code: 'CONNECTION_CLOSED' });
    const known = await network.connect({ ...target, tls: { ca: cert, key, cert } });
    const heard = hear(known);
    known.write(Buffer.from('ping'));
    known.end();
    await heard.closed;
    expect(heard.text).toBe('pong');
    await listener.close();
  });

  it('closes a plaintext client and keeps listening', async () => {
    const listener = await network.listen(
      { host: '127.0.0.1', port: 0, tls: { key, cert } },
      (one) => void hear(one, 'pong'),
    );
    const plain = await network.connect({ host: 'localhost', port: listener.port, timeoutMs: 5000 });
    const heard = hear(plain);
    plain.write(Buffer.from('not a client hello, whatever it is'));
    await heard.closed;
    const client = await network.connect({
      host: 'localhost',
      port: listener.port,
      timeoutMs: 5000,
      tls: { ca: cert },
    });
    client.destroy();
    await listener.close();
  });
});

describe('connections', () => {
  it('time out if the peer does not respond', async () => {
    // TCP connects, but the TLS handshake gets no response.
    const deaf = net.createServer();
    await new Promise<void>((done) => deaf.listen({ port: 0, host: '127.0.0.1' }, done));
    const { port } = deaf.address() as net.AddressInfo;
    const tls = { rejectUnauthorized: false };
    const connecting = network.connect({ host: '127.0.0.1', port, timeoutMs: 50, tls });
    await expect(connecting).rejects.toMatchObject({ code: 'CONNECT_TIMEOUT' });
    deaf.close();
  });

  it('report a failure as CONNECTION_CLOSED', async () => {
    const server = net.createServer((socket) => socket.on('data', () => socket.resetAndDestroy()));
    await new Promise<void>((done) => server.listen({ port: 0, host: '127.0.0.1' }, done));
    const { port } = server.address() as net.AddressInfo;
    const connection = await network.connect({ host: '127.0.0.1', port, timeoutMs: 5000 });
    const heard = hear(connection);
    connection.write(Buffer.from('x'));
    expect(await heard.closed).toMatchObject({ code: 'CONNECTION_CLOSED', cause: { code: 'ECONNRESET' } });
    server.close();
  });

  it('log what a close handler throws, and stay up', async () => {
    const lines: string[] = [];
    let logged: () => void = () => {};
    const done = new Promise<void>((resolve) => {
      logged = resolve;
    });
    const log: Logger = {
      ...silentLog,
      error: (fields, message) => {
        lines.push(`${message}: ${fields['error']}`);
        return logged();
      },
    };
    const host = nodeHost(log);
    const bang = (): void => {
      throw new Error('injected by the test');
    };
    const listener = await host.network.listen({ host: '127.0.0.1', port: 0 }, (one) =>
      one.receive({ data: () => {}, close: bang }),
    );
    (await network.connect({ host: '127.0.0.1', port: listener.port, timeoutMs: 5000 })).destroy();
    await done;
    expect(lines).toEqual(['a close handler failed: injected by the test']);
    await listener.close();
  });

  it('can end without handlers', async () => {
    let accepted: Connection | undefined;
    const listener = await network.listen({ host: '127.0.0.1', port: 0 }, (one) => {
      accepted = one;
      one.end();
    });
    const client = await network.connect({ host: '127.0.0.1', port: listener.port, timeoutMs: 5000 });
    client.write(Buffer.from('never read'));
    expect(await hear(client).closed).toBeUndefined();
    expect(await hear(accepted as Connection).closed).toBeUndefined();
    await listener.close();
  });
});

describe('bytes that were written', () => {
  it('are released once the kernel accepts them, but not if the connection closes first', async () => {
    const accepted: Connection[] = [];
    const listener = await network.listen({ host: '127.0.0.1', port: 0 }, (one) => void accepted.push(one));
    const client = await network.connect({ host: '127.0.0.1', port: listener.port, timeoutMs: 5000 });
    const { closed } = hear(client);
    await new Promise<void>((taken) => client.write(Buffer.from('ping'), taken));
    let wasTaken = false;
    // Larger than any kernel socket buffer.
    client.write(Buffer.alloc(64 << 20), () => {
      wasTaken = true;
    });
    client.destroy();
    await closed;
    await new Promise((resolve) => setImmediate(resolve));
    expect(wasTaken).toBe(false);
    for (const one of accepted) one.destroy();
    await listener.close();
  });
});
