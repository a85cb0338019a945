// Arguments: a customer and an item.
import { inTransaction, pool } from './database.ts';
import { enqueue } from './enqueue.ts';

const [customer = 'customer-7', item = 'a book'] = process.argv.slice(2);
await inTransaction(async (transaction) => {
  await transaction.query('INSERT INTO orders (customer, item) VALUES ($1, $2)', [customer, item]);
  await enqueue(transaction, 'orders', customer, { customer, item });
});
await pool.end();
