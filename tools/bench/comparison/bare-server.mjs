// The ceiling for a broker on Node.js: appends what a socket delivers to a file, and responds to each frame. It does not parse
// headers, compute checksums, index or replicate. Arguments: port, file, and `true` to respond only after fdatasync.
import { fdatasync, openSync, writeSync } from 'node:fs';
import { createServer } from 'node:net';
import { Heads, numberAt } from '../pull-load.mjs';
import { frameHead } from './connection.mjs';

const [port, path, syncFlush] = process.argv.slice(2);
const OPAQUE = Buffer.from('"opaque":');
const file = openSync(path, 'a');
let unsynced = [];
let isSyncing = false;

/** Group commit: one fdatasync covers all that was written before it began. */
function sync() {
  if (isSyncing || unsynced.length === 0) return;
  const covered = unsynced;
  [unsynced, isSyncing] = [[], true];
  fdatasync(file, (error) => {
    if (error) throw error;
    for (const respond of covered) respond();
    isSyncing = false;
    sync();
  });
}

createServer({ noDelay: true }, (socket) => {
  const opaques = [];
  const heads = new Heads((head) => opaques.push(numberAt(head, OPAQUE)));
  socket.on('error', () => socket.destroy());
  socket.on('data', (bytes) => {
    writeSync(file, bytes);
    heads.take(bytes);
    const complete = opaques.splice(0, opaques.length - (heads.isInBody ? 1 : 0));
    if (complete.length === 0) return;
    const responses = complete.map((opaque) => frameHead(`{"code":0,"flag":1,"opaque":${opaque}}`, 0)).join('');
    const respond = () => socket.write(responses, 'latin1');
    if (syncFlush !== 'true') return respond();
    unsynced.push(respond);
    setImmediate(sync);
  });
}).listen(Number(port), '127.0.0.1');
