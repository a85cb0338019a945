import { once } from 'node:events';
import { constants, type ClientHttp2Stream, type IncomingHttpHeaders } from 'node:http2';
import { connect } from 'node:net';
import { Duplex } from 'node:stream';
import { silentLimits } from '@batonmq/host/internals';
import { Client, Metadata, compressionAlgorithms, credentials, status, type ChannelOptions } from '@grpc/grpc-js';
import { nodeHost, silentLog } from '@batonmq/host';
import type { GrpcCall, GrpcMethod, GrpcStream, ResponseTracker } from '@batonmq/proxy';
import { RawGrpcClient, prefixOf } from '../../test/raw-grpc-client';
import { nodeAcceptor } from '../node-acceptor';
import { frame } from './framing';
import { GrpcServer, type GrpcServerSettings } from './grpc-server';

const MAX_BYTES = 4 * 1024 * 1024;
const HELLO = frame([Buffer.from('hello')]);
const same = (bytes: Buffer): Buffer => bytes;

const cleanups: (() => unknown)[] = [];
afterEach(() => Promise.all(cleanups.splice(0).map((cleanup) => cleanup())));

function deferred<T = void>() {
  let resolve!: (value: T) => void;
  const promise = new Promise<T>((given) => {
    resolve = given;
  });
  return { promise, resolve };
}

/** `/echo` returns its request, `/wait` does so once released, `/chat` echoes a stream once released. */
async function start(hasUsers: boolean, settings: Partial<GrpcServerSettings> = {}) {
  const errors: string[] = [];
  const real = nodeHost({ ...silentLog, error: (_fields, text) => void errors.push(text) });
  if (hasUsers) real.network.enableAccessControl?.();
  /** The keepalive task of each connection. */
  const keepalives: (() => void)[] = [];
  const every = (_periodMs: number, task: () => void) => {
    keepalives.push(task);
    return () => {};
  };
  const clock = { nowMs: 0, wallMs: () => 0, monotonicMs: (): number => clock.nowMs };
  const host = { ...real, limits: silentLimits(256 << 20), clock, timers: { ...real.timers, every } };
  const entered = deferred<GrpcCall>();
  const opened = deferred<GrpcStream>();
  const released = deferred();
  const echoed: Buffer[] = [];
  const single = (respond: (call: GrpcCall, request: Buffer) => Promise<Buffer[]>): GrpcMethod => ({
    requestStream: false,
    respond,
  });
  const open = async (stream: GrpcStream) => {
    opened.resolve(stream);
    await released.promise;
    return async (message: Buffer) => stream.write(message);
  };
  const methods = new Map<string, GrpcMethod>([
    [
      '/echo',
      single(async (_call, request) => {
        echoed.push(request);
        return [request];
      }),
    ],
    [
      '/wait',
      single(async (call, request) => {
        entered.resolve(call);
        await released.promise;
        return [request];
      }),
    ],
    ['/defect', single(() => Promise.reject(new TypeError('secret')))],
    ['/chat', { requestStream: true, open }],
  ]);
  const usual = {
    bindAddress: '127.0.0.1',
    grpcServerPort: 0,
    grpcMaxInboundMessageSize: MAX_BYTES,
    grpcClientIdleTimeMills: 3_600_000,
  };
  const config = { ...usual, grpcShutdownTimeSeconds: 0, ...settings };
  const server = new GrpcServer(host, nodeAcceptor(host), config, methods);
  await server.start();
  const raw = new RawGrpcClient('http', server.port);
  cleanups.push(
    () => raw.session.destroy(),
    () => server.stop(),
  );
  const begin = (path: string, headers: object = {}) => raw.begin('QueryRoute', { ':path': path, ...headers });
  const clientWith = (options: ChannelOptions = {}): Client => {
    const client = new Client(`127.0.0.1:${server.port}`, credentials.createInsecure(), options);
    cleanups.push(() => client.close());
    return client;
  };
  const invoke = (path: string, request: Buffer, client = clientWith()) =>
    new Promise<Buffer | undefined>((resolve, reject) =>
      client.makeUnaryRequest(path, same, same, request, (error, bytes) => (error ? reject(error) : resolve(bytes))),
    );
  const events = { entered: entered.promise, opened: opened.promise, release: released.resolve };
  return { host, clock, server, raw, begin, clientWith, invoke, errors, echoed, keepalives, ...events };
}

/** With access control, the input reaches Node.js through a stream, one frame per turn. */
const MODES = [
  ['on a socket', start.bind(undefined, false)],
  ['in turns', start.bind(undefined, true)],
] as const;

const statusOf = (stream: ClientHttp2Stream): Promise<number> =>
  new Promise((resolve) => {
    const take = (headers: IncomingHttpHeaders) => 'grpc-status' in headers && resolve(Number(headers['grpc-status']));
    stream.on('response', take).on('trailers', take).resume();
  });

/** An HTTP/2 frame. */
function http2Frame(type: number, flags: number, streamId: number, payload: Buffer): Buffer {
  const head = Buffer.from([0, 0, 0, type, flags, 0, 0, 0, 0]);
  head.writeUIntBE(payload.length, 0, 3);
  head.writeUInt32BE(streamId, 5);
  return Buffer.concat([head, payload]);
}

it.each([
  ['at the end of the tick', false, 1],
  ['at once with access control, so that its user is charged', true, 0],
])('starts a method %s', async (_when, hasUsers, deferrals) => {
  const { host, invoke } = await start(hasUsers);
  const endOfTick = jest.spyOn(host.timers, 'endOfTick');
  await invoke('/echo', Buffer.from('hello'));
  expect(endOfTick).toHaveBeenCalledTimes(deferrals);
});

describe.each(MODES)('with grpc-js as the client, %s', (_mode, setUp) => {
  it.each([0, 1, 16_384, MAX_BYTES])('echoes %i B', async (length) => {
    const request = Buffer.alloc(length, 'abcdefg');
    expect((await (await setUp()).invoke('/echo', request))?.equals(request)).toBe(true);
  });

  it('rejects a message above the limit, and keeps serving the connection', async () => {
    const { invoke, clientWith } = await setUp();
    const client = clientWith();
    await expect(invoke('/echo', Buffer.alloc(MAX_BYTES + 1), client)).rejects.toMatchObject({
      code: status.RESOURCE_EXHAUSTED,
      details: expect.stringContaining('raise grpcMaxInboundMessageSize'),
    });
    expect(await invoke('/echo', HELLO, client)).toEqual(HELLO);
  });

  it('rejects a compressed call without decompressing it', async () => {
    const { invoke, clientWith, echoed } = await setUp();
    const client = clientWith({ 'grpc.default_compression_algorithm': compressionAlgorithms.gzip });
    await expect(invoke('/echo', HELLO, client)).rejects.toMatchObject({ code: status.UNIMPLEMENTED });
    expect(echoed).toEqual([]);
  });

  it('logs a failure of a method, and reports INTERNAL without its text', async () => {
    const { invoke, errors } = await setUp();
    const failure = { code: status.INTERNAL, details: expect.not.stringContaining('secret') };
    await expect(invoke('/defect', HELLO)).rejects.toMatchObject(failure);
    expect(errors).toEqual(['gRPC method failed']);
  });

  it('joins a burst of messages into few writes, and sends them all before the status', async () => {
    const { clientWith, opened } = await setUp();
    const call = clientWith().makeBidiStreamRequest('/chat', same, String, new Metadata());
    const stream = await opened;
    const texts = Array.from({ length: 1000 }, (_, index) => String(index));
    const write = jest.spyOn(Duplex.prototype, 'write');
    cleanups.push(() => write.mockRestore());
    for (const text of texts) stream.write(Buffer.from(text));
    stream.end();
    expect(write).toHaveBeenCalledTimes(2);
    expect(await call.toArray()).toEqual(texts);
  });

  it('delivers details with any characters, shortened', async () => {
    const { clientWith, opened } = await setUp();
    const call = clientWith().makeBidiStreamRequest('/chat', same, same, new Metadata());
    (await opened).end(status.INVALID_ARGUMENT, `100% \n\ud800${'订'.repeat(100_000)}`);
    const [{ code, details }] = await once(call, 'error');
    expect([code, details.slice(0, 9)]).toEqual([status.INVALID_ARGUMENT, '100% \n\ufffd订订']);
  });

  it('delivers a stream in order, and ends it after the client has', async () => {
    const { clientWith, release } = await setUp();
    const call = clientWith().makeBidiStreamRequest('/chat', same, same, new Metadata());
    const texts = Array.from({ length: 50 }, (_, index) => String(index).repeat(5000));
    for (const text of texts) call.write(Buffer.from(text));
    call.end();
    release();
    expect((await call.toArray()).map(String)).toEqual(texts);
  });
});

describe.each(MODES)('deadlines and cancellation, %s', (_mode, setUp) => {
  it.each([
    ['2H', 7_200_000],
    ['3M', 180_000],
    ['400S', 400_000],
    ['500000m', 500_000],
    ['99999999u', 99_999.999],
    ['525600H', 525_600 * 3_600_000],
    [undefined, Infinity],
  ])('the timeout %s is %d ms', async (timeout, ms) => {
    const { begin, entered, release } = await setUp();
    const stream = begin('/wait', { 'grpc-timeout': timeout }).end(HELLO);
    expect((await entered).deadlineMs).toBeCloseTo(ms);
    release();
    expect(await statusOf(stream)).toBe(status.OK);
  });

  it('ends a call at its deadline, whether or not its request is complete', async () => {
    const { begin, release, errors } = await setUp();
    const complete = begin('/wait', { 'grpc-timeout': '20m' });
    const incomplete = begin('/wait', { 'grpc-timeout': '1n' });
    const statuses = await Promise.all([statusOf(complete.end(HELLO)), statusOf(incomplete)]);
    expect(statuses).toEqual([status.DEADLINE_EXCEEDED, status.DEADLINE_EXCEEDED]);
    release();
    expect([await statusOf(begin('/echo').end(HELLO)), errors]).toEqual([status.OK, []]);
  });

  it.each([constants.NGHTTP2_CANCEL, constants.NGHTTP2_NO_ERROR, constants.NGHTTP2_INTERNAL_ERROR])(
    'a reset with code %i cancels the call',
    async (code) => {
      const { begin, entered, release, errors } = await setUp();
      const stream = begin('/wait').end(HELLO);
      const call = await entered;
      expect(call.cancelled).toBe(false);
      await new Promise((resolve) => stream.resume().once('close', resolve).close(code));
      await statusOf(begin('/echo').end(HELLO));
      expect(call.cancelled).toBe(true);
      release();
      expect([await statusOf(begin('/echo').end(HELLO)), errors]).toEqual([status.OK, []]);
    },
  );

  it('cancelled calls whose methods still run limit further large requests', async () => {
    const { begin, release } = await setUp();
    const large = frame([Buffer.alloc(MAX_BYTES)]);
    // More than `memory.requests`, and than `memory.anonymous`.
    for (let left = 16; left > 0; left -= 1) {
      const stream = begin('/wait').resume();
      await new Promise<void>((resolve) => stream.end(large, resolve));
      await statusOf(begin('/echo').end(HELLO));
      stream.close(constants.NGHTTP2_CANCEL);
    }
    expect(await statusOf(begin('/echo').end(large))).toBe(status.RESOURCE_EXHAUSTED);
    expect(await statusOf(begin('/echo').end(HELLO))).toBe(status.OK);
    release();
    expect(await statusOf(begin('/echo').end(large))).toBe(status.OK);
  });

  it('a disconnect cancels the call', async () => {
    const { server, raw, begin, entered } = await setUp({ grpcShutdownTimeSeconds: 3600 });
    begin('/wait').end(HELLO);
    const call = await entered;
    raw.session.destroy();
    await server.stop();
    // Node.js takes a tick to pass on the close of a stream that is no socket.
    await new Promise(setImmediate);
    expect(call.cancelled).toBe(true);
  });
});

describe.each(MODES)('malformed input, %s', (mode, setUp) => {
  it.each<[string, object, Buffer, number]>([
    ['an unknown method', { ':path': '/constructor' }, HELLO, status.UNIMPLEMENTED],
    ['an unknown encoding', { 'grpc-encoding': 'zip' }, HELLO, status.UNIMPLEMENTED],
    ['a timeout without a unit', { 'grpc-timeout': '5' }, HELLO, status.INTERNAL],
    ['a negative timeout', { 'grpc-timeout': '-5S' }, HELLO, status.INTERNAL],
    ['two timeouts', { 'grpc-timeout': ['5S', '6S'] }, HELLO, status.INTERNAL],
    ['no message', {}, Buffer.alloc(0), status.UNIMPLEMENTED],
    ['two messages', {}, Buffer.concat([HELLO, HELLO]), status.UNIMPLEMENTED],
    ['a truncated prefix', {}, HELLO.subarray(0, 3), status.INTERNAL],
    ['a truncated message', {}, HELLO.subarray(0, 7), status.INTERNAL],
    ['bytes after the message', {}, Buffer.concat([HELLO, Buffer.alloc(1)]), status.INTERNAL],
    ['a length of 4 GiB', {}, prefixOf(2 ** 32 - 1), status.RESOURCE_EXHAUSTED],
    ['a compression flag', {}, Buffer.from([1, 0, 0, 0, 0]), status.INTERNAL],
  ])('%s fails only its call', async (_what, headers, bytes, expected) => {
    const { begin, echoed, errors } = await setUp();
    expect(await statusOf(begin('/echo', headers).end(bytes))).toBe(expected);
    expect([echoed, errors]).toEqual([[], []]);
    expect(await statusOf(begin('/echo').end(HELLO))).toBe(status.OK);
  });

  it('a HEAD request closes its connection', async () => {
    const stream = (await setUp()).begin('/none', { ':method': 'HEAD' }).on('error', () => {});
    const onResponse = jest.fn();
    await new Promise((resolve) => stream.on('response', onResponse).session?.once('close', resolve));
    expect(onResponse).not.toHaveBeenCalled();
  });

  it('another content type gets HTTP status 415', async () => {
    const [headers] = await once((await setUp()).begin('/echo', { 'content-type': 'text/plain' }).end(), 'response');
    expect(headers[':status']).toBe(415);
  });

  const DATA = 0;
  const HEADERS = 1;
  const RST_STREAM = 3;
  const SETTINGS = 4;
  const GOAWAY = 7;
  const CONTINUATION = 9;
  const END_STREAM = 1;
  const END_HEADERS = 4;
  /** HPACK: POST, http, and literal :path, :authority and content-type. */
  const headersFor = (path: string) =>
    Buffer.from(`\x83\x86\x04\x05${path}\x01\x01x\x0f\x10\x10application/grpc`, 'latin1');
  const request = (id: number, path = '/echo', flags = END_STREAM) => [
    http2Frame(HEADERS, END_HEADERS, id, headersFor(path)),
    http2Frame(DATA, flags, id, HELLO),
  ];
  const reset = (id: number, code: number) => http2Frame(RST_STREAM, 0, id, Buffer.from([0, 0, 0, code]));
  const many = (frames: (id: number) => Buffer[]) => Array.from({ length: 1500 }, (_, n) => frames(2 * n + 1)).flat();

  /** Resolves when the server has sent GOAWAY or closed the connection. */
  async function sendFrames(port: number, frames: Buffer[]): Promise<void> {
    const preface = [Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), http2Frame(SETTINGS, 0, 0, Buffer.alloc(0))];
    const socket = connect(port, '127.0.0.1').on('error', () => {});
    socket.resume().write(Buffer.concat(preface));
    await once(socket, 'data');
    cleanups.push(() => socket.destroy());
    await new Promise((resolve) => {
      socket.on('data', (bytes: Buffer) => bytes.includes(Buffer.from([GOAWAY, 0, 0, 0, 0, 0])) && resolve(0));
      socket.once('close', resolve).end(Buffer.concat(frames));
    });
  }

  it.each<[string, () => Buffer[]]>([
    ['rapid resets', () => many((id) => [...request(id), reset(id, constants.NGHTTP2_CANCEL)])],
    ['rapid resets of streams', () => many((id) => [...request(id, '/chat', 0), reset(id, 0)])],
    ['rapid resets of unknown methods', () => many((id) => [...request(id, '/none'), reset(id, 2)])],
    ['a truncated frame', () => [Buffer.concat(request(1)).subarray(0, -3)]],
    ['data after the end of a stream', () => [...request(1), http2Frame(DATA, 0, 1, HELLO)]],
    ['data for an unopened stream', () => [http2Frame(DATA, 0, 7, HELLO)]],
    ['invalid header compression', () => [http2Frame(HEADERS, END_HEADERS, 1, Buffer.alloc(20, 0xff))]],
    [
      'endless headers',
      () => [
        http2Frame(HEADERS, 0, 1, headersFor('/echo')),
        ...many(() => [http2Frame(CONTINUATION, 0, 1, Buffer.from('\0\x01a\x01b'))]),
      ],
    ],
  ])('other connections are served after %s', async (_what, frames) => {
    const { server, begin, errors, release } = await setUp();
    release();
    await sendFrames(server.port, frames());
    expect([await statusOf(begin('/echo').end(HELLO)), errors]).toEqual([status.OK, []]);
  });

  it('the calls of a connection are cancelled after a protocol error', async () => {
    const { server, opened, keepalives } = await setUp();
    await sendFrames(server.port, [...request(1, '/chat', 0), http2Frame(DATA, 0, 7, HELLO)]);
    for (const task of [...keepalives, ...keepalives]) task();
    // The session is destroyed after its turn.
    const call = await opened;
    while (!call.cancelled) await new Promise(setImmediate);
  });

  // Node.js would reset this call from within its parser, which corrupts the heap only occasionally.
  // In turns, no two frames arrive together.
  if (mode === 'on a socket') {
    it('a call that arrives together with GOAWAY from the client is run', async () => {
      const { server, echoed } = await setUp();
      await sendFrames(server.port, [http2Frame(GOAWAY, 0, 0, Buffer.alloc(8)), ...request(1)]);
      expect(echoed).toHaveLength(1);
    });
  }

  it('a request that was reset instead of completed is not run', async () => {
    const { server, echoed } = await setUp();
    await sendFrames(server.port, [...request(1, '/echo', 0), reset(1, 0), ...request(3)]);
    expect(echoed).toHaveLength(1);
  });
});

describe.each(MODES)('a connection, %s', (_mode, setUp) => {
  it('responds to frequent pings without calls', async () => {
    const { raw } = await setUp();
    await once(raw.session, 'connect');
    for (let left = 20; left > 0; left -= 1) {
      expect(await new Promise((resolve) => raw.session.ping(resolve))).toBeNull();
    }
  });

  it('stays open while it responds to pings, and is closed when it does not', async () => {
    const { raw, begin, keepalives } = await setUp();
    for (let left = 3; left > 0; left -= 1) {
      expect(await statusOf(begin('/echo').end(HELLO))).toBe(status.OK);
      keepalives[0]?.();
      await once(raw.session, 'ping');
    }
    await statusOf(begin('/echo').end(HELLO));
    for (const task of [...keepalives, ...keepalives]) task();
    await raw.closed;
  });

  it('gets GOAWAY when it is idle, but not while a call is open', async () => {
    const { clock, server, raw, begin, entered, release } = await setUp({ grpcClientIdleTimeMills: 20 });
    const stream = begin('/wait').end(HELLO);
    await entered;
    // A later connection without calls times out first.
    const idle = new RawGrpcClient('http', server.port);
    await idle.isServed();
    clock.nowMs += 20;
    await once(idle.session, 'goaway');
    expect([await statusOf(begin('/echo').end(HELLO)), raw.session.closed]).toEqual([status.OK, false]);
    release();
    await statusOf(stream);
    await raw.isServed();
    clock.nowMs += 20;
    await once(raw.session, 'goaway');
  });

  it('gets GOAWAY at shutdown, and its running call completes', async () => {
    const { server, raw, begin, entered, release } = await setUp({ grpcShutdownTimeSeconds: 3600 });
    const stream = begin('/wait').end(HELLO);
    await entered;
    const stopped = server.stop();
    expect((await once(raw.session, 'goaway'))[0]).toBe(constants.NGHTTP2_NO_ERROR);
    release();
    expect(await statusOf(stream)).toBe(status.OK);
    await stopped;
  });

  it('is closed when the shutdown time has passed', async () => {
    const { server, raw, begin, entered } = await setUp();
    begin('/wait').end(HELLO);
    await entered;
    await Promise.all([server.stop(), raw.closed]);
  });

  it('ends a stream whose messages are not handled, and no other', async () => {
    const { begin } = await setUp();
    const stream = begin('/chat');
    stream.write(frame(Array(90).fill(Buffer.alloc(100_000))));
    expect(await statusOf(stream)).toBe(status.RESOURCE_EXHAUSTED);
    expect(await statusOf(begin('/echo').end(HELLO))).toBe(status.OK);
  });
});

describe.each(MODES)('a tracked response, %s', (_mode, setUp) => {
  async function respondTo(request: Buffer) {
    const server = await setUp();
    const stream = server.begin('/wait');
    stream.end(frame([request]));
    const call = await server.entered;
    const response = call.trackResponse?.() as ResponseTracker;
    const closed = new Promise<void>((resolve) => call.whenClosed?.(resolve));
    server.release();
    return { ...server, stream, response, closed };
  }

  it('is in doubt only once its connection has closed', async () => {
    const { stream, response, closed, server } = await respondTo(Buffer.from('hello'));
    await Promise.all([statusOf(stream), closed]);
    expect(response.mayBeLost).toBe(false);
    await server.stop();
    while (!response.mayBeLost) await new Promise(setImmediate);
    expect(response.ping()).toBe(0);
    expect(response.wasWritten).toBe(true);
  });

  it('is in doubt if the client resets the call before all is sent', async () => {
    const { stream, response, closed } = await respondTo(Buffer.alloc(MAX_BYTES));
    await once(stream, 'response');
    stream.close(constants.NGHTTP2_CANCEL);
    await closed;
    expect([response.mayBeLost, response.wasWritten]).toEqual([true, false]);
  });

  it('tells how long a ping has been unanswered', async () => {
    const { response, clock } = await respondTo(Buffer.from('hello'));
    expect(response.ping()).toBe(0);
    clock.nowMs += 5000;
    expect(response.ping()).toBe(5000);
    while (response.ping() > 0) await new Promise(setImmediate);
  });
});
