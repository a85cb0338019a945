// Arguments: a directory, the replica's port, the HTTP port, and the addresses of the controllers.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { Replica } from '@batonmq/broker-ha';
import { consoleLog, nodeHost, textOf } from '@batonmq/host';
import { LineLog } from './line-log.ts';

const [directory = 'data/journal', port = '7000', httpPort = '8000', controllerAddr = '127.0.0.1:9878'] =
  process.argv.slice(2);
const host = nodeHost(consoleLog('warn'));
const log = new LineLog(host, directory);
const address = { bindAddress: '127.0.0.1', brokerIP1: '127.0.0.1', listenPort: Number(port) };
const replica = new Replica(
  host,
  { brokerName: 'journal', controllerAddr, storePathRootDir: directory, ...address },
  log,
);
replica.onRoleChange(({ role, masterEpoch }) => console.log(`${role} in epoch ${masterEpoch}`));
await replica.start();

// POST appends a line on the master. GET returns the confirmed lines of any replica.
createServer(async (request, response) => {
  try {
    if (request.method !== 'POST') return void response.end(log.confirmedText());
    const line = await text(request);
    response.end(`written up to ${await replica.write(() => log.add(line))}\n`);
  } catch (error) {
    response.writeHead(503).end(`${textOf(error)}\n`);
  }
}).listen(Number(httpPort), '127.0.0.1');
process.once('SIGINT', () => void replica.stop().then(() => process.exit()));
