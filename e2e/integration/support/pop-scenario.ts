import { decodeMessages, encodeProperties, type ReceivedMessage } from '@batonmq/message';
import { Requests, parsePopHandle, withHandles, markedTopic } from '@batonmq/protocol';
import { RemotingClient, RequestCode, signWith, writeJson, type RemotingCommand } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { ENDS } from './proxied-run';
import { settle } from './raw-client';

type Fields = Readonly<Record<string, string | number | boolean | undefined>>;

export interface Delivery {
  readonly body: string;
  readonly message: ReceivedMessage;
  readonly reconsumeTimes: number;
  /** The header fields of its ack. */
  readonly receipt: Fields;
}

export const bodies = (deliveries: readonly Delivery[]): string[] => deliveries.map(({ body }) => body);
const credentialsOf = (user: string) => ({ accessKey: user, secretKey: `${user}-secret` });

export const ACL = {
  authenticationEnabled: 'true',
  authorizationEnabled: 'true',
  innerClientAuthenticationCredentials: JSON.stringify(credentialsOf('cluster')),
};

/** Sends requests one at a time to the master of a simulated group. Defaults to group `billing` and topic `Orders`. */
export class PopScenario {
  /** Signs the requests. */
  user = 'cluster';
  readonly host;
  private readonly remoting;

  private constructor(readonly cluster: SimulatedCluster) {
    this.host = cluster.client('app');
    this.remoting = new RemotingClient(this.host);
  }

  static async start(keys: Record<string, string> = {}, brokers = 1, attributes?: string): Promise<PopScenario> {
    const brokerProperties = { allAckInSyncStateSet: 'true', ...keys };
    const scenario = new PopScenario(new SimulatedCluster({ seed: 3, brokers, controllers: 1, brokerProperties }));
    await scenario.cluster.start();
    await scenario.createTopic('Orders', attributes);
    return scenario;
  }

  invoke(code: number, fields: Fields, body: object = Buffer.alloc(0)): Promise<RemotingCommand> {
    const header = Object.fromEntries(
      Object.entries(fields).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]])),
    );
    const sign = signWith(this.host.checksums, credentialsOf(this.user));
    const request = sign({ code, header, body: Buffer.isBuffer(body) ? body : writeJson(body) });
    return settle(this.cluster, this.remoting.invoke(this.cluster.master?.address ?? '', request, 30_000));
  }

  async ok(code: number, fields: Fields, body?: object): Promise<RemotingCommand> {
    const response = await this.invoke(code, fields, body);
    if (response.code !== 0) throw new Error(`request ${code} failed with ${response.code}: ${response.remark}`);
    return response;
  }

  async pass(ms: number): Promise<void> {
    await this.cluster.world.run(ms);
  }

  async createTopic(topic: string, attributes?: string): Promise<void> {
    await this.ok(RequestCode.UPDATE_AND_CREATE_TOPIC, {
      topic,
      defaultTopic: 'TBW102',
      readQueueNums: 1,
      writeQueueNums: 1,
      perm: 6,
      attributes,
    });
  }

  /** Creates a user who has only Sub on `resources`, and continues as that user. */
  async subscribeAs(username: string, ...resources: string[]): Promise<void> {
    await this.ok(RequestCode.AUTH_CREATE_USER, { username }, { password: credentialsOf(username).secretKey });
    const entries = resources.map((resource) => ({ resource, actions: ['Sub'], decision: 'Allow' }));
    await this.ok(RequestCode.AUTH_CREATE_ACL, { subject: `User:${username}` }, { policies: [{ entries }] });
    this.user = username;
  }

  async send(body: string | Buffer, properties: Record<string, string> = {}, fields: Fields = {}): Promise<void> {
    const i = encodeProperties(new Map(Object.entries(properties)));
    const code = fields['m'] ? RequestCode.SEND_BATCH_MESSAGE : RequestCode.SEND_MESSAGE_V2;
    await this.ok(
      code,
      { a: 'shop', b: 'Orders', c: 'TBW102', d: 1, e: 0, f: 0, g: 1, h: 0, i, ...fields },
      Buffer.from(body),
    );
  }

  async pop(fields: Fields = {}): Promise<Delivery[]> {
    const header = {
      topic: 'Orders',
      consumerGroup: 'billing',
      queueId: -1,
      maxMsgNums: 32,
      invisibleTime: 3000,
      pollTime: 100,
      initMode: 0,
      ...fields,
    };
    const { code, body = Buffer.alloc(0), extFields } = await this.invoke(RequestCode.POP_MESSAGE, header);
    expect([0, 210]).toContain(code);
    const { topic, consumerGroup } = header;
    return withHandles(decodeMessages(body), Requests.PopMessage.response.header.decode(extFields), 'broker-a').map(
      ({ message, handle: extraInfo, reconsumeTimes }) => {
        const { retry = '0', queueId, queueOffset: offset } = parsePopHandle(extraInfo) ?? {};
        const receipt = { topic: markedTopic(topic, consumerGroup, retry), consumerGroup, queueId, offset, extraInfo };
        return { body: String(message.body), message, reconsumeTimes, receipt };
      },
    );
  }

  async ack(...deliveries: (Delivery | undefined)[]): Promise<void> {
    for (const one of deliveries) await this.ok(RequestCode.ACK_MESSAGE, one?.receipt ?? {});
  }

  /** Pops and acks for `ms`. @returns the bodies */
  async drain(ms: number, fields: Fields = {}): Promise<string[]> {
    const all: Delivery[] = [];
    for (const end = this.cluster.world.now() + ms; this.cluster.world.now() < end;) {
      const popped = await this.pop({ pollTime: 1000, ...fields });
      await this.ack(...popped);
      all.push(...popped);
    }
    return bodies(all);
  }

  async pull(topic: string, consumerGroup = 'reader'): Promise<string[]> {
    const header = {
      topic,
      consumerGroup,
      queueId: 0,
      queueOffset: 0,
      maxMsgNums: 32,
      sysFlag: 4,
      commitOffset: 0,
      subscription: '*',
      subVersion: 0,
    };
    const { body = Buffer.alloc(0) } = await this.invoke(RequestCode.PULL_MESSAGE, header);
    return decodeMessages(body).map((message) => String(message.body));
  }

  /** As a proxy does. */
  async deadLetter(delivery: Delivery | undefined): Promise<void> {
    const {
      topic: originTopic,
      consumerGroup: group,
      queueId: originQueueId,
      offset: originQueueOffset,
    } = delivery?.receipt ?? {};
    await this.ok(RequestCode.CONSUMER_SEND_MSG_BACK, {
      offset: delivery?.message.physicalOffset,
      delayLevel: -1,
      group,
      originTopic,
      originQueueId,
      originQueueOffset,
    });
    await this.ack(delivery);
  }

  async reset(offset: number): Promise<void> {
    await this.ok(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, {
      topic: 'Orders',
      group: 'billing',
      queueId: 0,
      offset,
      timestamp: -1,
      isForce: true,
    });
  }

  /** Waits for the next master. A broker without replicas is started again. */
  async loseMaster(how: 'kill' | 'switch' | 'stop'): Promise<void> {
    const { cluster } = this;
    const old = cluster.node(cluster.master?.name ?? '');
    const isAlone = cluster.brokers.length === 1;
    if (how === 'stop') await settle(cluster, old.stop());
    else ENDS[how](cluster, old.name);
    if (isAlone) old.start();
    await cluster.until('a master', 60_000, () => cluster.master !== undefined && (isAlone || cluster.master !== old));
    await this.pass(200);
  }

  shiftClocks(ms: number): void {
    for (const { machine } of this.cluster.brokers) machine.shiftWallClock(ms);
  }
}
