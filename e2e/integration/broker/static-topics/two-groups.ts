import type { Broker, Capability } from '@batonmq/broker';
import { Requests } from '@batonmq/protocol';
import {
  RemotingClient,
  RequestCode,
  readJson,
  writeJson,
  type ExtFields,
  type RemotingCommand,
} from '@batonmq/remoting';
import { SimulatedCluster, type SimulatedNode } from '@batonmq/testing';
import { settle } from '../../support/traffic';

export interface MappingItem {
  readonly gen: number;
  readonly queueId: number;
  readonly bname: string;
  readonly logicOffset: number;
}

/** Two replica groups, broker-a of two and broker-b of one, as an operator's tool sees them. */
export class TwoGroups {
  private readonly properties: Record<string, string> = {};
  readonly cluster: SimulatedCluster;
  private readonly client: RemotingClient;
  private epoch = 1;

  constructor(seed: number, more: Readonly<Record<string, string>> = {}, capabilities?: readonly Capability[]) {
    Object.assign(this.properties, more);
    const own = capabilities === undefined ? {} : { capabilities };
    this.cluster = new SimulatedCluster({ seed, controllers: 1, brokerProperties: this.properties, ...own });
    this.client = new RemotingClient(this.cluster.client('tool'));
  }

  async start(): Promise<void> {
    const { cluster } = this;
    for (const node of [...cluster.nameServers, ...cluster.controllers]) node.start();
    for (const [at, node] of cluster.brokers.entries()) this.boot(node, at < 2 ? 'broker-a' : 'broker-b');
    await cluster.until('both have a master', 60_000, () => this.hasMaster('broker-a') && this.hasMaster('broker-b'));
    await cluster.until('the second of broker-a follows', 60_000, () => this.isWhole());
  }

  /** Whether both replicas of broker-a are in sync. */
  isWhole(): boolean {
    const state = this.hasMaster('broker-a') ? this.master('broker-a').service?.replication?.state() : undefined;
    return state?.syncStateSet.length === 2;
  }

  boot(node: SimulatedNode<Broker>, brokerName: string): void {
    this.properties['brokerName'] = brokerName;
    node.start();
  }

  master(brokerName: string): SimulatedNode<Broker> {
    const nodes = this.cluster.brokers.slice(...(brokerName === 'broker-a' ? [0, 2] : [2]));
    return nodes.find(({ service }) => service?.role.isMaster === true) as SimulatedNode<Broker>;
  }

  hasMaster(brokerName: string): boolean {
    return (this.master(brokerName) as unknown) !== undefined;
  }

  invoke(brokerName: string, code: number, header: ExtFields, body?: Buffer) {
    const { address } = this.master(brokerName);
    const request = { code, header, ...(body === undefined ? {} : { body }) };
    return settle(this.cluster, this.client.invoke(address, request, 10_000));
  }

  /** Sends a mapping to a broker, like `updateStaticTopic` and `remappingStaticTopic`. */
  async map(
    brokerName: string,
    topic: string,
    hostedQueues: Record<number, readonly MappingItem[]>,
  ): Promise<RemotingCommand> {
    const header = Requests.UpdateAndCreateStaticTopic.header.encode({
      topic,
      defaultTopic: 'TBW102',
      readQueueNums: 2,
      writeQueueNums: 2,
      perm: 6,
      order: false,
      force: false,
      topicFilterType: 'SINGLE_TAG',
      topicSysFlag: 0,
      attributes: undefined,
    });
    const more = { startOffset: 0, endOffset: -1, timeOfStart: -1, timeOfEnd: -1 };
    const full = Object.entries(hostedQueues).map(([id, all]) => [id, all.map((one) => ({ ...one, ...more }))]);
    const mapping = {
      topic,
      scope: '__global__',
      totalQueues: 2,
      bname: brokerName,
      epoch: this.epoch++,
      dirty: false,
    };
    const body = writeJson({ ...mapping, currIdMap: {}, hostedQueues: Object.fromEntries(full) });
    return this.invoke(brokerName, RequestCode.UPDATE_AND_CREATE_STATIC_TOPIC, header, body);
  }

  send(brokerName: string, topic: string, queueId: number, body: string): Promise<RemotingCommand> {
    const header = Requests.SendMessageV2.header.encode({
      producerGroup: 'shop',
      topic,
      defaultTopic: 'TBW102',
      defaultTopicQueueNums: 1,
      queueId,
      sysFlag: 0,
      bornTimestamp: 1,
      flag: 0,
      properties: '',
      reconsumeTimes: 0,
      unitMode: false,
      maxReconsumeTimes: undefined,
      batch: false,
      bname: brokerName,
    });
    return this.invoke(brokerName, RequestCode.SEND_MESSAGE_V2, header, Buffer.from(body));
  }

  pull(brokerName: string, topic: string, queueId: number, queueOffset: number): Promise<RemotingCommand> {
    const header = Requests.PullMessage.header.encode({
      consumerGroup: 'readers',
      topic,
      queueId,
      queueOffset,
      maxMsgNums: 4,
      sysFlag: 4,
      maxMsgBytes: undefined,
      commitOffset: 0,
      suspendTimeoutMillis: 0,
      subVersion: 0,
      subscription: '*',
      expressionType: 'TAG',
    });
    return this.invoke(brokerName, RequestCode.PULL_MESSAGE, header);
  }

  async route(topic: string): Promise<unknown> {
    const header = { topic, acceptStandardJsonOnly: 'true' };
    const request = { code: RequestCode.GET_ROUTEINFO_BY_TOPIC, header };
    const address = this.cluster.nameServers[0]?.address ?? '';
    const response = await settle(this.cluster, this.client.invoke(address, request, 10_000));
    return readJson(response.body as Buffer);
  }

  /** Sends a request that returns an offset. */
  async offset(brokerName: string, code: number, header: Record<string, string>): Promise<number> {
    const { extFields, code: responded } = await this.invoke(brokerName, code, header);
    return responded === 0 ? Number(extFields['offset']) : -responded;
  }
}
