import { Consumer, Producer } from '@batonmq/client';
import type { SimulatedCluster } from '@batonmq/testing';

const TOPIC = 'orders';
const SENDERS = 4;

/** Sends continuously and records the acks. */
export class Traffic {
  readonly acknowledged = new Set<string>();
  private sending = true;
  private number = 0;
  private readonly senders: Promise<void>[];

  private constructor(private readonly cluster: SimulatedCluster) {
    const producer = new Producer({ host: cluster.client('producer'), nameServers: cluster.namesrvAddress });
    this.senders = Array.from({ length: SENDERS }, () => this.send(producer));
  }

  static async on(cluster: SimulatedCluster): Promise<Traffic> {
    await cluster.createTopic(TOPIC, 2);
    return new Traffic(cluster);
  }

  private async send(producer: Producer): Promise<void> {
    while (this.sending) {
      const text = String(this.number++);
      const sent = producer.send({ topic: TOPIC, body: Buffer.from(text) });
      await sent.then(
        () => this.acknowledged.add(text),
        () => {},
      );
    }
  }

  /** Waits until all replicas are in sync and more sends have succeeded. */
  async flows(): Promise<void> {
    const before = this.acknowledged.size;
    const { cluster } = this;
    await cluster.until('messages flow', 120_000, () => this.acknowledged.size > before + 20 && cluster.isComplete());
  }

  async stop(): Promise<void> {
    this.sending = false;
    await settle(this.cluster, Promise.all(this.senders));
  }

  /** Stops sending. @returns the acknowledged messages that are missing */
  async missing(): Promise<string[]> {
    const { cluster } = this;
    await this.stop();
    const missing = new Set(this.acknowledged);
    const options = { host: cluster.client('consumer'), nameServers: cluster.namesrvAddress, group: 'billing' };
    void new Consumer({ ...options, topic: TOPIC }, ({ body }) => void missing.delete(body.toString())).start();
    await cluster.until('all is consumed', 60_000, () => missing.size === 0).catch(() => {});
    return [...missing];
  }
}

/** Runs the world until the work is done. */
export async function settle<T>(cluster: SimulatedCluster, work: Promise<T>): Promise<T> {
  let done = false;
  const end = (): void => {
    done = true;
  };
  work.then(end, end);
  await cluster.until('a response', 60_000, () => done);
  return work;
}
