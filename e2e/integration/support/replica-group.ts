import type { Broker } from '@batonmq/broker';
import { decodeMessages } from '@batonmq/message';
import { RemotingClient, RequestCode, type ExtFields, type RemotingCommand } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { settle } from './raw-client';

export type BrokerNode = SimulatedCluster['brokers'][number];
type Options = Partial<ConstructorParameters<typeof SimulatedCluster>[0]>;

type SendOptions = Partial<{ body: string; sysFlag: number; queueId: number; address: string }>;

export const COMPACTED = '+cleanup.policy=COMPACTION';

/** Deletes entries of a directory on the disk of a broker that is not running. */
export function removeFiles(
  node: BrokerNode,
  directory: string,
  matches: (name: string, index: number) => boolean,
): void {
  const { files } = node.machine.boot();
  for (const name of files.list(directory).filter(matches)) files.removeTree(`${directory}/${name}`);
  node.kill();
}

/** A replica group whose log files expire at once. */
export class Group {
  private readonly remoting: RemotingClient;
  private sent = 0;

  /** @param cluster has been started */
  constructor(readonly cluster: SimulatedCluster) {
    this.remoting = new RemotingClient(cluster.client('client'));
  }

  static start(keys: Record<string, string> = {}, options: Options = {}): Promise<Group> {
    return Group.of(Group.cluster(keys, options));
  }

  /** The cluster of a group, not started yet. */
  static cluster(keys: Record<string, string>, options: Options): SimulatedCluster {
    const brokerProperties = {
      fileReservedTime: '0',
      compactionMappedFileSize: '16000',
      compactionCqMappedFileSize: '1000',
      ...keys,
    };
    return new SimulatedCluster({ seed: 1, brokers: 2, controllers: 1, brokerProperties, ...options });
  }

  static async of(cluster: SimulatedCluster): Promise<Group> {
    await cluster.start();
    return new Group(cluster);
  }

  get master(): BrokerNode {
    return this.cluster.master!;
  }

  get slave(): BrokerNode {
    return this.cluster.brokers.find((node) => node !== this.master)!;
  }

  get store(): Broker['store'] {
    return this.master.service!.store;
  }

  invoke(
    code: number,
    header: ExtFields,
    body: string | Buffer = '',
    address = this.master.address,
  ): Promise<RemotingCommand> {
    return settle(this.cluster, this.remoting.invoke(address, { code, header, body: Buffer.from(body) }, 10_000));
  }

  async createTopic(topic: string, attributes = '', queues = 1): Promise<void> {
    const header = {
      topic,
      attributes,
      defaultTopic: 'TBW102',
      readQueueNums: String(queues),
      writeQueueNums: String(queues),
      perm: '6',
      topicFilterType: 'SINGLE_TAG',
      order: 'false',
    };
    expect(await this.invoke(RequestCode.UPDATE_AND_CREATE_TOPIC, header)).toMatchObject({ code: 0 });
  }

  /** Each message has a key of its own. */
  trySend(
    topic: string,
    properties: ExtFields,
    { body = 'm', sysFlag = 0, queueId = 0, address }: SendOptions = {},
  ): Promise<RemotingCommand> {
    const key = `k${++this.sent}`;
    const i = Object.entries({ UNIQ_KEY: key, KEYS: key, ...properties })
      .map(([name, value]) => `${name}\u0001${value}\u0002`)
      .join('');
    const header = {
      a: 'shop',
      b: topic,
      c: 'TBW102',
      d: '1',
      e: String(queueId),
      f: String(sysFlag),
      g: '1',
      h: '0',
      i,
    };
    return this.invoke(RequestCode.SEND_MESSAGE_V2, header, body, address);
  }

  /** @returns the response header of the last message */
  async send(topic: string, count = 1, properties: ExtFields = {}, options: SendOptions = {}): Promise<ExtFields> {
    const response = await this.trySend(topic, properties, options);
    expect(response).toMatchObject({ code: 0 });
    return count > 1 ? this.send(topic, count - 1, properties, options) : response.extFields;
  }

  /** Number of messages that a consumer can read at the master. */
  count(topic: string): number {
    const { queues } = this.master.service!.core;
    let count = 0;
    for (let at = 0; ;) {
      const { chunks, nextBeginOffset } = queues.getMessages(topic, 0, at, 32, 1 << 20);
      count += decodeMessages(Buffer.concat(chunks)).length;
      if (nextBeginOffset <= at) return count;
      at = nextBeginOffset;
    }
  }

  /** Fills several log files. */
  async fill(): Promise<void> {
    await this.send('Filler', 12, {}, { body: 'x'.repeat(4000) });
  }

  /** Deletes everything sent so far from the master's log. */
  async expireLog(): Promise<void> {
    const end = this.store.log.maxOffset();
    await this.fill();
    for (let round = 0; round < 60 && this.store.log.minOffset() < end; round++) {
      await this.cluster.world.run(2000);
      await settle(this.cluster, this.store.deleteExpired());
    }
    expect(this.store.log.minOffset()).toBeGreaterThanOrEqual(end);
  }

  inSync(size: number): Promise<void> {
    const { cluster } = this;
    return cluster.until(
      `${size} in sync`,
      60_000,
      () => cluster.master !== undefined && cluster.groupState()?.syncStateSet.length === size,
    );
  }

  /** Restarts the slave with an empty disk. */
  async replaceDisk(): Promise<void> {
    const { slave } = this;
    slave.kill();
    await this.inSync(1);
    slave.machine.boot().files.removeTree('/store');
    slave.start();
  }

  /** Kills the master at the moment when the slave joins the SyncStateSet. */
  async failOver(): Promise<void> {
    await this.inSync(2);
    this.master.kill();
    await this.inSync(1);
  }

  async powerCycle(): Promise<void> {
    const { master } = this;
    master.crash();
    master.start();
    await this.inSync(1);
  }
}
