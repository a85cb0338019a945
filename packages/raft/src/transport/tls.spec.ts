import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts, nodeHost, silentLog, type Logger } from '@batonmq/host';
import type { Message } from '../core/message';
import { LONG_TIMEOUTS, eventually } from '../../test/real-time';
import { RSocketTransport } from './rsocket';

const local = '127.0.0.1';
const directory = mkdtempSync(join(tmpdir(), 'raft-tls-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

interface Credentials {
  readonly key: string;
  readonly cert: string;
}

/** Certificates are made for this test, by the machine's openssl; the last ones are valid for an hour. */
function certify(name: string, authority?: string): Credentials {
  const path = (end: string): string => join(directory, `${name}.${end}`);
  const signed =
    authority === undefined
      ? []
      : ['-CA', join(directory, `${authority}.crt`), '-CAkey', join(directory, `${authority}.key`)];
  const subject = authority === undefined ? [] : ['-addext', `subjectAltName=IP:${local}`];
  execFileSync(
    'openssl',
    [
      'req',
      '-x509',
      '-newkey',
      'ec',
      '-pkeyopt',
      'ec_paramgen_curve:prime256v1',
      '-nodes',
      '-days',
      '1',
      '-subj',
      `/CN=${name}`,
      '-keyout',
      path('key'),
      '-out',
      path('crt'),
      ...subject,
      ...signed,
    ],
    { stdio: 'ignore' },
  );
  return { key: readFileSync(path('key'), 'utf8'), cert: readFileSync(path('crt'), 'utf8') };
}

// `req -CA` is new in OpenSSL 3. The `openssl` of macOS is LibreSSL, which lacks it.
const hasOpenssl = /^OpenSSL [3-9]/.test(String(spawnSync('openssl', ['version']).stdout));
if (!hasOpenssl) process.stderr.write('OpenSSL 3 is missing: TLS of the RSocket transport is not tested\n');

(hasOpenssl ? describe : describe.skip)('RSocketTransport with mutual TLS', () => {
  let ca = '';
  const papers: Record<string, Credentials> = {};
  const running: RSocketTransport[] = [];

  beforeAll(() => {
    ca = certify('authority').cert;
    certify('untrusted-authority');
    for (const id of ['a', 'b']) papers[id] = certify(id, 'authority');
    papers['untrusted'] = certify('untrusted', 'untrusted-authority');
  });
  afterEach(async () => {
    await Promise.all(running.splice(0).map((transport) => transport.stop()));
  });

  /** a sends heartbeats to b until `done`. @returns how many arrived */
  async function talk(aTls: Partial<Credentials>, bTls: Credentials, done: (got: number, dropped: number) => boolean) {
    const ports = await freePorts(2);
    const peers = ['a', 'b'].map((id, i) => ({ id, address: `${local}:${ports[i]}` }));
    let got = 0;
    let dropped = 0;
    const reasons: string[] = [];
    const log: Logger = { ...silentLog, warn: (fields) => void reasons.push(String(fields['reason'])) };
    const host = { ...nodeHost(silentLog), log };
    const make = async (id: string, tls: Partial<Credentials>): Promise<RSocketTransport> => {
      const port = ports[id === 'a' ? 0 : 1] as number;
      const server = { ...papers['a'], ...tls, ca, requireClientCertificate: true } as Credentials & { ca: string };
      const transport = new RSocketTransport(host, {
        ...LONG_TIMEOUTS,
        listen: { host: local, port, tls: server },
        tls: { ...tls, ca },
      });
      running.push(transport);
      const receiver = { message: () => void got++, unreachable: () => void dropped++ };
      await transport.start({ group: 'g', id, peers }, receiver);
      return transport;
    };
    const a = await make('a', aTls);
    await make('b', bTls);
    const heartbeat: Message = { kind: 'heartbeat', term: 1, commitIndex: 0, round: 0 };
    await eventually('it is decided', () => {
      a.send('b', heartbeat);
      return done(got, dropped);
    });
    return { got, reasons };
  }

  it('carries messages between members with certificates of the group', async () => {
    const { got } = await talk(papers['a'] as Credentials, papers['b'] as Credentials, (count) => count > 10);
    expect(got).toBeGreaterThan(10);
  });

  it('rejects a client without a certificate, or with one from another CA', async () => {
    for (const tls of [{}, papers['untrusted'] as Credentials]) {
      const { got, reasons } = await talk(tls, papers['b'] as Credentials, (_, dropped) => dropped > 5);
      expect(got).toBe(0);
      expect(reasons.length).toBeGreaterThan(0);
    }
  });

  it('rejects a server with a certificate from another CA', async () => {
    const unknownPeer = papers['untrusted'] as Credentials;
    const { got, reasons } = await talk(papers['a'] as Credentials, unknownPeer, (_, dropped) => dropped > 5);
    expect(got).toBe(0);
    expect(reasons.join()).toMatch(/certificate/);
  });
});
