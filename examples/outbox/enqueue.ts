import type pg from 'pg';

/** Adds an event to the caller's transaction. Other transactions with this topic and key wait until it has ended. */
export async function enqueue(
  transaction: pg.ClientBase,
  topic: string,
  orderKey: string,
  value: unknown,
): Promise<void> {
  await transaction.query(
    `WITH next AS (
       INSERT INTO outbox_keys (topic, order_key) VALUES ($1, $2)
       ON CONFLICT (topic, order_key) DO UPDATE SET sequence = outbox_keys.sequence + 1
       RETURNING sequence)
     INSERT INTO outbox (topic, order_key, sequence, body) SELECT $1, $2, sequence, $3 FROM next`,
    [topic, orderKey, JSON.stringify(value)],
  );
}
