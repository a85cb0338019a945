import { DLQ_PREFIX } from '@batonmq/message';
import { Requests as R } from '@batonmq/protocol';
import {
  ResponseCode,
  writeJson,
  type OutgoingRequest,
  type RemotingClient,
  type RemotingCommand,
} from '@batonmq/remoting';
import { eventually } from '../../../../harness/deadline';
import { withMessages, type Observation } from './observation';
import { MOVED_OFFSET, type Sequence } from './operations';
import { BROKER_NAMES, type BrokerName, type Side } from './sides';

export const TIMEOUT_MS = 60_000;
/** Nothing is redelivered during a run. */
export const INVISIBLE_MS = 3_600_000;
export const GRPC_OK = 'OK';
export const COMMIT_FLAG = 1;
export const SUBSCRIPTION_FLAG = 4;
export const PULLERS = 'pullers';
export const POPPERS = 'poppers';
export const ORDERED_POPPERS = 'ordered-poppers';

const DISPATCH_MS = 3000;
const SETTINGS = {
  defaultTopic: 'TBW102',
  readQueueNums: 1,
  writeQueueNums: 1,
  perm: 6,
  order: false,
  topicFilterType: 'SINGLE_TAG',
  topicSysFlag: 0,
  force: false,
};

export const SEND_FIELDS = {
  producerGroup: 'shop',
  defaultTopic: 'TBW102',
  defaultTopicQueueNums: 1,
  queueId: 0,
  sysFlag: 0,
  flag: 7,
  bornTimestamp: 1,
  reconsumeTimes: 0,
  unitMode: false,
  batch: false,
};

const isSuccess = ({ code }: Observation): boolean => code === ResponseCode.SUCCESS || code === GRPC_OK;

/** The topic of one sequence, on one side. */
export class Subject {
  /** The topic that consumers read. Producers send to {@link parent}. */
  readonly topic: string;
  /** The properties that route a message from the parent to the topic. */
  readonly routing: Readonly<Record<string, string>>;
  leader: BrokerName = 'broker-a';
  /** The number of messages in the topic's physical queue at the leader. */
  storedAtLeader = 0;
  private sent = 0;

  constructor(
    private readonly client: RemotingClient,
    readonly side: Side,
    readonly kind: Sequence['subject'],
    readonly parent: string,
  ) {
    this.topic = kind === 'lmq' ? `%LMQ%${parent}` : parent;
    this.routing = kind === 'lmq' ? { INNER_MULTI_DISPATCH: this.topic } : {};
  }

  /** Creates the groups, and waits until the second broker can read from the first. */
  static async prepare(client: RemotingClient, side: Side): Promise<void> {
    const subject = new Subject(client, side, 'static', 'Preparation');
    for (const broker of BROKER_NAMES) {
      for (const groupName of [PULLERS, POPPERS, ORDERED_POPPERS]) {
        await subject.change(R.UpdateAndCreateSubscriptionGroup.request({}, { groupName }), broker);
      }
    }
    await subject.create();
    await subject.move();
    const request = R.GetMinOffset.request({ topic: subject.topic, queueId: 0 });
    await eventually(TIMEOUT_MS, 'brokers know each other', async () => (await subject.ask(request)).code === 0);
  }

  async create(): Promise<void> {
    const config = { ...SETTINGS, topic: this.parent, readQueueNums: 2, attributes: '+message.type=NORMAL' };
    if (this.kind === 'static') await this.map(1, ['broker-a']);
    else await this.change(R.UpdateAndCreateTopic.request(config));
    await this.routed();
    if (this.kind !== 'lmq') return;
    // Offsets in the LMQ then differ from those in its parent.
    const header = { ...SEND_FIELDS, topic: this.parent, properties: '' };
    await this.change(R.SendMessageV2.request(header, Buffer.from('only in the parent')));
  }

  /** Moves the queue of a static topic to the second broker. */
  async move(): Promise<void> {
    await this.map(2, BROKER_NAMES);
    this.leader = 'broker-b';
    this.storedAtLeader = 0;
    await this.routed();
  }

  ask(request: OutgoingRequest, broker = this.leader): Promise<RemotingCommand> {
    return this.client.invoke(this.side.brokers[broker], request, TIMEOUT_MS);
  }

  /** Calls `send` with `count` new message ids. If it succeeds, waits until consumers can read the messages. */
  async sending(count: number, send: (ids: string[]) => Promise<Observation>): Promise<Observation> {
    const before = await this.endOf(this.topic);
    const result = await send(
      Array.from({ length: count }, () => {
        this.sent += 1;
        return String(this.sent).padStart(34, '0');
      }),
    );
    if (!isSuccess(result)) return result;
    this.storedAtLeader += count;
    await eventually(DISPATCH_MS, 'the dispatch', async () => (await this.endOf(this.topic)) >= before + count, 1);
    return result;
  }

  /** Calls `send`. If it succeeds, adds the group's new dead letter to its result. */
  async deadLettering(group: string, send: () => Promise<Observation>): Promise<Observation> {
    const topic = DLQ_PREFIX + group;
    const queueOffset = await this.endOf(topic);
    const result = await send();
    if (!isSuccess(result)) return result;
    await eventually(DISPATCH_MS, 'the dead letter', async () => (await this.endOf(topic)) > queueOffset, 1);
    return { ...result, ...withMessages(await this.read(topic, queueOffset)) };
  }

  /** Pulls one message of queue 0, without affecting the groups. */
  read(topic: string, queueOffset: number): Promise<RemotingCommand> {
    const header = {
      consumerGroup: 'TOOLS_CONSUMER',
      topic,
      queueId: 0,
      queueOffset,
      maxMsgNums: 1,
      commitOffset: 0,
      sysFlag: SUBSCRIPTION_FLAG,
      subscription: '*',
      expressionType: 'TAG',
      subVersion: 0,
      suspendTimeoutMillis: 0,
    };
    return this.ask(R.PullMessage.request(header));
  }

  private async endOf(topic: string): Promise<number> {
    return Number((await this.ask(R.GetMaxOffset.request({ topic, queueId: 0 }))).extFields['offset']);
  }

  private async routed(): Promise<void> {
    const request = R.GetRouteInfoByTopic.request({ topic: this.parent });
    const hasLeader = async (): Promise<boolean> =>
      String((await this.client.invoke(this.side.namesrv, request, TIMEOUT_MS)).body).includes(this.leader);
    await eventually(TIMEOUT_MS, `a route of ${this.parent}`, hasLeader, 2);
  }

  /** @param brokers those that have had the queue, in order */
  private async map(epoch: number, brokers: readonly BrokerName[]): Promise<void> {
    const { topic } = this;
    const unbounded = { queueId: 0, startOffset: 0, endOffset: -1, timeOfStart: -1, timeOfEnd: -1 };
    const hostedQueues = {
      0: brokers.map((bname, gen) => ({ ...unbounded, gen, bname, logicOffset: gen * MOVED_OFFSET })),
    };
    for (const bname of brokers) {
      const body = writeJson({ topic, scope: '__global__', totalQueues: 1, bname, epoch, dirty: false, hostedQueues });
      await this.change({ ...R.UpdateAndCreateStaticTopic.request({ ...SETTINGS, topic }), body }, bname);
    }
  }

  private async change(request: OutgoingRequest, broker?: BrokerName): Promise<void> {
    const { code, remark } = await this.ask(request, broker);
    if (code !== ResponseCode.SUCCESS) throw new Error(`request ${request.code} failed with ${code}: ${remark}`);
  }
}
