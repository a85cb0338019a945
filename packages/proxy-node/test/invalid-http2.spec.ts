import { once } from 'node:events';
import { connect } from 'node:net';
import { nodeHost, silentLog } from '@batonmq/host';
import { RawGrpcClient } from './raw-grpc-client';
import { standaloneProxy } from './standalone-proxy';

const DATA = 0;
const HEADERS = 1;
const SETTINGS = 4;
const GOAWAY = 7;
const ACK = 1;
const END_HEADERS = 4;

function frame(type: number, flags: number, stream: number, payload: Buffer = Buffer.alloc(0)): Buffer {
  const header = Buffer.of(0, 0, payload.length, type, flags, 0, 0, 0, stream);
  return Buffer.concat([header, payload]);
}

const goAway = (errorCode: number): Buffer => frame(GOAWAY, 0, 0, Buffer.of(0, 0, 0, 0, 0, 0, 0, errorCode));

/** HPACK literals, without indexing. */
const CALL = Buffer.concat(
  Object.entries({
    ':method': 'POST',
    ':scheme': 'http',
    ':authority': 'proxy',
    ':path': '/apache.rocketmq.v2.MessagingService/Heartbeat',
    'content-type': 'application/grpc',
  }).flatMap(([name, value]) => [
    Buffer.of(0, name.length),
    Buffer.from(name),
    Buffer.of(value.length),
    Buffer.from(value),
  ]),
);

// A regression aborts the test process. Which case does so depends on the version of Node.js, so CI runs several.
it.each([
  ['a malformed frame', [goAway(0), frame(HEADERS, END_HEADERS, 5, CALL), frame(SETTINGS, ACK, 0, Buffer.alloc(6))]],
  ['a new call', [goAway(1), frame(HEADERS, END_HEADERS, 1, CALL), frame(DATA, 0, 1, Buffer.alloc(3))]],
])('%s after GOAWAY ends only its own connection', async (_name, frames) => {
  const { grpc } = await standaloneProxy(nodeHost(silentLog));
  const socket = connect({ host: '127.0.0.1', port: grpc, noDelay: true }).on('error', () => {});
  // After a protocol error, a connection with an open call is closed only by the keepalive.
  const ended = new Promise((resolve) =>
    socket
      .once('close', resolve)
      .on('data', (bytes: Buffer) => bytes.includes(Buffer.of(GOAWAY, 0, 0, 0, 0, 0)) && resolve(0)),
  );
  socket.write(Buffer.concat([Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), frame(SETTINGS, 0, 0)]));
  await once(socket, 'data');
  socket.resume().end(Buffer.concat([frame(SETTINGS, ACK, 0), ...frames]));
  await ended;
  socket.destroy();
  expect(await new RawGrpcClient('http', grpc).isServed()).toBe(true);
});
