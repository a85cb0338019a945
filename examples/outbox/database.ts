import pg from 'pg';

// The server enforces these: a statement that waits for a lock does not notice that its client has given up, and a
// frozen process must not keep its row locks. They are set for each transaction, because PgBouncer shares sessions.
const TIMEOUTS = "SET LOCAL statement_timeout = '25s'; SET LOCAL idle_in_transaction_session_timeout = '30s'";

// Connects as PGHOST, PGPORT, PGUSER, PGPASSWORD and PGDATABASE say. Its timeouts are for a silent server.
export const pool = new pg.Pool({ connectionTimeoutMillis: 10_000, query_timeout: 30_000 });
// Without these listeners, a broken connection ends the process. A query that needs it still rejects.
pool.on('error', (error) => console.error(`database: ${error.message}`));
pool.on('connect', (client) => client.on('error', () => {}));

export async function inTransaction(work: (transaction: pg.ClientBase) => Promise<unknown>): Promise<void> {
  const client = await pool.connect();
  try {
    await client.query(`BEGIN; ${TIMEOUTS}`);
    await work(client);
    const { command } = await client.query('COMMIT');
    // After a failed statement whose error was caught, COMMIT succeeds but rolls back.
    if (command !== 'COMMIT') throw new Error('the transaction was rolled back, because one of its statements failed');
    client.release();
  } catch (error) {
    // Closing the connection rolls back.
    client.release(true);
    throw error;
  }
}

/**
 * Runs one statement as a transaction of its own. It takes one round trip, so a frozen process keeps no lock. That
 * excludes parameters, and so the values are quoted.
 * @example await sql`DELETE FROM outbox WHERE id = ${id}`;
 */
export async function sql<Row extends object>(parts: TemplateStringsArray, ...values: string[]): Promise<Row[]> {
  const statement = String.raw({ raw: parts }, ...values.map((value) => pg.escapeLiteral(value)));
  const results = (await pool.query(`${TIMEOUTS}; ${statement}`)) as unknown as pg.QueryResult<Row>[];
  return results.at(-1)?.rows ?? [];
}
