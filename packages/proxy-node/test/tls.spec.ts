import { X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import type { TLSSocket } from 'node:tls';
import { nodeHost, nodeNetwork, silentLog, type Host, type TlsServerOptions } from '@batonmq/host';
import { selfSigned, type HostTlsServer } from '@batonmq/host/internals';
import { RawGrpcClient } from './raw-grpc-client';
import { standaloneProxy } from './standalone-proxy';

const node = selfSigned();
const member = selfSigned();
const untrustedPeer = selfSigned();
const own = selfSigned();
const membersOnly: HostTlsServer = {
  mode: 'enforcing',
  certificate: { ...node, ca: member.cert, requireClientCertificate: true },
};

const hostWith = (server: HostTlsServer, maxConnections = 100): Host => ({
  ...nodeHost(silentLog),
  network: nodeNetwork(silentLog, { tls: { server: () => server, client: () => undefined }, maxConnections }),
});

const nameOf = ({ cert }: TlsServerOptions): string => new X509Certificate(cert).fingerprint256;

/** @returns the server's certificate; undefined if the call was not served */
async function shownAt(port: number, identity?: TlsServerOptions): Promise<string | undefined> {
  const client = new RawGrpcClient('https', port, identity && { cert: identity.cert, key: identity.key });
  if (!(await client.isServed())) return undefined;
  return (client.session.socket as TLSSocket).getPeerCertificate().fingerprint256;
}

describe.each(['grpc', 'remoting'] as const)('5.x clients at the %s port', (which) => {
  it.each([
    { mode: 'disabled', plain: true, tls: false },
    { mode: 'permissive', plain: true, tls: true },
    { mode: 'enforcing', plain: false, tls: true },
  ] as const)('with TLS $mode are served in plain text: $plain, with TLS: $tls', async ({ mode, plain, tls }) => {
    const port = (await standaloneProxy(hostWith({ mode, certificate: node })))[which];
    expect(await new RawGrpcClient('http', port).isServed()).toBe(plain);
    expect(await shownAt(port)).toBe(tls ? nameOf(node) : undefined);
  });

  it('need a client certificate if the host requires one', async () => {
    const port = (await standaloneProxy(hostWith(membersOnly)))[which];
    expect([await shownAt(port), await shownAt(port, untrustedPeer)]).toEqual([undefined, undefined]);
    expect(await shownAt(port, member)).toBe(nameOf(node));
  });

  it.each(['http', 'https'] as const)('free their connection slot on disconnect: %s', async (scheme) => {
    const port = (await standaloneProxy(hostWith({ mode: 'permissive', certificate: node }, 1)))[which];
    for (let served = 0; served < 3;) {
      const client = new RawGrpcClient(scheme, port);
      if (await client.isServed()) served += 1;
      client.session.destroy();
    }
  });
});

describe('a proxy-specific certificate', () => {
  const directory = mkdtempSync(`${tmpdir()}/proxy-tls-`);
  const files = { tlsTestModeEnable: false, tlsCertPath: `${directory}/cert`, tlsKeyPath: `${directory}/key` };
  const write = ({ cert, key }: TlsServerOptions): void => {
    writeFileSync(files.tlsCertPath, cert);
    writeFileSync(files.tlsKeyPath, key);
  };
  afterAll(() => rmSync(directory, { recursive: true }));

  it.each(['grpc', 'remoting'] as const)(
    'overrides the host certificate but not its client authentication at the %s port',
    async (which) => {
      write(own);
      const port = (await standaloneProxy(hostWith(membersOnly), files))[which];
      expect([await shownAt(port, untrustedPeer), await shownAt(port, member)]).toEqual([undefined, nameOf(own)]);
    },
  );

  it('is kept if its replacement is invalid', async () => {
    write(own);
    let nowMs = 0;
    const host = nodeHost(silentLog);
    const { grpc } = await standaloneProxy({ ...host, clock: { ...host.clock, monotonicMs: () => nowMs } }, files);
    write({ cert: member.cert, key: untrustedPeer.key });
    nowMs = 1000;
    expect(await shownAt(grpc)).toBe(nameOf(own));
  });

  it('fails startup if its key does not match', async () => {
    write({ cert: member.cert, key: untrustedPeer.key });
    await expect(standaloneProxy(nodeHost(silentLog), files)).rejects.toThrow('the key belongs to another certificate');
  });
});
