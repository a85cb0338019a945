// Argument: the name servers.
import { setTimeout as sleep } from 'node:timers/promises';
import { Producer } from '@batonmq/client';
import { pool } from './database.ts';

const POLL_MS = 100;
const KEYS_AT_ONCE = 100;
const EVENTS_PER_TURN = 20;

const [nameServers = '127.0.0.1:9876'] = process.argv.slice(2);
// A send ends before its claim does.
const producer = new Producer({ nameServers, sendTimeoutMs: 5000 });
const report = (error: unknown): void => console.error(`relay: ${String(error)}`);
let isStopping = false;

/**
 * Sends the oldest event of a key, and deletes it after the acknowledgement. That alone keeps the order. The claim only
 * avoids duplicates and delays the next attempt, so a relay that continues after its claim has expired does no harm.
 * @returns whether an event was sent
 */
async function sendOldest(topic: string, orderKey: string): Promise<boolean> {
  const { rows } = await pool.query<{ id: string; sequence: string; body: string }>(
    `UPDATE outbox SET claimed_until = now() + interval '10 seconds'
     WHERE topic = $1 AND order_key = $2 AND claimed_until <= now()
       AND sequence = (SELECT min(sequence) FROM outbox WHERE topic = $1 AND order_key = $2)
     RETURNING id, sequence, body`,
    [topic, orderKey],
  );
  if (rows[0] === undefined) return false;

  const { id, sequence, body } = rows[0];
  const thisRow = 'topic = $1 AND order_key = $2 AND sequence = $3 AND id = $4';
  const values = [topic, orderKey, sequence, id];
  try {
    await producer.send({ topic, orderKey, keys: id, properties: { sequence }, body });
  } catch (error) {
    report(`event ${id}: ${String(error)}`);
    await pool.query(`UPDATE outbox SET last_error = $5 WHERE ${thisRow}`, [...values, String(error)]);
    return false;
  }
  await pool.query(`DELETE FROM outbox WHERE ${thisRow}`, values);
  return true;
}

/** Gives each key of a topic one turn. @returns whether an event was sent */
async function relayTopic(topic: string): Promise<boolean> {
  let hasSent = false;
  async function takeTurn(orderKey: string): Promise<void> {
    for (let sent = 0; sent < EVENTS_PER_TURN && !isStopping; sent += 1) {
      if (!(await sendOldest(topic, orderKey))) return;
      hasSent = true;
    }
  }

  let lastKey: string | undefined = '';
  while (lastKey !== undefined && !isStopping) {
    const keys = await keysAfter(topic, lastKey);
    await Promise.all(keys.map((key) => takeTurn(key).catch(report)));
    lastKey = keys[KEYS_AT_ONCE - 1];
  }
  return hasSent;
}

// Unlike DISTINCT, these two queries read one row of each key or topic, however long the backlog is.
async function keysAfter(topic: string, lastKey: string): Promise<string[]> {
  const { rows } = await pool.query<{ name: string }>(
    `WITH RECURSIVE found (name) AS (SELECT $2::text UNION ALL
       SELECT (SELECT min(order_key) FROM outbox WHERE topic = $1 AND order_key > name) FROM found WHERE name IS NOT NULL)
     SELECT name FROM found WHERE name > $2 LIMIT $3`,
    [topic, lastKey, KEYS_AT_ONCE],
  );
  return rows.map(({ name }) => name);
}

async function waitingTopics(): Promise<string[]> {
  const { rows } = await pool.query<{ name: string }>(
    `WITH RECURSIVE found (name) AS (SELECT min(topic) FROM outbox UNION ALL
       SELECT (SELECT min(topic) FROM outbox WHERE topic > name) FROM found WHERE name IS NOT NULL)
     SELECT name FROM found WHERE name IS NOT NULL`,
  );
  return rows.map(({ name }) => name);
}

// Each topic has its own loop, so that one whose sends time out does not hold up the others.
const loops = new Map<string, Promise<void>>();
async function drain(topic: string): Promise<void> {
  while (await relayTopic(topic).catch(report));
  loops.delete(topic);
}

for (const signal of ['SIGINT', 'SIGTERM']) {
  process.once(signal, () => {
    isStopping = true;
  });
}
while (!isStopping) {
  for (const topic of (await waitingTopics().catch(report)) ?? []) {
    if (!loops.has(topic)) loops.set(topic, drain(topic));
  }
  await sleep(POLL_MS);
}
await Promise.all(loops.values());
await producer.stop();
await pool.end();
