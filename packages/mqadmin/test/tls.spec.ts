import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { nodeHost, nodeNetwork, silentLog } from '@batonmq/host';
import { selfSigned, type HostTlsServer } from '@batonmq/host/internals';
import { RemotingServer, RequestCode, ResponseCode } from '@batonmq/remoting';
import { mqadmin } from './command-line';

describe('mqadmin against a TLS-only name server', () => {
  const directory = mkdtempSync(`${tmpdir()}/mqadmin-tls-`);
  const node = selfSigned();
  const operator = selfSigned();
  let rules: HostTlsServer = { mode: 'enforcing', certificate: node };
  const network = nodeNetwork(silentLog, { tls: { server: () => rules, client: () => undefined } });
  const namesrv = new RemotingServer({ ...nodeHost(silentLog), network }, { host: '127.0.0.1', port: 0 });
  const topics = (...flags: string[]) => mqadmin('topicList', '-n', `127.0.0.1:${namesrv.port}`, ...flags);
  const file = (name: string, ...lines: string[]): string => {
    writeFileSync(`${directory}/${name}`, lines.join('\n'));
    return `${directory}/${name}`;
  };
  const trusting = (authority: string): string =>
    file(
      'tls.properties',
      `tls.client.certPath=${file('crt', operator.cert)}`,
      `tls.client.keyPath=${file('key', operator.key)}`,
      `tls.client.trustCertPath=${file('authority', authority)}`,
      'tls.server.keyPath=/not/for/operators',
    );

  beforeAll(async () => {
    const body = Buffer.from('{"topicList":["orders"]}');
    namesrv.handle(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER, () => ({ code: ResponseCode.SUCCESS, body }));
    await namesrv.start();
  });

  afterAll(async () => {
    await namesrv.stop();
    rmSync(directory, { recursive: true });
  });

  const acceptingAny = () => ['--tlsConfig', file('any.properties', 'tls.client.authServer=false')];

  it('succeeds only with TLS', async () => {
    expect((await topics()).out).toBe('');
    expect((await topics(...acceptingAny())).out).toContain('orders');
  });

  it('refuses a self-signed certificate with --tls, and says how to accept it', async () => {
    expect(await topics('--tls')).toMatchObject({
      out: '',
      error: expect.stringMatching(/self-signed certificate.*tls\.client\.authServer=false/s),
    });
  });

  it('presents its client certificate and verifies the server', async () => {
    rules = { mode: 'enforcing', certificate: { ...node, ca: operator.cert, requireClientCertificate: true } };
    expect((await topics(...acceptingAny())).out).toBe('');
    expect((await topics('--tlsConfig', trusting(node.cert))).out).toContain('orders');
    expect(await topics('--tlsConfig', trusting(operator.cert))).toMatchObject({
      out: '',
      error: expect.stringContaining('certificate'),
    });
  });

  it('reports which file is missing', async () => {
    expect((await topics('--tlsConfig', `${directory}/none`)).error).toContain(`there is no file ${directory}/none`);
  });
});
