import { capabilities as standard, type Capability } from '@batonmq/broker';
import { restoreGroup, tieredStorage, type OpenObjectStore, type RestoreOptions } from '@batonmq/broker-tiered';
import { decodeMessages, type ReceivedMessage } from '@batonmq/message';
import { RequestCode, ResponseCode, type ExtFields, type RemotingCommand } from '@batonmq/remoting';
import type { SimulatedCluster } from '@batonmq/testing';
import { SimulatedObjectStore } from '@batonmq/simulation';
import { Group, type BrokerNode } from '../support/replica-group';
import { settle } from '../support/raw-client';

/** A replica group with tiered storage, whose local files expire as soon as they are uploaded. */
export class TieredGroup {
  private constructor(
    readonly group: Group,
    readonly cluster: SimulatedCluster,
    readonly bucket: SimulatedObjectStore,
    private readonly capabilities: readonly Capability[],
  ) {}

  static async start(
    keys: Record<string, string> = {},
    options: Parameters<typeof Group.start>[1] = {},
  ): Promise<TieredGroup> {
    const open: OpenObjectStore = (settings, host) => SimulatedObjectStore.of(cluster.world).open(settings, host);
    const capabilities = [...standard, tieredStorage(open)];
    const properties = {
      tieredStorageLevel: 'NOT_IN_DISK',
      objectStoreBucket: 'simulated',
      objectStoreTimeout: '2000',
      tieredStoreGroupCommitSize: '5000',
      tieredStoreDeleteFileInterval: '3000',
      tieredSnapshotInterval: '1000',
      deleteFileBatchMax: '1000',
      ...keys,
    };
    const cluster = Group.cluster(properties, { capabilities, ...options });
    return new TieredGroup(await Group.of(cluster), cluster, SimulatedObjectStore.of(cluster.world), capabilities);
  }

  status(node = this.group.master): Record<string, string> {
    return node.service!.core.runtimeInfo.table();
  }

  /** The names of the segment folders in the bucket. */
  segments(): string[] {
    return [
      ...new Set([...this.bucket.objects.keys()].flatMap((key) => /segments\/([^/]+)/.exec(key)?.[1] ?? [])),
    ].sort();
  }

  async uploaded(): Promise<void> {
    await this.cluster.until('the log is uploaded', 60_000, () => this.status()['tieredBehindBytes'] === '0');
    await this.cluster.world.run(500);
  }

  pull(topic: string, offset: number, fields: ExtFields = {}, address?: string): Promise<RemotingCommand> {
    const queue = { consumerGroup: 'billing', topic, queueId: '0', queueOffset: String(offset), maxMsgNums: '32' };
    const header = { ...queue, sysFlag: '4', commitOffset: '0', subscription: '*', subVersion: '0', ...fields };
    return this.group.invoke(RequestCode.PULL_MESSAGE, header, '', address);
  }

  /** Pulls a queue to its end. Any response that would move or stop a consumer fails the test. */
  async readAll(topic: string, from = 0, fields: ExtFields = {}): Promise<ReceivedMessage[]> {
    const { code, remark, body, extFields } = await this.pull(topic, from, fields);
    if (code === ResponseCode.PULL_NOT_FOUND) return [];
    expect(remark).toMatch(/^(FOUND|NO_MATCHED_MESSAGE)$/);
    const rest = await this.readAll(topic, Number(extFields['nextBeginOffset']), fields);
    return [...decodeMessages(body ?? Buffer.alloc(0)), ...rest];
  }

  /** Kills all replicas and erases their disks. @returns a function that restores the store of `node` */
  loseDisks(node: BrokerNode) {
    const { config } = node.service!.core;
    for (const { machine } of this.cluster.brokers) {
      machine.boot().files.removeTree('/store');
      machine.kill();
    }
    const { capabilities, bucket } = this;
    return (options: Partial<RestoreOptions> = {}, keys: object = {}) => {
      const all = {
        config: { ...config, ...keys } as RestoreOptions['config'],
        capabilities,
        openObjectStore: bucket.open,
      };
      return settle(this.cluster, restoreGroup(node.machine.boot(), { ...all, ...options }), 600_000);
    };
  }
}

export const bodies = (messages: readonly ReceivedMessage[]): string[] => messages.map(({ body }) => String(body));
export const numbered = (count: number, from = 0): string[] =>
  Array.from({ length: count }, (_, at) => `m${from + at}`);
