import pg from 'pg';

// Connects as PGHOST, PGPORT, PGUSER, PGPASSWORD and PGDATABASE say.
export const pool = new pg.Pool({
  connectionTimeoutMillis: 10_000,
  query_timeout: 30_000,
  // A frozen process must not keep its row locks.
  idle_in_transaction_session_timeout: 30_000,
});
// Without these listeners, a broken connection ends the process. A query that needs it still rejects.
pool.on('error', (error) => console.error(`database: ${error.message}`));
pool.on('connect', (client) => client.on('error', () => {}));

export async function inTransaction(work: (transaction: pg.ClientBase) => Promise<unknown>): Promise<void> {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    await work(client);
    const { command } = await client.query('COMMIT');
    // After a failed statement whose error was caught, COMMIT succeeds but rolls back.
    if (command !== 'COMMIT') throw new Error('the transaction was rolled back, because one of its statements failed');
    client.release();
  } catch (error) {
    // Closing the connection rolls back, even if a query is still running.
    client.release(true);
    throw error;
  }
}
