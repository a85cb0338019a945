import { Admin } from '@batonmq/admin';
import type { Broker } from '@batonmq/broker';
import { decodeMessages, pair } from '@batonmq/message';
import { RemotingClient, RequestCode, type ExtFields, type RemotingCommand } from '@batonmq/remoting';
import { SimulatedCluster, limitPageCache } from '@batonmq/testing';
import { settle } from '../../support/raw-client';
import { Group } from '../../support/replica-group';

type Properties = Record<string, string | number>;

/** One page, so that no two messages share a read by chance. */
const BODY = 'x'.repeat(4096);
const KEYS = {
  allAckInSyncStateSet: 'true',
  mappedFileSizeCommitLog: String(4 << 20),
  mappedFileSizeConsumeQueue: '60000',
  tailCacheBytes: String(1 << 20),
  maxMessageSize: '65536',
  fileReservedTime: '0',
  deleteWhen: '',
  // Scrubbing would bring a store this small back into the page cache.
  scrubBytesPerSecond: '0',
};

export const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
export const messagesOf = ({ body }: RemotingCommand) => decodeMessages(body ?? Buffer.alloc(0));
const encode = (properties: Properties): string =>
  Object.entries(properties)
    .map(([name, value]) => pair(name, String(value)))
    .join('');

/** A master and a slave whose files can be evicted, and which must never wait long for their disks. */
export class ColdGroup {
  /** Ticks in which a broker has waited for more than 32 reads. */
  readonly violations: string[] = [];
  /** How often a producer was asked about a transaction. */
  checks = 0;
  readonly admin: Admin;
  private readonly remoting: RemotingClient;

  private constructor(
    readonly cluster: SimulatedCluster,
    readonly group: Group,
  ) {
    const host = cluster.client('application');
    this.admin = new Admin({ host, nameServers: cluster.namesrvAddress });
    this.remoting = new RemotingClient(host);
    this.remoting.handle(RequestCode.CHECK_TRANSACTION_STATE, () => void this.checks++);
    limitPageCache(cluster, 32 << 20, (violation) => this.violations.push(violation));
  }

  /** @param queues of the topic `Orders`, which the group `billing` reads */
  static async start(queues: number, keys: Record<string, string> = {}): Promise<ColdGroup> {
    const cluster = new SimulatedCluster({
      seed: 1,
      brokers: 2,
      controllers: 1,
      brokerProperties: { ...KEYS, ...keys },
    });
    const cold = new ColdGroup(cluster, await Group.of(cluster));
    await cold.group.createTopic('Orders', '', queues);
    await cold.run(cold.admin.groups.save(cold.group.master.address, { groupName: 'billing' }));
    return cold;
  }

  get broker(): Broker {
    return this.group.master.service!;
  }

  run<T>(work: Promise<T>): Promise<T> {
    return settle(this.cluster, work);
  }

  /** Makes `count` requests in one tick, and waits for their responses. */
  all(count: number, request: (index: number) => Promise<RemotingCommand>): Promise<RemotingCommand[]> {
    return this.run(Promise.all(range(count).map(request)));
  }

  invoke(code: number, header: ExtFields, body = '', address = this.group.master.address): Promise<RemotingCommand> {
    return this.remoting.invoke(address, { code, header, body: Buffer.from(body) }, 30_000);
  }

  send(topic: string, queueId: number, properties: Properties, sysFlag = 0, body = BODY): Promise<RemotingCommand> {
    const header = {
      a: 'shop',
      b: topic,
      c: 'TBW102',
      d: 1,
      e: queueId,
      f: sysFlag,
      g: 1,
      h: 0,
      i: encode(properties),
    };
    return this.invoke(RequestCode.SEND_MESSAGE_V2, header, body);
  }

  pull(queueId: number, queueOffset: number, fields: ExtFields = {}): Promise<RemotingCommand> {
    const header = { consumerGroup: 'billing', topic: 'Orders', queueId, queueOffset, maxMsgNums: 32, sysFlag: 4 };
    return this.invoke(RequestCode.PULL_MESSAGE, {
      ...header,
      commitOffset: 0,
      subscription: '*',
      subVersion: 0,
      ...fields,
    });
  }

  pop(fields: ExtFields = {}): Promise<RemotingCommand> {
    const header = { consumerGroup: 'billing', topic: 'Orders', queueId: -1, maxMsgNums: 32, initMode: 0 };
    return this.invoke(RequestCode.POP_MESSAGE, { ...header, pollTime: 0, invisibleTime: 600_000, ...fields });
  }

  /** Moves everything out of the tail caches, and lets the queues release their buffers. */
  async age(): Promise<void> {
    await this.all(40, () => this.send('Filler', 0, {}, 0, 'x'.repeat(60_000)));
    await this.evict();
  }

  /** Empties the page caches, once the brokers no longer rely on their last loads. */
  async evict(): Promise<void> {
    await this.cluster.world.run(11_000);
    for (const { machine } of this.cluster.brokers) machine.disk.pageCache?.evictAll();
  }
}
