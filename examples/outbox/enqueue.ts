import type { MessageFields } from '@batonmq/client';
import { context, propagation } from '@opentelemetry/api';
import type pg from 'pg';

/** What an event has besides its topic, key and value. */
export type EventFields = Pick<MessageFields, 'keys' | 'tags' | 'properties' | 'liteTopic' | 'delayMs' | 'deliverAtMs'>;

/**
 * Adds an event to the caller's transaction, with the current trace context. Other transactions with this topic and key
 * wait until it has ended.
 * @param value is sent as JSON, unless it is a Uint8Array
 */
export async function enqueue(
  transaction: pg.ClientBase,
  topic: string,
  orderKey: string,
  value: unknown,
  { keys = [], delayMs, ...others }: EventFields = {},
): Promise<void> {
  if (delayMs !== undefined && others.deliverAtMs !== undefined) {
    throw new Error('expected delayMs or deliverAtMs, found both');
  }
  const properties = { ...others.properties };
  propagation.inject(context.active(), properties);
  // The delay counts from now, however late the relay is.
  const deliverAtMs = delayMs === undefined ? others.deliverAtMs : Date.now() + delayMs;
  const fields = { ...others, keys: [keys].flat(), properties, deliverAtMs };
  const body = value instanceof Uint8Array ? value : Buffer.from(JSON.stringify(value));

  await transaction.query(
    `WITH next AS (
       INSERT INTO outbox_keys (topic, order_key) VALUES ($1, $2)
       ON CONFLICT (topic, order_key) DO UPDATE SET sequence = outbox_keys.sequence + 1
       RETURNING sequence)
     INSERT INTO outbox (topic, order_key, sequence, body, fields) SELECT $1, $2, sequence, $3, $4 FROM next`,
    [topic, orderKey, body, JSON.stringify(fields)],
  );
}
