import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createSecureServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { nodeHost, silentLog } from '@batonmq/host';
import { newKeyPair, selfSigned } from '@batonmq/host/internals';
import { Server, ServerCredentials, status, type handleBidiStreamingCall, type handleUnaryCall } from '@grpc/grpc-js';
import { etcdApi } from './etcd-api';
import { GrpcEtcdClient } from './grpc-etcd-client';

const WRITE = { success: [{ kind: 'put', key: 'k', value: Buffer.from('v') }] } as const;
const SUCCEEDED = Buffer.from('1001', 'hex');
const CONDITION_FAILED = Buffer.alloc(0);
const tokenResponse = (token: string): Buffer => Buffer.from([0x12, token.length, ...Buffer.from(token)]);

/** Responses in order: the bytes of a message, or a status. */
type Script = (Buffer | status)[];
const cleanups: (() => unknown)[] = [];
afterEach(() => Promise.all(cleanups.splice(0).map((cleanup) => cleanup())));

/** A client of a scripted etcd on loopback, whose errors have a text that no release of etcd uses. */
async function scripted(responses: Script, logins: Script = [tokenResponse('a'), tokenResponse('b')]) {
  const received: { token: string; hex: string }[] = [];
  const server = new Server();
  const same = (bytes: Buffer): Buffer => bytes;
  // Like etcd's gRPC proxy, it gives no response once the client has ended the stream.
  const keepAlive: handleBidiStreamingCall<Buffer, Buffer> = (stream) => {
    stream.on('end', () => stream.end());
    stream.on('data', (request: Buffer) => {
      received.push({ token: String(stream.metadata.get('token')), hex: request.toString('hex') });
      const next = responses.shift() ?? status.INTERNAL;
      setImmediate(() => {
        if (stream.writableEnded || next === status.OK) stream.end();
        else if (typeof next === 'number') stream.emit('error', { code: next, details: 'reworded' });
        else stream.write(next);
      });
    });
  };
  server.register(etcdApi.keepAlive.path, keepAlive, same, same, 'bidi');
  for (const { path } of [etcdApi.txn, etcdApi.grant, etcdApi.authenticate]) {
    const isLogin = path === etcdApi.authenticate.path;
    const handle: handleUnaryCall<Buffer, Buffer> = ({ request, metadata }, respond) => {
      if (!isLogin) received.push({ token: String(metadata.get('token')), hex: request.toString('hex') });
      const next = (isLogin ? logins : responses).shift() ?? status.INTERNAL;
      if (typeof next === 'number') respond({ code: next, details: 'reworded' });
      else respond(null, next);
    };
    server.register(path, handle, same, same, 'unary');
  }
  const port = await new Promise<number>((resolve, reject) =>
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) =>
      error ? reject(error) : resolve(bound),
    ),
  );
  const time = { nowMs: 0 };
  const host = { ...nodeHost(silentLog), clock: { monotonicMs: () => time.nowMs, wallMs: () => Date.now() } };
  const user = { username: 'controller', password: 'secret' };
  const client = new GrpcEtcdClient(host, {
    endpoints: [`127.0.0.1:${port}`],
    tls: undefined,
    user,
    requestTimeoutMs: 60_000,
  });
  await client.start();
  cleanups.push(
    () => client.stop(),
    () => server.forceShutdown(),
  );
  return { client, time, received, tokens: () => received.map(({ token }) => token) };
}

it.each(['UNAUTHENTICATED', 'INVALID_ARGUMENT', 'UNKNOWN'] as const)(
  'replaces a stale token after %s, whatever the text',
  async (name) => {
    const { client, tokens } = await scripted([status[name], SUCCEEDED, SUCCEEDED]);
    expect(await client.transact(WRITE)).toMatchObject({ succeeded: true });
    await client.transact(WRITE);
    expect(tokens()).toEqual(['a', 'b', 'b']);
  },
);

it('repeats a request only once', async () => {
  const { client, tokens } = await scripted([status.UNAUTHENTICATED, status.UNAUTHENTICATED, SUCCEEDED]);
  await expect(client.transact(WRITE)).rejects.toMatchObject({ code: 'ETCD_UNAVAILABLE' });
  expect(tokens()).toEqual(['a', 'b']);
});

it('neither repeats a request nor replaces the token while etcd is unavailable', async () => {
  const { client, tokens } = await scripted([status.UNAVAILABLE, SUCCEEDED]);
  await expect(client.transact(WRITE)).rejects.toMatchObject({ code: 'ETCD_UNAVAILABLE' });
  await client.transact(WRITE);
  expect(tokens()).toEqual(['a', 'a']);
});

it('reports a failed condition only if the first attempt was certainly not executed', async () => {
  const rejected = await scripted([status.UNAUTHENTICATED, CONDITION_FAILED]);
  expect(await rejected.client.transact(WRITE)).toMatchObject({ succeeded: false });
  const unknown = await scripted([status.UNKNOWN, CONDITION_FAILED]);
  await expect(unknown.client.transact(WRITE)).rejects.toMatchObject({ code: 'ETCD_UNAVAILABLE' });
});

it.each([
  ['INVALID_ARGUMENT', [1, 1, 2]],
  ['UNAVAILABLE', [1, 2, 3]],
] as const)('limits authentication attempts only after a wrong password: %s', async (name, expected) => {
  const logins = [status[name], status[name], status[name]];
  const { client, time } = await scripted([], logins);
  const attempts: number[] = [];
  for (time.nowMs of [0, 4999, 5000]) {
    await expect(client.transact(WRITE)).rejects.toThrow(name);
    attempts.push(3 - logins.length);
  }
  expect(attempts).toEqual(expected);
});

it('keeps all 63 bits of a lease id', async () => {
  const id = 'ffffffffffffffff7f';
  const { client, received } = await scripted([Buffer.from(`10${id}1803`, 'hex'), Buffer.from(`10${id}`, 'hex')]);
  const lease = await client.grantLease(3);
  expect(lease).toEqual({ id: String(2n ** 63n - 1n), ttlMs: 3000 });
  expect(await client.renewLease(lease.id)).toBe(false);
  expect(received.map(({ hex }) => hex)).toEqual(['0803', `08${id}`]);
});

it('keeps the stream of a renewal open until the response, also after a stale token', async () => {
  const { client, tokens } = await scripted([status.UNAUTHENTICATED, Buffer.from('1803', 'hex'), status.OK]);
  expect(await client.renewLease('1')).toBe(true);
  expect(tokens()).toEqual(['a', 'b']);
  await expect(client.renewLease('1')).rejects.toThrow('ended without a response');
});

it.each([
  ['127.0.0.1', '127.0.0.1', /UNIMPLEMENTED/, [false]],
  ['127.0.0.1', '127.0.0.2', /IP: 127.0.0.1 is not in the cert's list/, []],
  ['localhost', '127.0.0.2', /UNIMPLEMENTED/, ['localhost']],
])('with TLS to %s, verifies a certificate for localhost and %s', async (host, certified, outcome, serverNames) => {
  const identity = selfSigned(newKeyPair(), 1, [certified]);
  const directory = mkdtempSync(join(tmpdir(), 'etcd-tls-'));
  const trustCertPath = join(directory, 'ca.crt');
  writeFileSync(trustCertPath, identity.cert);
  // Node.js 26 refuses to send an IP address as the server name.
  const received: unknown[] = [];
  const server = createSecureServer(identity, (request, response) => {
    received.push((request.socket as TLSSocket).servername);
    response.writeHead(404).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');

  const client = new GrpcEtcdClient(nodeHost(silentLog), {
    endpoints: [`${host}:${(server.address() as AddressInfo).port}`],
    tls: { trustCertPath, certPath: undefined, keyPath: undefined },
    user: undefined,
    requestTimeoutMs: 60_000,
  });
  await client.start();
  cleanups.push(
    () => client.stop(),
    () => server.close(),
    () => rmSync(directory, { recursive: true }),
  );
  await expect(client.transact(WRITE)).rejects.toThrow(outcome);
  expect(received).toEqual(serverNames);
});
