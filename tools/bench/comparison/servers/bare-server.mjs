// The ceiling for a broker on Node.js: appends what a socket delivers to a file, and responds to each frame. It does
// not parse headers, compute checksums, index or replicate. Arguments: the remoting port, the gRPC port and the file.
import { openSync, writeSync } from 'node:fs';
import { createServer } from 'node:net';
import { Heads, numberAt } from '../../pull-load.mjs';
import { frameHead } from '../loads/connection.mjs';
import { bareGrpcServer } from './bare-grpc.mjs';

const [port, grpcPort, path] = process.argv.slice(2);
const OPAQUE = Buffer.from('"opaque":');
const file = openSync(path, 'a');

createServer({ noDelay: true }, (socket) => {
  const opaques = [];
  const heads = new Heads((head) => opaques.push(numberAt(head, OPAQUE)));
  socket.on('error', () => socket.destroy());
  socket.on('data', (/** @type {Buffer} */ bytes) => {
    writeSync(file, bytes);
    heads.take(bytes);
    const complete = opaques.splice(0, opaques.length - (heads.isInBody ? 1 : 0));
    if (complete.length === 0) return;
    const responses = complete.map((opaque) => frameHead(`{"code":0,"flag":1,"opaque":${opaque}}`, 0)).join('');
    socket.write(responses, 'latin1');
  });
}).listen(Number(port), '127.0.0.1');

bareGrpcServer((bytes) => writeSync(file, bytes)).listen(Number(grpcPort), '127.0.0.1');
