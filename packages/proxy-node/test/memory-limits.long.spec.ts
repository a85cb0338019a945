import { once } from 'node:events';
import { constants } from 'node:http2';
import { connect } from 'node:net';
import { inspect } from 'node:util';
import { status } from '@grpc/grpc-js';
import { Limits, nodeHost, nodeNetwork, silentLog } from '@batonmq/host';
import { RawGrpcClient, framed, prefixOf } from './raw-grpc-client';
import { standaloneProxy } from './standalone-proxy';

const MB = 1024 * 1024;
/** With 512 MB for clients and a maximum request of 4 MB, the memory budget is 68 MB. */
const TOO_MANY_MB = 108;

async function setUp(which: 'grpc' | 'remoting' = 'grpc', clientMemoryBytes = 512 * MB) {
  const closed: unknown[] = [];
  const base = nodeHost(silentLog);
  const log = { warn: (fields: object) => void closed.push(/connection of (\S+),/.exec(JSON.stringify(fields))?.[1]) };
  const host = {
    ...base,
    limits: new Limits({ ...base, log }, clientMemoryBytes),
    network: nodeNetwork(silentLog, { trustedProxies: ['127.0.0.1'] }),
  };
  const port = (await standaloneProxy(host, { grpcMaxInboundMessageSize: 4 * MB }))[which];
  const socket = connect(port, '127.0.0.1');
  await new Promise((resolve) => socket.write('PROXY TCP4 10.1.2.3 10.0.0.1 4711 8081\r\n', resolve));
  const greedy = new RawGrpcClient('http', port, { createConnection: () => socket });
  const modest = new RawGrpcClient('http', port);
  /** Sends until the count is reached or the proxy closes the connection. */
  const repeat = async (times: number, call: (sent: () => void) => void): Promise<void> => {
    for (let left = times; left > 0 && closed.length === 0; left -= 1) {
      await Promise.race([new Promise<void>(call), greedy.closed]);
    }
  };
  return { greedy, modest, closed, repeat };
}

/** The response echoes the message ids. */
const largeAck = {
  group: { name: 'g' },
  topic: { name: 'T' },
  entries: Array<object>(128).fill({ messageId: 'x'.repeat(MB / 128) }),
};

it('rejects property and header names that would collide in the string table', async () => {
  const { greedy, modest } = await setUp();
  const name = 'k'.repeat(16_384);
  const outcome = await modest
    .invoke('SendMessage', { messages: [{ userProperties: { [name]: 'v' } }] })
    .catch((error: unknown) => error);
  expect(inspect(outcome)).toContain('16383');
  const call = greedy
    .begin('SendMessage', { [name]: 'v' })
    .end()
    .resume();
  await new Promise((resolve) => call.once('close', resolve));
  expect(call.rstCode).toBe(constants.NGHTTP2_ENHANCE_YOUR_CALM);
  expect(await modest.isServed()).toBe(true);
});

it('closes a connection that sends a numeric header name', async () => {
  const { greedy, modest } = await setUp();
  greedy.begin('SendMessage', { 1023: 'v' });
  await greedy.closed;
  expect(await modest.isServed()).toBe(true);
});

describe('a client that holds too much memory loses its connection, and no other does', () => {
  it.each(['grpc', 'remoting'] as const)('through unfinished requests on the %s port', async (which) => {
    const { greedy, modest, closed, repeat } = await setUp(which);
    const half = Buffer.concat([prefixOf(2 * MB), Buffer.alloc(MB)]);
    await repeat(TOO_MANY_MB, (sent) => greedy.begin('SendMessage').write(half, () => sent()));
    expect(closed).toEqual(['10.1.2.3:4711']);
    await greedy.closed;
    expect(await modest.invoke('AckMessage', largeAck)).toBeDefined();
  });

  it('through unread responses', async () => {
    const { greedy, modest, closed, repeat } = await setUp();
    const request = framed('AckMessage', largeAck);
    await repeat(TOO_MANY_MB, (sent) =>
      greedy
        .begin('AckMessage')
        .once('response', () => sent())
        .end(request),
    );
    expect(closed).toEqual(['10.1.2.3:4711']);
    expect(await modest.isServed()).toBe(true);
  });

  it('through headers', async () => {
    const { greedy, closed, repeat } = await setUp('grpc', 2048 * MB);
    const headers = { padding: 'x'.repeat(MB / 80) };
    // Without their headers, all calls that a connection may have would fit.
    const part = Buffer.concat([prefixOf(10_001), Buffer.alloc(10_000)]);
    await repeat(10_000, (sent) => greedy.begin('SendMessage', headers).write(part, () => sent()));
    expect(closed).toEqual(['10.1.2.3:4711']);
  });
});

it('finished calls and consumed commands release their memory budget', async () => {
  const { greedy, closed, repeat } = await setUp();
  await repeat(TOO_MANY_MB / 2, (sent) => void greedy.invoke('AckMessage', largeAck).then(sent));
  const stream = greedy.begin('Telemetry').resume();
  const command = framed('Telemetry', { threadStackTrace: { nonce: 'n', threadStackTrace: 'x'.repeat(MB) } });
  await repeat(TOO_MANY_MB, (sent) => stream.write(command, () => sent()));
  expect([closed, stream.closed]).toEqual([[], false]);
});

it('rejects a million empty messages before allocating them', async () => {
  const { greedy } = await setUp();
  expect(await greedy.invoke('SendMessage', Buffer.alloc(2 * MB, Buffer.from([0x0a, 0])))).toEqual({
    code: 40000,
    message: expect.stringContaining('more than 200000 fields'),
  });
});

it('rejects a compressed call before decompressing it', async () => {
  const { greedy } = await setUp();
  const [headers] = await once(greedy.begin('QueryRoute', { 'grpc-encoding': 'gzip' }).end(prefixOf(0)), 'response');
  expect(headers['grpc-status']).toBe(String(status.UNIMPLEMENTED));
});
