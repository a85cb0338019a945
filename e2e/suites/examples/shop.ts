// The TypeScript examples of docs/applications/send-and-consume.md. client-guide.e2e.ts runs
// them, and tools/docs/guides.test.mjs checks that the page quotes them
// exactly. The lines are short so that they fit the site's code blocks.
import { Consumer, Producer, json } from '@batonmq/client';

export interface Order {
  readonly id: string;
  readonly cents: number;
}

export interface Shipment {
  readonly orderId: string;
  readonly step: number;
}

/** Stands for the application's database and the services that it calls. */
export interface Backend {
  sendConfirmation(order: Order): Promise<void>;
  showProgress(shipment: Shipment): Promise<void>;
  /** @returns false if the order is rejected, in which case nothing is saved */
  saveOrder(order: Order): Promise<boolean>;
  hasOrder(id: string): Promise<boolean>;
  /** Rejects if the payment service fails. */
  chargeCard(order: Order): Promise<void>;
  /** Runs `work` in one database transaction. */
  inTransaction(
    work: (transaction: Transaction) => Promise<void>,
  ): Promise<void>;
}

export interface Transaction {
  /** @returns false if the table already has the key */
  insertIfAbsent(table: string, key: string): Promise<boolean>;
  addRevenue(cents: number): Promise<void>;
}

export async function startShop(nameServers: string, backend: Backend) {
  const producer = new Producer({ nameServers });

  async function place(order: Order): Promise<void> {
    await producer.send({ topic: 'orders', keys: order.id, value: order });
  }

  const mailer = new Consumer(
    {
      nameServers,
      group: 'mailer',
      topic: 'orders',
      schema: json<Order>(),
    },
    ({ value }) => backend.sendConfirmation(value),
  );
  await mailer.start();

  async function ship(shipment: Shipment): Promise<void> {
    await producer.send({
      topic: 'shipments',
      orderKey: shipment.orderId,
      value: shipment,
    });
  }

  const tracker = new Consumer(
    {
      nameServers,
      group: 'tracker',
      topic: 'shipments',
      schema: json<Shipment>(),
      ordered: true,
    },
    ({ value }) => backend.showProgress(value),
  );
  await tracker.start();

  async function remind(order: Order, delayMs: number): Promise<void> {
    await producer.send({
      topic: 'reminders',
      keys: order.id,
      value: order,
      delayMs,
    });
  }

  const checkouts = new Producer({
    nameServers,
    group: 'checkout',
    checkTransaction: async ({ keys: [orderId], bornTimestamp }) => {
      if (await backend.hasOrder(orderId!)) return 'commit';
      // The database transaction may still be running.
      return Date.now() - bornTimestamp < 60_000 ? 'unknown' : 'rollback';
    },
  });
  // Also answer checks for transactions that a crash has left open.
  await checkouts.register(['checkouts']);

  async function checkOut(order: Order): Promise<void> {
    await checkouts.sendInTransaction(
      { topic: 'checkouts', keys: order.id, value: order },
      async () =>
        (await backend.saveOrder(order)) ? 'commit' : 'rollback',
    );
  }

  const payments = new Consumer(
    {
      nameServers,
      group: 'payments',
      topic: 'orders',
      schema: json<Order>(),
      maxRetries: 3,
    },
    ({ value }) => backend.chargeCard(value),
  );
  await payments.start();

  const accounting = new Consumer(
    {
      nameServers,
      group: 'accounting',
      topic: 'orders',
      schema: json<Order>(),
    },
    ({ value: order }) =>
      backend.inTransaction(async (transaction) => {
        if (await transaction.insertIfAbsent('booked_orders', order.id)) {
          await transaction.addRevenue(order.cents);
        }
      }),
  );
  await accounting.start();

  async function stop(): Promise<void> {
    await Promise.all(
      [mailer, tracker, payments, accounting].map((consumer) =>
        consumer.stop(),
      ),
    );
    await Promise.all([producer.stop(), checkouts.stop()]);
  }

  return { place, ship, remind, checkOut, stop };
}
