import { Consumer, Producer } from '@batonmq/client';
import type { Host } from '@batonmq/host';
import { SimulatedCluster } from '@batonmq/testing';
import { mqadmin } from './command-line';

const HOUR_MS = 3_600_000;
const LIMIT_MS = 300_000;

/** A replica group of two with the topics `audit` and `orders`, in which days can pass. */
export class AgingCluster {
  /** What `nodeHost` returns, so that mqadmin runs in the simulation. */
  static operator: Host;

  readonly cluster: SimulatedCluster;
  private readonly client: { host: Host; nameServers: string };
  private readonly producer: Producer;

  private constructor(brokerProperties: Record<string, string>) {
    this.cluster = new SimulatedCluster({ seed: 1, controllers: 1, brokers: 2, brokerProperties, traceLevel: 'none' });
    AgingCluster.operator = this.cluster.client('laptop');
    this.client = { host: this.cluster.client('application'), nameServers: this.cluster.namesrvAddress };
    this.producer = new Producer(this.client);
  }

  static async start(brokerProperties: Record<string, string> = {}): Promise<AgingCluster> {
    const at = new AgingCluster({ keepFilesInNewGroup: 'true', ...brokerProperties });
    await at.cluster.start();
    for (const topic of ['audit', 'orders']) await at.cluster.createTopic(topic, 1);
    return at;
  }

  get master() {
    return this.cluster.master!;
  }

  get slave() {
    return this.cluster.brokers.find((node) => node !== this.master)!;
  }

  run(line: string): Promise<{ code: number; text: string }> {
    return this.type([...line.split(' '), '-n', this.cluster.namesrvAddress]);
  }

  async must(line: string): Promise<string> {
    const { code, text } = await this.run(line);
    if (code !== 0) throw new Error(`${line}: ${text}`);
    return text;
  }

  /** Runs a command that `text` names, exactly as it is printed there. */
  runPrinted(text: string, name: string): Promise<{ code: number; text: string }> {
    const [line] = new RegExp(`mqadmin ${name} .*?-n '[^']*'`).exec(text) ?? [];
    if (line === undefined) throw new Error(`no command ${name} in: ${text}`);
    return this.type((line.match(/'[^']*'|\S+/g) ?? []).slice(1).map((word) => word.replaceAll("'", '')));
  }

  /** Four of these messages fill a log file. */
  async send(topic: string, count: number): Promise<void> {
    for (let sent = 0; sent < count; sent++) await this.finish(this.producer.send({ topic, body: 'm'.padEnd(3700) }));
  }

  /** Lets the group `billing` read all that a topic has. @returns the number of messages */
  async consume(topic: string): Promise<number> {
    let count = 0;
    const consumer = new Consumer({ ...this.client, group: 'billing', topic, from: 'first' }, () => void count++);
    await this.finish(consumer.start());
    await this.cluster.world.run(7000);
    await this.finish(consumer.stop());
    return count;
  }

  async passHours(hours: number): Promise<void> {
    this.cluster.world.shiftWallClocks(hours * HOUR_MS);
    // A step of the clock counts only after an hour.
    for (const { service } of this.cluster.brokers) {
      Object.assign(service!.store.expiryClock, { trustedOffsetMs: Infinity });
    }
    await this.cluster.world.run(15_000);
  }

  /** Makes both replicas save the messages of `audit`, which no group has read, in kept files. */
  async keepAudit(count: number): Promise<void> {
    await this.send('audit', count);
    await this.send('orders', 40);
    await this.consume('orders');
    await this.passHours(100);
    for (const { address } of this.cluster.brokers) await this.run(`deleteExpiredCommitLog -b ${address}`);
    const hasFiles = () => this.cluster.brokers.every(({ service }) => service!.core.kept.files.catalog.bytes > 0);
    await this.cluster.until('both replicas have kept files', LIMIT_MS, hasFiles);
  }

  async storedIn(topic: string): Promise<number> {
    await this.cluster.world.run(1000);
    const { queues, store } = this.master.service!.core;
    return store.maxOffsetInQueue(topic, 0) - queues.minOffsetInQueue(topic, 0);
  }

  private async type(words: readonly string[]): Promise<{ code: number; text: string }> {
    const { code, out, error } = await this.finish(mqadmin(...words));
    return { code, text: error + out };
  }

  private async finish<T>(work: Promise<T>): Promise<T> {
    let hasEnded = false;
    const end = (): void => {
      hasEnded = true;
    };
    work.then(end, end);
    await this.cluster.until('the work has ended', LIMIT_MS, () => hasEnded);
    return work;
  }
}
