// Sends, pops and acknowledges 20 messages a second at each target. It has its own thread, so that the flood's
// client does not add to its latency.
import { once } from 'node:events';
import { parentPort, workerData } from 'node:worker_threads';
import { Client } from './client.mjs';
import { Tally, succeeded } from './tally.mjs';

const JAVA_SEND_TIMEOUT_MS = 3000;
const BODY = Buffer.alloc(1024);
const probes = workerData.map((target) => ({ client: new Client(target), tally: new Tally() }));

async function round({ client, tally }) {
  await tally.of(client.send('quiet', BODY));
  await client.consume('quiet', tally, 0);
}

for (const { client } of probes) {
  succeeded(await client.send('quiet', BODY));
  client.timeoutMs = JAVA_SEND_TIMEOUT_MS;
}
const rounds = [];
const timer = setInterval(() => rounds.push(...probes.map(round)), 50);
parentPort.postMessage('started');
await once(parentPort, 'message');
clearInterval(timer);
await Promise.all(rounds);
parentPort.postMessage(probes.map(({ tally }) => tally.summary()));
