import { Consumer, Producer, type SendReceipt } from '@batonmq/client';
import { silentLog } from '@batonmq/host';
import type { Cluster } from '../../../harness/cluster';

export const ORDERS = 40;
export const HOSTILE = `<img src=x onerror="alert(1)"><script>alert(2)</script><a href="javascript:alert(3)">pay</a>`;

/**
 * Sample data: `billing` consumes `orders`, and `refunds` fails on every message of `payments` until it is repaired.
 */
export class Shop {
  readonly receipts: SendReceipt[] = [];
  readonly refunded: string[] = [];
  isRepaired = false;
  private readonly options;
  private readonly consumers: Consumer[] = [];
  private readonly traffic = new Set<Promise<unknown>>();
  private timer: NodeJS.Timeout | undefined;
  readonly producer: Producer;

  constructor(
    private readonly cluster: Cluster,
    credentials?: { accessKey: string; secretKey: string },
  ) {
    this.options = { nameServers: cluster.namesrvAddress, log: silentLog, ...(credentials && { credentials }) };
    this.producer = new Producer({ ...this.options, group: 'shop' });
  }

  async start(): Promise<void> {
    for (const [topic, queues] of Object.entries({ orders: 4, payments: 1, clicks: 2 })) {
      await this.cluster.createTopic(topic, queues);
    }
    for (let number = 0; number < ORDERS; number++) {
      const body = `{"order":900719925474099${number + 10},"customer":"c-${number % 7}","items":[{"sku":"tea","count":2}]}`;
      const tags = number % 10 === 0 ? 'express' : 'standard';
      this.receipts.push(await this.producer.send({ topic: 'orders', body, tags, keys: `order-${number}` }));
    }
    for (const body of ['refund 1', 'refund 2', 'refund 3']) await this.producer.send({ topic: 'payments', body });
    await this.consume('billing', 'orders', () => {});
    await this.consume('refunds', 'payments', (body) => {
      if (!this.isRepaired) throw new Error('card declined');
      this.refunded.push(body);
    });
  }

  async consume(group: string, topic: string, handle: (body: string) => void | Promise<void>): Promise<Consumer> {
    const options = { ...this.options, group, topic, from: 'first', maxRetries: 0 } as const;
    const consumer = new Consumer(options, ({ body }) => handle(String(body)));
    this.consumers.push(consumer);
    await consumer.start();
    return consumer;
  }

  /** Sends to `clicks` until `stop`. */
  startTraffic(): void {
    this.timer = setInterval(() => {
      if (this.traffic.size > 10) return;
      const sent = this.producer.send({ topic: 'clicks', body: 'click' }).catch(() => {});
      this.traffic.add(sent);
      void sent.then(() => this.traffic.delete(sent));
    }, 100);
  }

  async stop(): Promise<void> {
    clearInterval(this.timer);
    await Promise.all([this.producer, ...this.consumers].map((client) => client.stop()));
  }
}
