// Argument: the name servers.
import { setTimeout as sleep } from 'node:timers/promises';
import { Admin } from '@batonmq/admin';
import { Producer, type MessageFields } from '@batonmq/client';
import { pool, sql } from './database.ts';

const POLL_MS = 100;
const KEYS_AT_ONCE = 100;
const EVENTS_PER_TURN = 20;
const ROUTE_CHECK_MS = 5000;
const PERM_WRITE = 2;

interface Event {
  readonly id: string;
  readonly sequence: string;
  readonly body: Buffer;
  readonly fields: Omit<MessageFields, 'topic'>;
}

const [nameServers = '127.0.0.1:9876'] = process.argv.slice(2);
// A send ends before its claim does.
const producer = new Producer({ nameServers, sendTimeoutMs: 5000 });
const admin = new Admin({ nameServers });
const report = (error: unknown): void => console.error(`relay: ${String(error)}`);
let isStopping = false;

/** By topic: the replica groups that the producer has seen, and the latest check of them. */
const seenGroups = new Map<string, Set<string>>();
const routeChecks = new Map<string, Promise<void>>();

/**
 * A producer keeps each key in its queue while a replica group is down, but only if it has seen that group. A relay
 * that starts during the outage would move keys to other queues, so the database remembers the groups.
 */
async function checkRoute(topic: string): Promise<void> {
  // Without a route, the send reports the cause.
  const { queues } = await admin.topics.route(topic).catch(() => ({ queues: [] }));
  const writable = queues.filter(({ perm }) => perm & PERM_WRITE).map(({ brokerName }) => brokerName);
  // A read-only group is being retired, and its keys have moved.
  const readOnly = queues.map(({ brokerName }) => brokerName).filter((name) => !writable.includes(name));
  const known = await sql<{ broker_name: string }>`
    WITH added AS (
      INSERT INTO outbox_groups SELECT ${topic}, jsonb_array_elements_text(${JSON.stringify(writable.sort())})
      ON CONFLICT DO NOTHING),
    retired AS (DELETE FROM outbox_groups WHERE topic = ${topic} AND ${JSON.stringify(readOnly)}::jsonb ? broker_name)
    SELECT broker_name FROM outbox_groups WHERE topic = ${topic}`;

  const seen = new Set([...(seenGroups.get(topic) ?? []), ...writable, ...readOnly]);
  const missing = known.map(({ broker_name: name }) => name).filter((name) => !seen.has(name));
  if (missing.length > 0) {
    throw new Error(`${topic} waits for ${missing.join(', ')}; if that was retired, delete it from outbox_groups`);
  }
  seenGroups.set(topic, seen);
}

function recentRouteCheck(topic: string): Promise<void> {
  const expire = (): void => void setTimeout(() => routeChecks.delete(topic), ROUTE_CHECK_MS).unref();
  return routeChecks.getOrInsertComputed(topic, () => checkRoute(topic).finally(expire));
}

/**
 * Sends the oldest event of a key, and deletes it after the acknowledgement. That alone keeps the order. The claim only
 * avoids duplicates and delays the next attempt, so a relay that continues after its claim has expired does no harm.
 * @returns whether an event was sent
 */
async function sendOldest(topic: string, orderKey: string): Promise<boolean> {
  const [event] = await sql<Event>`
    UPDATE outbox SET claimed_until = now() + interval '10 seconds'
    WHERE topic = ${topic} AND order_key = ${orderKey} AND claimed_until <= now()
      AND sequence = (SELECT min(sequence) FROM outbox WHERE topic = ${topic} AND order_key = ${orderKey})
    RETURNING id, sequence, body, fields`;
  if (event === undefined) return false;

  const { id, sequence, body, fields } = event;
  const keys = [id, fields.keys ?? []].flat();
  const properties = { ...fields.properties, sequence };
  try {
    await recentRouteCheck(topic);
    // A lite topic keeps the order by itself.
    await producer.send({
      ...fields,
      ...(fields.liteTopic === undefined && { orderKey }),
      topic,
      keys,
      properties,
      body,
    });
  } catch (error) {
    report(`event ${id}: ${String(error)}`);
    await sql`
      UPDATE outbox SET last_error = ${String(error)}
      WHERE topic = ${topic} AND order_key = ${orderKey} AND sequence = ${sequence} AND id = ${id}`;
    return false;
  }
  await sql`DELETE FROM outbox WHERE topic = ${topic} AND order_key = ${orderKey} AND sequence = ${sequence} AND id = ${id}`;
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
  const rows = await sql<{ name: string }>`
    WITH RECURSIVE found (name) AS (SELECT ${lastKey}::text UNION ALL
      SELECT (SELECT min(order_key) FROM outbox WHERE topic = ${topic} AND order_key > name) FROM found WHERE name IS NOT NULL)
    SELECT name FROM found WHERE name > ${lastKey} LIMIT ${String(KEYS_AT_ONCE)}`;
  return rows.map(({ name }) => name);
}

async function waitingTopics(): Promise<string[]> {
  const rows = await sql<{ name: string }>`
    WITH RECURSIVE found (name) AS (SELECT min(topic) FROM outbox UNION ALL
      SELECT (SELECT min(topic) FROM outbox WHERE topic > name) FROM found WHERE name IS NOT NULL)
    SELECT name FROM found WHERE name IS NOT NULL`;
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
await admin.stop();
await pool.end();
