import { createSecureServer } from 'node:http2';
import { selfSigned } from '@batonmq/host/internals';
import protobuf from 'protobufjs';
import {
  Code,
  MessageType,
  Permission,
  messagingDescriptor,
} from '../../../../packages/proxy/dist/proto/messaging.gen.js';

/** @typedef {import('node:http2').ServerHttp2Stream} Stream */

/** A compression flag, and the length of the message. */
const PREFIX_BYTES = 5;
const types = protobuf.Root.fromJSON(messagingDescriptor);
const status = { code: Code.OK };

function encode(type, fields) {
  const message = types.lookupType(type).encode(fields).finish();
  const frame = Buffer.concat([Buffer.alloc(PREFIX_BYTES), message]);
  frame.writeUInt32BE(message.length, 1);
  return frame;
}

const decode = (type, frame) =>
  types.lookupType(type).toObject(types.lookupType(type).decode(frame.subarray(PREFIX_BYTES)));

const SENT = encode('SendMessageResponse', { status, entries: [{ status, messageId: '01'.padEnd(34, '0') }] });
/** Valid for every other call: each response begins with its status. */
const OK = encode('HeartbeatResponse', { status });

function route(frame) {
  const { topic, endpoints } = decode('QueryRouteRequest', frame);
  const broker = { name: 'bare', endpoints };
  const queue = { topic, broker, permission: Permission.READ_WRITE, acceptMessageTypes: [MessageType.NORMAL] };
  return encode('QueryRouteResponse', { status, messageQueues: [queue] });
}

function settings(frame) {
  const own = decode('TelemetryCommand', frame).settings;
  return encode('TelemetryCommand', { status, settings: { ...own, publishing: { maxBodySize: 4 << 20 } } });
}

/**
 * The least that a 5.x producer needs, over TLS. A send is not decoded: `append` gets its bytes, and its response is
 * constant.
 */
export function bareGrpcServer(append) {
  const { cert, key } = selfSigned();
  return createSecureServer({ cert, key }).on('stream', (/** @type {Stream} */ stream, { ':path': path }) => {
    stream.on('error', () => stream.destroy());
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': 0 }));
    if (path.endsWith('/SendMessage')) {
      stream.on('data', append).on('end', () => stream.end(SENT));
    } else if (path.endsWith('/QueryRoute')) {
      stream.on('data', (frame) => stream.end(route(frame)));
    } else if (path.endsWith('/Telemetry')) {
      stream.on('data', (frame) => stream.write(settings(frame))).on('end', () => stream.end());
    } else {
      stream.resume().end(OK);
    }
  });
}
