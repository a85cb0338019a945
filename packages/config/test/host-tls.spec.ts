import { execSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:tls';
import { nodeNetwork, nodeHost, silentLog, type Files } from '@batonmq/host';
import { newKeyPair, selfSigned } from '@batonmq/host/internals';
import { networkConfig, parseProperties, readConfig } from '../src';
import { ConfiguredTls } from '../src/host-tls';
import { readNetworkConfig } from '../src/read-network-config';

function setUp(given: string, files: Record<string, string> = {}) {
  let nowMs = 0;
  const disk = new Map(Object.entries(files));
  const startMs = Date.now();
  const logged: string[] = [];
  const tell = (_: object, text: string): void => void logged.push(text);
  const host = {
    ...nodeHost(silentLog),
    log: { ...silentLog, warn: tell, error: tell },
    clock: { monotonicMs: () => nowMs, wallMs: () => startMs + nowMs },
    files: {
      readAll: (path: string) => (disk.has(path) ? Buffer.from(disk.get(path) as string) : undefined),
      stat: (path: string) => (disk.has(path) ? { kind: 'file', bytes: 1, modifiedMs: 0 } : undefined),
    } as unknown as Files,
  };
  const tls = ConfiguredTls.load(host, readNetworkConfig(host, parseProperties(given), 'x.conf'));
  return {
    tls,
    disk,
    logged,
    pass: (ms: number) => {
      nowMs += ms;
    },
  };
}

const PAIR = 'tls.server.certPath=/cert\ntls.server.keyPath=/key\n';
const files = { '/cert': 'cert 1', '/key': 'key 1', '/ca': 'ca 1' };

describe('TLS from configuration keys', () => {
  it('defaults to permissive mode, a self-signed certificate and plain outbound connections', () => {
    const { tls } = setUp('');
    expect(tls.server()).toEqual({ mode: 'permissive', certificate: 'self-signed' });
    expect(tls.client()).toBeUndefined();
    expect(setUp('useTLS=true').tls.client()).toBeDefined();
    expect(setUp('tls.enable=true').tls.client()).toMatchObject({ rejectUnauthorized: false, checkHostName: false });
  });

  it.each([
    ['', { requireClientCertificate: false, checkClientCertificate: false }],
    ['tls.server.need.client.auth=require', { requireClientCertificate: true, checkClientCertificate: false }],
    [
      'tls.server.need.client.auth=optional\ntls.server.authClient=true\ntls.server.trustCertPath=/ca',
      { requireClientCertificate: false, checkClientCertificate: true, ca: 'ca 1' },
    ],
  ])('clients with certificates: %s', (keys, expected) => {
    const { certificate } = setUp(`${PAIR}${keys}`, files).tls.server();
    expect(certificate).toMatchObject({ cert: 'cert 1', key: 'key 1', ...expected });
  });

  it('lets tls.properties override everything except the mode', () => {
    const { tls } = setUp('tls.server.mode=enforcing\ntls.config.file=/tls\ntls.server.certPath=/nowhere', {
      ...files,
      '/tls': `${PAIR}tls.server.mode=disabled\ntls.test.mode.enable=false\n`,
    });
    expect(tls.server()).toMatchObject({ mode: 'enforcing', certificate: { cert: 'cert 1' } });
  });

  it('uses the mode and tls.enable from tls.properties unless they are set elsewhere', () => {
    const { tls } = setUp('', { '/etc/rocketmq/tls.properties': 'tls.server.mode=enforcing\ntls.enable=true' });
    expect(tls.server().mode).toBe('enforcing');
    expect(tls.client()).toBeDefined();
  });

  it("checks the server's name on request", () => {
    const { tls } = setUp('tls.enable=true\ntls.client.authServer=true\ntls.client.checkHostName=true');
    expect(tls.client()).toMatchObject({ rejectUnauthorized: true, checkHostName: true });
  });

  it('verifies servers against the system CAs by default', () => {
    const { tls } = setUp('tls.enable=true\ntls.client.authServer=true');
    expect(tls.client()).toMatchObject({ rejectUnauthorized: true });
    expect(tls.server().certificate).toBe('self-signed');
  });

  it.each([
    ['tls.server.mode', 'tls.server.mode=permissive\ntls.config.file=/tls'],
    ['tls.enable', 'useTLS=false\ntls.config.file=/tls'],
    ['tls.enable', 'useTLS=false\ntls.enable=true'],
    ['tls.server.certPath', 'tls.server.certPath=/cert'],
    ['tls.server.keyPath', 'tls.server.keyPath=/key'],
    ['tls.server.need.client.auth', 'tls.server.need.client.auth=require'],
    ['tls.server.need.client.auth', 'tls.server.need.client.auth=require\ntls.server.trustCertPath=/ca'],
    ['tls.server.authClient', 'tls.server.need.client.auth=optional\ntls.server.authClient=true'],
    ['tls.server.need.client.auth', `${PAIR}tls.test.mode.enable=true\ntls.server.need.client.auth=require`],
    ['tls.client.checkHostName', 'tls.enable=true\ntls.client.checkHostName=true'],
    ['tls.client.authServer', 'tls.test.mode.enable=true\ntls.client.authServer=true'],
  ])('does not start where %s would do nothing: %j', (key, given) => {
    const all = { ...files, '/tls': 'tls.server.mode=enforcing\ntls.enable=true' };
    expect(() => setUp(given, all)).toThrow(expect.objectContaining({ code: 'CONFIG_INVALID', key }));
  });

  it.each([
    ['enforcing', 'require', true, []],
    ['permissive', 'require', true, [/plain text/]],
    ['enforcing', 'require', false, [/any certificate/]],
    ['enforcing', 'none', true, [/no client is asked/]],
  ])('warns about incomplete mutual TLS with %s, %s, authClient=%s', (mode, need, checks, lines) => {
    const keys = `tls.server.mode=${mode}\ntls.server.need.client.auth=${need}\ntls.server.authClient=${checks}`;
    expect(setUp(PAIR + keys, files).logged).toEqual(lines.map((line) => expect.stringMatching(line)));
  });

  it.each(['tls.enabled', 'tls.client.authserver', 'tls.server.trustCertpath', 'tls.config.fil'])(
    'does not start with the misspelt key %s, in either file',
    (key) => {
      expect(readConfig(networkConfig, new Map([[key, 'true']]), 'x.conf').misspelt).toMatchObject({ key });
      expect(() => setUp('tls.config.file=/tls', { '/tls': `${key}=true` })).toThrow(expect.objectContaining({ key }));
    },
  );

  it('warns that test mode ignores the configured certificate', () => {
    expect(setUp(`${PAIR}tls.test.mode.enable=true`, files).logged).toEqual([
      expect.stringContaining('tls.server.certPath is ignored'),
    ]);
  });

  it('without a certificate there is no TLS; a missing file stops the start', () => {
    expect(setUp('tls.test.mode.enable=false').tls.server().certificate).toBeUndefined();
    expect(() => setUp(PAIR)).toThrow(expect.objectContaining({ code: 'FILE_NOT_FOUND' }));
    expect(() => setUp(PAIR)).toThrow('tls.server.certPath: there is no file /cert');
    expect(() => setUp('tls.config.file=/nowhere')).toThrow(
      expect.objectContaining({ code: 'CONFIG_NOT_FOUND', key: 'tls.config.file' }),
    );
  });

  it('reloads a key pair once both files have changed, and keeps it if they are deleted', () => {
    const { tls, disk, pass } = setUp(`${PAIR}tls.server.trustCertPath=/ca`, files);
    const first = tls.server();
    const look = () => {
      pass(501);
      return tls.server();
    };
    expect(look()).toBe(first);
    disk.set('/cert', 'cert 2');
    expect(look()).toBe(first);
    disk.set('/key', 'key 2');
    expect(look()).toMatchObject({ certificate: { cert: 'cert 2', key: 'key 2' } });
    disk.set('/ca', 'ca 2');
    expect(look()).toMatchObject({ certificate: { cert: 'cert 2', ca: 'ca 2' } });
    disk.clear();
    expect(look()).toMatchObject({ certificate: { cert: 'cert 2' } });
  });

  it('reloads a renewed certificate for the same key immediately', () => {
    const pair = newKeyPair();
    const first = selfSigned(pair);
    const renewed = selfSigned(pair);
    const other = selfSigned();
    const { tls, disk, pass } = setUp(PAIR, { '/cert': first.cert, '/key': first.key });
    for (const [found, expected] of [
      [renewed, renewed],
      [other, renewed],
    ] as const) {
      disk.set('/cert', found.cert);
      pass(501);
      expect(tls.server()).toMatchObject({ certificate: { cert: expected.cert } });
    }
  });

  it('reports the trusted authority that expires first', () => {
    const { cert, key } = selfSigned(newKeyPair(), 365);
    const files = { '/cert': cert, '/key': key, '/ca': `${cert}\n${selfSigned(newKeyPair(), 1).cert}` };
    const { tls, logged } = setUp(`${PAIR}\ntls.client.trustCertPath=/ca`, files);
    expect(logged).toEqual([expect.stringContaining('authority expires soon')]);
    const [own, authority] = tls.expiries();
    expect(authority).toMatchObject({ kind: 'authority', file: '/ca' });
    expect((own!.expiresMs - authority!.expiresMs) / 86_400_000).toBeCloseTo(364);
  });

  it('logs certificate expiry once a day', () => {
    const { cert, key } = selfSigned(newKeyPair(), 15.5);
    const { tls, logged, pass } = setUp(PAIR, { '/cert': cert, '/key': key });
    expect(logged).toEqual([]);
    const said = Array.from({ length: 17 }, () => {
      for (const hours of [12, 12]) {
        pass(hours * 3600_000);
        tls.server();
      }
      return logged.length;
    });
    expect(said).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16]);
    expect(logged[13]).toContain('expires soon');
    expect(logged[15]).toContain('has expired');
  });
});

describe('tls.protocols and tls.ciphers', () => {
  it.each([
    ['tls.protocols=TLSv1.3', 'TLSv1.2', /rejected/],
    ['tls.protocols=TLSv1.1, TLSv1.2', 'TLSv1.3', /^TLSv1.2/],
    ['tls.ciphers=TLS_AES_128_GCM_SHA256', 'TLSv1.3', /TLS_AES_128_GCM_SHA256/],
    ['tls.ciphers=TLS_AES_128_GCM_SHA256', 'TLSv1.2', /rejected/],
    [
      'tls.ciphers=TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256,TLS_RSA_WITH_AES_128_CBC_SHA',
      'TLSv1.3',
      /^TLSv1.2 .*CHACHA20/,
    ],
  ] as const)('%s and a client with at most %s', async (keys, maxVersion, expected) => {
    const { tls } = setUp(`tls.enable=true\n${keys}`);
    expect(tls.client()).toMatchObject(tls.server().policy!);
    const listener = await nodeNetwork(silentLog, { tls }).listen(
      { host: '127.0.0.1', port: 0, tls: 'host' },
      (connection) => connection.end(),
    );
    const socket = connect({ host: '127.0.0.1', port: listener.port, maxVersion, rejectUnauthorized: false });
    const result = await once(socket, 'secureConnect').then(
      () => `${socket.getProtocol()} ${socket.getCipher().standardName}`,
      () => 'rejected',
    );
    socket.destroy();
    await listener.close();
    expect(result).toMatch(expected);
  });

  it.each([
    'tls.protocols=TLSv1',
    'tls.protocols=TLS13',
    'tls.ciphers=ROT13',
    'tls.protocols=TLSv1.2\ntls.ciphers=TLS_AES_128_GCM_SHA256',
  ])('rejects %j', (keys) => {
    expect(() => setUp(keys)).toThrow(/tls\.(protocols|ciphers)/);
  });
});

const hasLegacyProvider = spawnSync('openssl', ['list', '-providers', '-provider', 'legacy']).status === 0;

(hasLegacyProvider ? it : it.skip)('names a command that converts an RC4-encrypted key (needs OpenSSL 3)', () => {
  const { cert, key } = selfSigned();
  const openssl = 'openssl pkcs8 -provider legacy -provider default -topk8';
  const convert = (input: string, how: string) =>
    execSync(`${openssl} ${how} -passin pass:test -passout pass:test`, { input }).toString();
  const load = (text: string) => setUp(`${PAIR}tls.server.keyPassword=test`, { '/cert': cert, '/key': text });
  const legacy = convert(key, '-v1 PBE-SHA1-RC4-128');
  expect(() => load(legacy)).toThrow(`${openssl} -v2 aes256 -in '/key' -out '/key.new'`);
  expect(() => load(convert(legacy, '-v2 aes256'))).not.toThrow();
});

it('enforcing TLS also turns it on for outbound connections, unless that is switched off', () => {
  const enforcing = 'tls.server.mode=enforcing\n';
  expect(setUp(enforcing).tls.client()).toBeDefined();
  expect(setUp('tls.config.file=/tls', { '/tls': enforcing }).tls.client()).toBeDefined();
  for (const key of ['tls.enable', 'useTLS']) expect(setUp(`${enforcing}${key}=false`).tls.client()).toBeUndefined();
});
