import type { Broker } from '@batonmq/broker';
import type { BrokerCore } from '@batonmq/broker/internals';
import { RemotingClient, RequestCode, signWith, type Credentials, type RemotingCommand } from '@batonmq/remoting';
import { SimulatedCluster, type SimulatedNode } from '@batonmq/testing';
import { bodiesOf, settle } from './raw-client';

type Node = SimulatedNode<Broker>;
type Fields = Readonly<Record<string, string | number | boolean>>;

export const METADATA_TOPIC = 'rmq_sys_BATON_METADATA';
export const coreOf = (node: Node): BrokerCore => (node.service as Broker).core;

/** A master, a slave, and an operator's requests to the current master. */
export class Group {
  readonly cluster: SimulatedCluster;
  private readonly client: RemotingClient;

  /** @param properties read by each broker when it starts */
  constructor(
    readonly properties: Record<string, string> = {},
    brokers = 2,
  ) {
    properties['autoCreateTopicEnable'] ??= 'false';
    this.cluster = new SimulatedCluster({ seed: 5, brokers, controllers: 1, brokerProperties: properties });
    this.client = new RemotingClient(this.cluster.client('operator'));
  }

  /** Starts a group with the topic Orders. */
  static async start(properties?: Record<string, string>, brokers?: number): Promise<Group> {
    const group = new Group(properties, brokers);
    await group.cluster.start();
    await group.createTopic('Orders');
    return group;
  }

  get master(): Node {
    return (this.cluster.master ?? this.cluster.brokers.find((one) => one.service?.role.isMaster)) as Node;
  }

  get slave(): Node {
    return this.cluster.brokers.find((one) => one !== this.master) as Node;
  }

  /** Signs all further requests. */
  signAs(credentials: Credentials): void {
    this.client.signWith(signWith(coreOf(this.master).host.checksums, credentials));
  }

  call(code: number, fields?: Fields, json?: unknown): Promise<RemotingCommand> {
    return this.callAt(this.master, code, fields, json);
  }

  callAt(node: Node, code: number, fields: Fields = {}, json?: unknown): Promise<RemotingCommand> {
    const header = Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, String(value)]));
    const body =
      json === undefined ? {} : { body: Buffer.from(typeof json === 'string' ? json : JSON.stringify(json)) };
    return settle(this.cluster, this.client.invoke(node.address, { code, header, ...body }, 10_000));
  }

  async must(code: number, fields?: Fields, json?: unknown): Promise<RemotingCommand> {
    const response = await this.call(code, fields, json);
    if (response.code !== 0) throw new Error(`request ${code} failed with ${response.code}: ${response.remark}`);
    return response;
  }

  createTopic(topic: string, queues = 1): Promise<RemotingCommand> {
    const sizes = { readQueueNums: queues, writeQueueNums: queues };
    return this.must(RequestCode.UPDATE_AND_CREATE_TOPIC, { topic, defaultTopic: 'TBW102', perm: 6, ...sizes });
  }

  deleteTopic(topic: string): Promise<RemotingCommand> {
    return this.must(RequestCode.DELETE_TOPIC_IN_BROKER, { topic });
  }

  createUser(username: string): Promise<RemotingCommand> {
    return this.must(RequestCode.AUTH_CREATE_USER, { username }, { password: `password-of-${username}` });
  }

  async hasUser(username: string): Promise<boolean> {
    return (await this.must(RequestCode.AUTH_GET_USER, { username })).body !== undefined;
  }

  /** @returns the response code */
  async send(topic: string, body: string, properties = ''): Promise<number> {
    const header = { a: 'shop', b: topic, c: 'TBW102', d: 1, e: 0, f: 0, g: 1, h: 0, i: properties };
    return (await this.call(RequestCode.SEND_MESSAGE_V2, header, body)).code;
  }

  pull(topic: string, queueOffset: number): Promise<RemotingCommand> {
    const rest = { maxMsgNums: 32, sysFlag: 4, commitOffset: 0, subscription: '*', subVersion: 0 };
    return this.call(RequestCode.PULL_MESSAGE, { consumerGroup: 'billing', topic, queueId: 0, queueOffset, ...rest });
  }

  async read(topic: string): Promise<string[]> {
    return bodiesOf(await this.pull(topic, 0));
  }

  commit(commitOffset: number): Promise<RemotingCommand> {
    return this.must(RequestCode.UPDATE_CONSUMER_OFFSET, {
      topic: 'Orders',
      consumerGroup: 'billing',
      queueId: 0,
      commitOffset,
    });
  }

  offset(group = 'billing', node = this.master): number | undefined {
    return coreOf(node).offsets.query('Orders', group, 0);
  }

  /** Sends and commits `count` messages of Orders, and waits until the slave has the offset. */
  async consume(count: number): Promise<void> {
    for (let at = 0; at < count; at += 1) await this.send('Orders', `m${at}`);
    await this.read('Orders');
    await this.commit(count);
    await this.until(() => this.offset('billing', this.slave) === count);
  }

  until(condition: () => boolean): Promise<void> {
    return this.cluster.until(String(condition), 60_000, condition);
  }

  /** Waits until both replicas are running and in the SyncStateSet. */
  inSync(): Promise<void> {
    return this.until(() => this.cluster.isComplete() && coreOf(this.slave).group.state().transferring);
  }

  /** Kills the master and waits for its successor. @returns the killed node */
  async failOver(): Promise<Node> {
    const { master, slave } = this;
    master.kill();
    await this.until(() => this.master === slave);
    return master;
  }

  /** Partitions the master from its slave and the controller, but not from the operator. */
  isolateMaster(): Node {
    const others = [this.slave, ...this.cluster.controllers].map(({ name }) => name);
    this.cluster.partition([this.master.name], others);
    return this.master;
  }

  /** Stops a broker cleanly and returns its file system and store directory. */
  async stop(node: Node) {
    const root = coreOf(node).store.options.storePathRootDir;
    await settle(this.cluster, node.stop());
    return { files: node.machine.boot().files, root };
  }
}
