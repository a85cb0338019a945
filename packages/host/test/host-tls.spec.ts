import { nodeHost, nodeNetwork, silentLog, type Connection } from '../src';
import { checkClientTls } from '../src/node/tls-support';
import { selfSigned } from '../src/node/self-signed';
import type { HostTlsServer, ListenAddress } from '../src/host';
import type { NetworkOptions } from '../src/node/network';

/** The response of an echo server with `tls: 'host'`; undefined if it closes the connection. */
async function invoke(network: ReturnType<typeof nodeNetwork>, port: number, how: 'tls' | 'plain', text = 'ping') {
  const connection = await network.connect({
    host: '127.0.0.1',
    port,
    timeoutMs: 30_000,
    ...(how === 'tls' ? { tls: { rejectUnauthorized: false } } : {}),
  });
  return heard(connection, text);
}

function heard(connection: Connection, text: string | Buffer): Promise<string | undefined> {
  return new Promise((resolve) => {
    connection.receive({
      data: (bytes) => {
        resolve(String(bytes));
        connection.end();
      },
      close: () => resolve(undefined),
    });
    connection.write(Buffer.from(text));
  });
}

async function serve(options: NetworkOptions, more: Pick<ListenAddress, 'plainFrom'> = {}) {
  const network = nodeNetwork(silentLog, options);
  const listener = await network.listen({ host: '127.0.0.1', port: 0, tls: 'host', ...more }, (connection) => {
    connection.receive({
      data: (bytes) => connection.write(Buffer.from(`${bytes} from ${connection.remote}`)),
      close() {},
    });
  });
  return { network, listener, port: listener.port };
}

const tlsOf = (mode: HostTlsServer['mode'], certificate: HostTlsServer['certificate'] = 'self-signed') => ({
  server: () => ({ mode, certificate }),
  client: () => ({ rejectUnauthorized: false }),
});

describe('a listener with host TLS settings', () => {
  it.each<[HostTlsServer['mode'], boolean, boolean]>([
    ['disabled', true, false],
    ['permissive', true, true],
    ['enforcing', false, true],
  ])('%s', async (mode, plain, secure) => {
    const { network, listener, port } = await serve({ tls: tlsOf(mode) });
    expect((await invoke(network, port, 'plain')) !== undefined).toBe(plain);
    expect(
      await invoke(network, port, 'tls').then(
        (response) => response !== undefined,
        () => false,
      ),
    ).toBe(secure);
    await listener.close();
  });

  it.each([
    ['127.0.0.1', [], true],
    ['10.9.8.7', [], false],
    ['10.9.8.7', ['127.0.0.1'], true],
    ['127.0.0.1', ['127.0.0.1'], false],
  ])('enforcing except for %s, with proxies %j, accepts plaintext: %s', async (named, trustedProxies, isTaken) => {
    const plainFrom = (remote: string): boolean => remote.startsWith(`${named}:`);
    const { network, listener, port } = await serve({ tls: tlsOf('enforcing'), trustedProxies }, { plainFrom });
    const response = await invoke(network, port, 'plain', 'PROXY TCP4 10.9.8.7 10.0.0.1 4660 10912\r\nping');
    await listener.close();
    expect(response !== undefined).toBe(isTaken);
  });

  it('uses a new certificate for new connections and keeps existing connections open', async () => {
    let certificate: HostTlsServer['certificate'] = 'self-signed';
    const { network, listener, port } = await serve({
      tls: { server: () => ({ mode: 'permissive', certificate }), client: () => undefined },
    });
    const old = await network.connect({
      host: '127.0.0.1',
      port,
      timeoutMs: 30_000,
      tls: { rejectUnauthorized: false },
    });
    const texts: string[] = [];
    let arrived = (): void => {};
    old.receive({
      data: (bytes) => {
        texts.push(String(bytes));
        return arrived();
      },
      close() {},
    });
    const say = (text: string) =>
      new Promise<void>((resolve) => {
        arrived = resolve;
        old.write(Buffer.from(text));
      });
    await say('one');
    certificate = undefined;
    await expect(invoke(network, port, 'tls')).rejects.toMatchObject({ code: 'CONNECT_FAILED' });
    await say('two');
    expect(texts.map((text) => text.slice(0, 3))).toEqual(['one', 'two']);
    old.destroy();
    await listener.close();
  });

  it('accepts PROXY headers only from trusted proxies, also before TLS', async () => {
    const header = Buffer.from('PROXY TCP4 10.9.8.7 10.0.0.1 4660 10911\r\n');
    const say = async (trustedProxies: string[], pieces: readonly Buffer[]) => {
      const { network, listener, port } = await serve({ tls: tlsOf('permissive'), trustedProxies });
      const connection = await network.connect({ host: '127.0.0.1', port, timeoutMs: 30_000 });
      for (const piece of pieces.slice(0, -1)) {
        connection.write(piece);
        await new Promise(setImmediate);
      }
      const response = await heard(connection, pieces.at(-1) as Buffer);
      await listener.close();
      return response;
    };
    expect(await say(['127.0.0.0/8'], [Buffer.concat([header, Buffer.from('hello')])])).toBe(
      'hello from 10.9.8.7:4660',
    );
    expect(await say(['127.0.0.1'], [header.subarray(0, 9), header.subarray(9), Buffer.from('hello')])).toBe(
      'hello from 10.9.8.7:4660',
    );
    expect(await say(['10.0.0.0/8', '::1'], [header, Buffer.from('hello')])).toMatch(/^hello from 127\.0\.0\.1:/);
    expect(await say([], [Buffer.from(`PROXY ${'x'.repeat(200)}`)])).toBeUndefined();
  });

  it('enforces per-address and total connection limits, counting only open connections', async () => {
    for (const limits of [{ maxConnections: 2 }, { maxConnectionsPerAddress: 2 }]) {
      const { network, listener, port } = await serve(limits);
      const open = () => network.connect({ host: '127.0.0.1', port, timeoutMs: 30_000 });
      const first = await open();
      const second = await open();
      const third = await open();
      expect(await heard(second, 'x')).toBeDefined();
      expect(await heard(third, 'x')).toBeUndefined();
      first.destroy();
      let response: string | undefined;
      while (response === undefined) response = await heard(await open(), 'x');
      await listener.close();
    }
  });

  it('fails to start if TLS is enforced without a certificate', async () => {
    const tls = { server: () => ({ mode: 'enforcing', certificate: undefined }) as const, client: () => undefined };
    await expect(serve({ tls })).rejects.toThrow('set tls.server.certPath and tls.server.keyPath');
  });

  it.each([
    ['a key that is not PEM', { key: 'DER' }, 'openssl pkey -inform DER'],
    ['a certificate that is not PEM', { cert: 'DER' }, 'openssl x509 -inform DER'],
    ['CAs that are not PEM', { ca: 'JKS' }, 'trustCertPath contains no PEM certificate'],
  ])('rejects %s on both sides, and says how to fix it', async (_what, damage, message) => {
    const options = { ...selfSigned(), ...damage };
    await expect(serve({ tls: tlsOf('permissive', options) })).rejects.toThrow(message);
    expect(() => checkClientTls(options)).toThrow(message);
  });

  it('rejects a client certificate without a key', () => {
    expect(() => checkClientTls({ cert: selfSigned().cert })).toThrow('tls.client.keyPath');
  });

  it('fails to start with an invalid certificate, and ignores an invalid replacement', async () => {
    const broken = { cert: 'no certificate', key: 'no key' };
    await expect(serve({ tls: tlsOf('permissive', broken) })).rejects.toMatchObject({ code: 'NETWORK' });
    const mixed = { cert: selfSigned().cert, key: selfSigned().key };
    await expect(serve({ tls: tlsOf('permissive', mixed) })).rejects.toThrow('the key belongs to another certificate');
    let certificate: HostTlsServer['certificate'] = 'self-signed';
    const tls = { server: () => ({ mode: 'enforcing', certificate }) as const, client: () => undefined };
    const { network, listener, port } = await serve({ tls });
    expect(await invoke(network, port, 'tls')).toBeDefined();
    certificate = broken;
    expect(await invoke(network, port, 'tls')).toBeDefined();
    await listener.close();
  });

  it('uses plaintext if the host has no TLS settings', async () => {
    const { network } = nodeHost(silentLog);
    const listener = await network.listen({ host: '127.0.0.1', port: 0, tls: 'host' }, (one) => one.end());
    const connection = await network.connect({
      host: '127.0.0.1',
      port: listener.port,
      timeoutMs: 30_000,
      tls: 'host',
    });
    expect(await heard(connection, 'x')).toBeUndefined();
    await listener.close();
  });
});
