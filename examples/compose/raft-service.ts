// Arguments: a directory, the index of this member, and the Raft ports of all members. HTTP uses the next port of each.
import { createServer, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { consoleLog, nodeHost, textOf } from '@batonmq/host';
import { LevelStorage, RSocketTransport, RaftNode, type StateMachine } from '@batonmq/raft';

const encode = (value: unknown) => Buffer.from(JSON.stringify(value));

/** Every member applies the same entries in the same order, so `apply` must depend on nothing else. */
class KeyValueStore implements StateMachine {
  values = new Map<string, string>();
  apply(entry: Buffer) {
    const [key, value] = JSON.parse(entry.toString()) as [string, string];
    this.values.set(key, value);
    return Buffer.from('stored');
  }
  snapshot = () => encode([...this.values]);
  restore = (snapshot: Buffer) => {
    this.values = new Map(JSON.parse(snapshot.toString()));
  };
}

const [directory = 'data/kv', index = '0', portList = '7100,7110,7120'] = process.argv.slice(2);
const ports = portList.split(',').map(Number);
const port = Number(ports[Number(index)]);
const host = nodeHost(consoleLog('error'));
const machine = new KeyValueStore();
const node = new RaftNode({
  host,
  group: 'kv',
  id: index,
  peers: ports.map((one, at) => ({ id: String(at), address: `127.0.0.1:${one}` })),
  storage: new LevelStorage(directory),
  transport: new RSocketTransport(host, { listen: { host: '127.0.0.1', port } }),
  machine,
});
await node.start();

async function execute(request: IncomingMessage) {
  const key = request.url ?? '/';
  if (request.method === 'PUT') return node.propose(encode([key, await text(request)]));
  // Without readIndex, a leader that has been replaced could return an old value.
  await node.readIndex();
  return machine.values.get(key);
}

createServer(async (request, response) => {
  try {
    const leader = await node.waitForLeader();
    const location = `http://127.0.0.1:${Number(ports[Number(leader)]) + 1}${request.url}`;
    if (leader !== index) return void response.writeHead(307, { location }).end();
    const result = await execute(request);
    response.writeHead(result === undefined ? 404 : 200).end(result);
  } catch (error) {
    // A failed PUT may still take effect. Repeating it is safe, because it sets the same value again.
    response.writeHead(503).end(textOf(error));
  }
}).listen(port + 1, '127.0.0.1', () => console.log(`member ${index} serves HTTP on port ${port + 1}`));
process.once('SIGINT', () => void node.stop().then(() => process.exit()));
