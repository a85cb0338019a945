import { X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect as connectHttp2, constants } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { connect as secure } from 'node:tls';
import { Metadata, credentials, makeClientConstructor, status, type Client } from '@grpc/grpc-js';
import { defaultsOf } from '@batonmq/config';
import { nodeHost, nodeNetwork, silentLog } from '@batonmq/host';
import { selfSigned } from '@batonmq/host/internals';
import { messagingService, proxyConfig, type ProxySettings } from '@batonmq/proxy';
import { RemotingServer, RequestCode, ResponseCode } from '@batonmq/remoting';
import { RawGrpcClient, framed } from '../test/raw-grpc-client';
import { nodeAcceptor } from './node-acceptor';
import { NodeProxy } from './node-proxy';

interface Response {
  readonly status: { readonly code: number; readonly message: string };
  readonly [field: string]: unknown;
}
type Unary = (request: object, metadata: Metadata, done: (error: Error | null, response: Response) => void) => void;

interface TelemetryClient {
  Telemetry(metadata: Metadata, options: { deadline?: number }): ReturnType<Client['makeBidiStreamRequest']>;
}

const MessagingClient = makeClientConstructor(messagingService, 'MessagingService');
const headers = (clientId?: string): Metadata => {
  const metadata = new Metadata();
  if (clientId !== undefined) metadata.set('x-mq-client-id', clientId);
  return metadata;
};

/** Node.js 26 rejects an IP address as the TLS server name. */
const NAMED = { 'grpc.ssl_target_name_override': 'proxy' };

/** The Java client's deadline for its telemetry. */
const SIXTY_YEARS_MS = 60 * 365 * 86_400_000;

describe('a proxy on its port', () => {
  const host = nodeHost(silentLog);
  const namesrv = new RemotingServer(host, { host: '127.0.0.1', port: 0 });
  const clients: Client[] = [];
  let proxy: NodeProxy;

  const settings = (): ProxySettings => ({
    ...(defaultsOf(proxyConfig) as ProxySettings),
    namesrvAddr: `127.0.0.1:${namesrv.port}`,
    grpcServerPort: 0,
    grpcShutdownTimeSeconds: 1,
  });

  beforeAll(async () => {
    namesrv.handle(RequestCode.GET_ROUTEINFO_BY_TOPIC, () => ({ code: ResponseCode.TOPIC_NOT_EXIST }));
    namesrv.handle(RequestCode.GET_BROKER_CLUSTER_INFO, () => ({
      code: ResponseCode.SUCCESS,
      body: Buffer.from('{}'),
    }));
    await namesrv.start();
    proxy = new NodeProxy(host, settings());
    await proxy.start();
  });

  afterAll(async () => {
    for (const client of clients) client.close();
    await proxy.stop();
    await namesrv.stop();
  });

  const clientWith = (security = credentials.createInsecure()): Client => {
    const client = new MessagingClient(`127.0.0.1:${proxy.port}`, security, NAMED);
    clients.push(client);
    return client;
  };
  const invoke = (client: Client, method: string, request: object, clientId?: string): Promise<Response> =>
    new Promise((resolve, reject) => {
      const call = (client as unknown as Record<string, Unary>)[method] as Unary;
      call.call(client, request, headers(clientId), (error, response) =>
        error === null ? resolve(response) : reject(error),
      );
    });

  it.each([
    ['plain', () => credentials.createInsecure()],
    ['TLS', () => credentials.createSsl(null, null, null, { rejectUnauthorized: false })],
  ])('serves clients that use %s', async (_kind, security) => {
    const response = await invoke(clientWith(security()), 'QueryRoute', { topic: { name: 'T' } }, 'c');
    expect(response.status).toEqual({
      code: 40402,
      message: expect.stringMatching(/no topic T .*mqadmin updateTopic/),
    });
  });

  it.each<[string, object, string | undefined, number, RegExp]>([
    ['QueryRoute', { topic: { name: 'T' } }, undefined, 40017, /x-mq-client-id is missing/],
    ['QueryRoute', { topic: { name: 'TBW102' } }, 'c', 40002, /cannot access system topic/],
    ['QueryRoute', {}, 'c', 40002, /has no name/],
    ['SendMessage', {}, 'c', 40016, /no message/],
    ['Heartbeat', {}, 'untrusted', 40015, /untrusted/],
    ['NotifyClientTermination', {}, 'untrusted', 40015, /untrusted/],
    ['EndTransaction', { topic: { name: 'T' }, transactionId: 'x' }, 'c', 40008, /invalid transaction id/],
    ['RecallMessage', { topic: { name: 'T' }, recallHandle: 'x' }, 'c', 40000, /invalid recall handle/],
    [
      'ChangeInvisibleDuration',
      { topic: { name: 'T' }, group: { name: 'g' }, receiptHandle: 'x' },
      'c',
      40013,
      /invalid receipt/,
    ],
  ])('responds to %s of %j by %s with %i', async (method, request, clientId, code, message) => {
    const response = await invoke(clientWith(), method, request, clientId);
    expect(response.status).toEqual({ code, message: expect.stringMatching(message) });
  });

  it('counts calls by status', async () => {
    await invoke(clientWith(), 'QueryRoute', { topic: { name: 'Nowhere' } }, 'c');
    const labels = [];
    for (const metric of proxy.metrics) {
      if (metric.kind === 'histogram') for (const one of metric.read()) labels.push(one.labels);
    }
    expect(labels).toContainEqual({
      protocol_type: 'grpc',
      request_code: 'query_route',
      response_code: 'topic_not_found',
    });
  });

  it('reports unknown RPCs as unimplemented', async () => {
    const same = (bytes: Buffer): Buffer => bytes;
    const path = '/apache.rocketmq.v2.MessagingService/NoSuchCall';
    const failure = new Promise((resolve, reject) =>
      clientWith().makeUnaryRequest(path, same, same, Buffer.alloc(0), (error) => (error ? reject(error) : resolve(0))),
    );
    await expect(failure).rejects.toMatchObject({ code: status.UNIMPLEMENTED });
  });

  it('responds to settings, and ends a stream with empty settings', async () => {
    const client = clientWith() as unknown as TelemetryClient;
    const stream = client.Telemetry(headers('p'), { deadline: Date.now() + SIXTY_YEARS_MS });
    const responded = new Promise((resolve, reject) => stream.once('data', resolve).on('error', reject));
    stream.write({ settings: { publishing: { topics: [] } } });
    expect(await responded).toMatchObject({
      status: { code: 20000 },
      settings: { publishing: { maxBodySize: 4194304 }, backoffPolicy: { maxAttempts: 3 } },
    });
    expect((await invoke(clientWith(), 'Heartbeat', { clientType: 1 }, 'p')).status.code).toBe(20000);
    const ended = new Promise((resolve) => stream.once('error', resolve));
    stream.write({ settings: {} });
    expect(await ended).toMatchObject({
      code: status.INVALID_ARGUMENT,
      details: expect.stringContaining('publishing'),
    });
  });

  it('resets the stream of a client that never reads', async () => {
    let nowMs = 0;
    const hurried = new NodeProxy(
      {
        ...host,
        clock: {
          ...host.clock,
          monotonicMs: () => {
            nowMs += 1000;
            return nowMs;
          },
        },
      },
      settings(),
    );
    await hurried.start();
    const session = connectHttp2(`http://127.0.0.1:${hurried.port}`);
    const { path, requestSerialize } = messagingService['Telemetry'] as (typeof messagingService)[string];
    const type = { 'content-type': 'application/grpc', 'x-mq-client-id': 'blind' };
    const stream = session.request({ ':method': 'POST', ':path': path, ...type }).on('error', () => {});
    const command = requestSerialize({ settings: { publishing: {}, userAgent: { hostname: 'x'.repeat(10_000) } } });
    const prefix = Buffer.alloc(5);
    prefix.writeUInt32BE(command.length, 1);
    const closed = new Promise((resolve) => stream.once('close', resolve));
    // Each response is equally large. About 6 fit in the HTTP/2 window.
    for (let left = 100; left > 0; left -= 1) stream.write(Buffer.concat([prefix, command]));
    await closed;
    expect(stream.rstCode).toBe(constants.NGHTTP2_CANCEL);
    session.destroy();
    await hurried.stop();
  });

  it('does not wait for streams that would never end when it stops', async () => {
    const draining = new NodeProxy(host, { ...settings(), grpcShutdownTimeSeconds: 3600 });
    await draining.start();
    const client = new MessagingClient(`127.0.0.1:${draining.port}`, credentials.createInsecure());
    clients.push(client);
    const stream = (client as unknown as TelemetryClient).Telemetry(headers('p'), {});
    const responded = new Promise((resolve, reject) => stream.once('data', resolve).on('error', reject));
    stream.write({ settings: { publishing: { topics: [] } } });
    await responded;
    const ended = new Promise((resolve) => stream.once('end', resolve));
    await draining.stop();
    await ended;
  });

  it('completes the calls of a disconnecting client before it stops', async () => {
    const draining = new NodeProxy(host, { ...settings(), grpcShutdownTimeSeconds: 3600 });
    await draining.start();
    const client = new RawGrpcClient('http', draining.port);
    const stream = client.begin('QueryRoute').resume();
    const ended = new Promise((resolve) => stream.once('trailers', resolve).once('close', resolve));
    await client.isServed();
    // The proxy replies with its own GOAWAY.
    await new Promise((resolve) => client.session.once('goaway', resolve).close());
    const stopped = draining.stop();
    // A stop that did not wait would finish before this round trip to another proxy.
    expect(await Promise.race([stopped, invoke(clientWith(), 'QueryRoute', {}, 'c')])).toBeDefined();
    stream.end(framed('QueryRoute', {}));
    expect(await ended).toMatchObject({ 'grpc-status': '0' });
    await stopped;
  });

  it('accepts PROXY headers from trusted proxies and enforces connection limits', async () => {
    const peers: string[] = [];
    const remember = (_fields: unknown, text: string): void => void peers.push(text);
    const network = nodeNetwork({ ...silentLog, warn: remember }, { trustedProxies: ['127.0.0.1'], maxConnections: 2 });
    const acceptor = await nodeAcceptor({ network, log: silentLog }).open({ host: '127.0.0.1', port: 0 }, (socket) => {
      socket.once('data', (bytes) => socket.end(`${(socket as Socket).remoteAddress} ${String(bytes)}`));
      socket.resume();
    });
    const say = (text: string): Promise<string> =>
      new Promise((resolve) => {
        let heard = '';
        const socket = connect(acceptor.port, '127.0.0.1').on('error', () => {});
        socket
          .on('data', (bytes) => {
            heard += String(bytes);
          })
          .on('close', () => resolve(heard));
        if (text !== '') socket.write(text);
        else silent.push(socket);
      });
    const silent: Socket[] = [];
    expect(await say('PROXY TCP4 10.1.2.3 10.0.0.1 4711 8081\r\nPRI')).toBe('10.1.2.3 PRI');
    expect(await say('PRI')).toMatch(/127\.0\.0\.1 PRI$/);
    const waiting = [say(''), say('')];
    while ((await say('PRI')) !== '') continue;
    expect(peers).toEqual(['limit reached']);
    for (const socket of silent) socket.destroy();
    await Promise.all(waiting);
    await acceptor.close();
  });

  it('accepts PROXY headers with TLS', async () => {
    const network = nodeNetwork(silentLog, { trustedProxies: ['127.0.0.1'] });
    const asked = new Promise((resolve) => {
      const acceptor = nodeAcceptor({ network, log: silentLog }).open({ host: '127.0.0.1', port: 0 }, (socket) => {
        resolve((socket as Socket).remoteAddress);
        socket.destroy();
      });
      void acceptor.then(({ port, close }) => {
        const socket = connect(port, '127.0.0.1').on('error', () => {});
        socket.write('PROXY TCP4 10.1.2.3 10.0.0.1 4711 8081\r\n');
        secure({ socket, rejectUnauthorized: false }).on('error', () => {});
        void asked.then(close);
      });
    });
    expect(await asked).toBe('10.1.2.3');
  });

  it('reloads a changed certificate without closing connections', async () => {
    const directory = mkdtempSync(`${tmpdir()}/proxy-tls-`);
    const tlsCertPath = `${directory}/cert`;
    const tlsKeyPath = `${directory}/key`;
    const renew = (): string => {
      const { cert, key } = selfSigned();
      writeFileSync(tlsCertPath, cert);
      writeFileSync(tlsKeyPath, key);
      return new X509Certificate(cert).fingerprint256;
    };
    const first = renew();
    let nowMs = 0;
    const clock = { wallMs: () => host.clock.wallMs(), monotonicMs: () => host.clock.monotonicMs() + nowMs };
    const files = { ...settings(), tlsTestModeEnable: false, tlsCertPath, tlsKeyPath };
    const renewed = new NodeProxy({ ...host, clock }, files);
    await renewed.start();
    const shown = (): Promise<unknown> =>
      new Promise((resolve, reject) => {
        const options = { port: renewed.port, host: '127.0.0.1', rejectUnauthorized: false, ALPNProtocols: ['h2'] };
        const socket = secure(options, () => {
          resolve(socket.getPeerCertificate().fingerprint256);
          socket.destroy();
        }).on('error', reject);
      });
    try {
      const security = credentials.createSsl(null, null, null, { rejectUnauthorized: false });
      const client = new MessagingClient(`127.0.0.1:${renewed.port}`, security, NAMED);
      clients.push(client);
      await invoke(client, 'QueryRoute', {}, 'c');
      expect(await shown()).toBe(first);
      const second = renew();
      nowMs = 1000;
      expect(await shown()).toBe(second);
      expect((await invoke(client, 'QueryRoute', {}, 'c')).status.code).toBe(40002);
    } finally {
      await renewed.stop();
      rmSync(directory, { recursive: true });
    }
  });

  it('survives non-gRPC input', async () => {
    const socket = connect(proxy.port, '127.0.0.1');
    socket.on('error', () => {});
    const closed = new Promise((resolve) => socket.once('close', resolve));
    socket.resume();
    socket.write('GET / HTTP/1.1\r\n\r\n');
    await closed;
    expect((await invoke(clientWith(), 'QueryRoute', {}, 'c')).status.code).toBe(40002);
  });
});
