// Argument: the name servers.
import { Consumer, json } from '@batonmq/client';
import { inTransaction, pool } from './database.ts';

const [nameServers = '127.0.0.1:9876'] = process.argv.slice(2);
const group = 'billing';
const schema = json<{ customer: string; item: string }>();

const consumer = new Consumer({ nameServers, group, topic: 'orders', schema, ordered: true }, ({ keys: [id], value }) =>
  inTransaction(async (transaction) => {
    const { rowCount } = await transaction.query(
      'INSERT INTO inbox (consumer_group, id) VALUES ($1, $2) ON CONFLICT DO NOTHING',
      [group, id],
    );
    // A repeat has a known id. An event that is only late does not.
    if (rowCount === 0) return;
    await transaction.query('INSERT INTO invoices (customer, item) VALUES ($1, $2)', [value.customer, value.item]);
  }),
);
await consumer.start();
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void consumer.stop().then(() => pool.end()));
