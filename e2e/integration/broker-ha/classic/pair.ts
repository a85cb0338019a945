import type { Broker } from '@batonmq/broker';
import { Admin } from '@batonmq/admin';
import { Producer } from '@batonmq/client';
import { RemotingClient, RequestCode, type OutgoingRequest, type RemotingCommand } from '@batonmq/remoting';
import { SimulatedCluster, type SimulatedNode } from '@batonmq/testing';

export const MASTER = { enableControllerMode: 'false', brokerRole: 'SYNC_MASTER', brokerId: '0', inSyncReplicas: '2' };

/** A master and a slave by configuration; brokers read `properties` when they start. */
export class Pair {
  readonly properties: Record<string, string> = { allAckInSyncStateSet: 'false' };
  readonly cluster: SimulatedCluster;
  private readonly producer: Producer;
  private client: RemotingClient | undefined;
  private readonly sent: string[] = [];

  /** @param keys replace those of {@link MASTER} */
  constructor(
    seed: number,
    private readonly keys: Readonly<Record<string, string>> = {},
  ) {
    this.cluster = new SimulatedCluster({ seed, brokers: 2, controllers: 1, brokerProperties: this.properties });
    const { namesrvAddress } = this.cluster;
    this.producer = new Producer({ host: this.cluster.client('producer'), nameServers: namesrvAddress });
  }

  get master(): Broker {
    return this.cluster.brokers[0]?.service as Broker;
  }
  get slave(): Broker {
    return this.cluster.brokers[1]?.service as Broker;
  }

  async start(): Promise<void> {
    const { cluster } = this;
    cluster.nameServers[0]?.start();
    this.boot('slave');
    await cluster.world.run(500);
    this.boot('master');
    await cluster.until('the slave follows', 30_000, () => this.slave?.core.group.state().transferring === true);
  }

  boot(role: 'master' | 'slave'): void {
    Object.assign(this.properties, MASTER, this.keys, role === 'slave' && { brokerRole: 'SLAVE', brokerId: '1' });
    this.node(role).start();
  }

  node(role: 'master' | 'slave'): SimulatedNode<Broker> {
    return this.cluster.brokers[role === 'master' ? 0 : 1] as SimulatedNode<Broker>;
  }

  ask(role: 'master' | 'slave', request: OutgoingRequest): Promise<RemotingCommand> {
    this.client ??= new RemotingClient(this.cluster.client('consumer'));
    return this.wait('a response', this.client.invoke(this.node(role).address, request, 10_000));
  }

  async wait<T>(what: string, promise: Promise<T>): Promise<T> {
    let done = false;
    const settled = promise.finally(() => {
      done = true;
    });
    settled.catch(() => undefined);
    await this.cluster.until(what, 60_000, () => done);
    return settled;
  }

  async createTopic(topic: string): Promise<void> {
    const { namesrvAddress, brokers } = this.cluster;
    const admin = new Admin({ host: this.cluster.client('operator'), nameServers: namesrvAddress });
    await this.wait('the topic is made', admin.createTopic(brokers[0]?.address as string, topic, 1));
  }

  async deleteTopic(topic: string): Promise<void> {
    const client = new RemotingClient(this.cluster.client('operator'));
    const request = { code: RequestCode.DELETE_TOPIC_IN_BROKER, header: { topic } };
    const response = await this.wait(
      'a response',
      client.invoke(this.cluster.brokers[0]?.address as string, request, 5000),
    );
    expect(response.code).toBe(0);
  }

  async send(topic: string, count: number): Promise<void> {
    for (let i = 0; i < count; i++) {
      const body = `${topic} ${this.sent.length}`;
      await this.wait('a send', this.producer.send({ topic, body: Buffer.from(body) }));
      this.sent.push(body);
    }
  }

  async level(): Promise<void> {
    await this.cluster.until('both logs are identical', 30_000, () => {
      const one = this.master.store.log;
      const other = this.slave.store.log;
      return one.maxOffset() === other.maxOffset() && other.maxOffset() === this.slave.store.dispatchedOffset();
    });
  }
}
