// Measures how long a frozen master pauses @batonmq/client when it connects directly, with default settings.
//   node tools/bench/client-pause.mjs [--rounds 5] [--poll-route-ms 200]
// A second consumer has the given `pollRouteMs`. Each round stops the master with SIGSTOP, waits until all traffic
// flows again, and lets that broker rejoin. A pause is the longest time between two acknowledgements or two deliveries.
import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Consumer, Producer } from '@batonmq/client';
import { LocalCluster } from 'batonmq';

const SEND_INTERVAL_MS = 20;
const LIMIT_MS = 60_000;
const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '5' }, 'poll-route-ms': { type: 'string', default: '200' } },
});
const pollRouteMs = Number(values['poll-route-ms']);

class Progress {
  numbers = new Set();
  longestPauseMs = 0;
  #lastMs = performance.now();

  record(number) {
    const nowMs = performance.now();
    this.numbers.add(number);
    this.longestPauseMs = Math.max(this.longestPauseMs, Math.round(nowMs - this.#lastMs));
    this.#lastMs = nowMs;
  }
}

const directory = mkdtempSync(join(tmpdir(), 'client-pause-'));
const cluster = new LocalCluster({ directory: join(directory, 'cluster') });
const sent = new Progress();
const progress = new Map([['producer', sent]]);
const clients = [];

/** Sends until the condition holds. A failed send ends the run. */
async function sendUntil(producer, what, condition) {
  const deadlineMs = performance.now() + LIMIT_MS;
  while (!(await condition())) {
    if (performance.now() > deadlineMs) throw new Error(`${what} took more than ${LIMIT_MS} ms`);
    await producer.send({ topic: 'orders', value: sent.numbers.size });
    sent.record(sent.numbers.size);
    await sleep(SEND_INTERVAL_MS);
  }
}

/** Sends until every consumer has the message that comes `count` after the next one. */
function deliver(producer, count) {
  const number = sent.numbers.size + count;
  return sendUntil(producer, 'the delivery', () => [...progress.values()].every(({ numbers }) => numbers.has(number)));
}

async function consume(name, options) {
  const received = new Progress();
  const member = { nameServers: cluster.namesrvAddress, topic: 'orders', ...options };
  const consumer = new Consumer(member, ({ body }) => received.record(Number(body)));
  progress.set(name, received);
  clients.push(consumer);
  await consumer.start();
}

try {
  await cluster.start();
  await cluster.createTopic('orders', 4);
  const producer = new Producer({ nameServers: cluster.namesrvAddress });
  clients.push(producer);
  await consume('consumer', { group: 'default' });
  await consume(`consumer with pollRouteMs ${pollRouteMs}`, { group: 'tuned', pollRouteMs });
  const replicas = (await cluster.groupState()).syncStateSet.length;
  const rounds = [];
  while (rounds.length < Number(values.rounds)) {
    await sendUntil(producer, 'the rejoin', async () => (await cluster.groupState()).syncStateSet.length >= replicas);
    const master = await cluster.masterNode();
    // The random length keeps the freeze out of step with the heartbeats and the route polls.
    await deliver(producer, 150 + Math.floor(Math.random() * 50));
    for (const one of progress.values()) one.longestPauseMs = 0;
    await master.kill('SIGSTOP');
    await deliver(producer, 50).finally(() => master.kill('SIGCONT'));
    rounds.push(Object.fromEntries([...progress].map(([name, { longestPauseMs }]) => [name, longestPauseMs])));
  }
  console.log(`Pauses in ms, with ${replicas} replicas, at a load average of ${loadavg()[0].toFixed(1)}:`);
  console.table(rounds);
} finally {
  await Promise.all(clients.map((client) => client.stop()));
  await cluster.stop();
  rmSync(directory, { recursive: true, force: true });
}
