import { masterOf, type MasterCall, type TopicRoute } from '@batonmq/cluster-client';
import { decodeMessages } from '@batonmq/message';
import { Requests, withHandles, type ConsumerData, type SubscriptionData } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { ClientError, succeeded } from '../errors';
import type { Leased } from '../leases/leased-batch';
import { Receipts } from '../leases/receipts';
import { HeartbeatSender } from '../session/heartbeat-sender';
import { REQUEST_TIMEOUT_MS, type Session } from '../session/session';
import { connectionProblems } from '../session/status';
import { consumerDataOf, type SimpleConsumerOptions } from './options';
import { PopStartOffsets } from './pop-start-offsets';
import { SubscriptionCheck } from './subscription-check';
import { tagMatcher } from './tag-matcher';
import { verifySubscriptions } from './verify-subscriptions';

const { Notification, PopMessage } = Requests;

const SUBSCRIPTION_CHECK_MS = 30_000;
const NO_MESSAGE_CODES = new Set<number>([
  ResponseCode.POLLING_TIMEOUT,
  ResponseCode.POLLING_FULL,
  ResponseCode.PULL_NOT_FOUND,
]);

/** The fields of POP_MESSAGE that the caller chooses. */
interface PopFields {
  readonly maxMsgNums: number;
  readonly invisibleTime: number;
  readonly pollTime: number;
  readonly bornTime: number;
}

/** Pops one topic for a member of a group, and keeps that member registered with the masters. */
export class PopRequests {
  private readonly data: ConsumerData;
  private readonly subscription: SubscriptionData;
  private readonly heartbeats: HeartbeatSender;
  private readonly receipts: Receipts;
  private readonly subscriptionCheck: SubscriptionCheck;
  private readonly matches: ReturnType<typeof tagMatcher>;
  private readonly startOffsets: PopStartOffsets | undefined;
  private nextCheckMs = -Infinity;

  constructor(
    private readonly session: Session,
    private readonly options: SimpleConsumerOptions,
  ) {
    this.data = consumerDataOf(options, 'CONSUME_POP', session.host.clock.wallMs());
    this.subscription = this.data.subscriptionDataSet[0] as SubscriptionData;
    this.heartbeats = new HeartbeatSender(session, { consumer: this.data });
    this.receipts = new Receipts(session, options);
    this.subscriptionCheck = new SubscriptionCheck(session, this.data);
    this.matches = tagMatcher(this.subscription);
    if (options.from === 'last') {
      this.startOffsets = new PopStartOffsets(session, this.heartbeats, options, this.subscription);
    }
  }

  /** @throws ClientError see `verifySubscriptions` */
  verify(): Promise<void> {
    return verifySubscriptions(this.session, this.heartbeats, this.data);
  }

  /** See `Client.status`. */
  findProblems(): Promise<string[]> {
    return connectionProblems(this.session, this.heartbeats, [this.options.topic]);
  }

  unregister(): Promise<void> {
    return this.heartbeats.unregister();
  }

  /** Call it before each request to a replica group. @throws ClientError, RemotingError */
  async prepare(route: TopicRoute, brokerName: string, signal: AbortSignal): Promise<void> {
    const { session } = this;
    const { topic } = this.options;
    const master = masterOf(route, brokerName);
    if (master === undefined) throw new ClientError('NO_ROUTE', `${brokerName} has no master now`);

    this.heartbeats.maintain(topic, master);
    const nowMs = session.host.clock.monotonicMs();
    if (nowMs >= this.nextCheckMs) {
      this.nextCheckMs = nowMs + SUBSCRIPTION_CHECK_MS;
      // If the master is unavailable, the pop reports it.
      this.subscriptionCheck.membersAt(master, topic).catch(() => {});
    }
    if (this.startOffsets !== undefined) {
      await session.within(Infinity, this.startOffsets.ensure(route, brokerName), signal);
    }
  }

  /** @throws ClientError, RemotingError */
  async pop(brokerName: string, fields: PopFields, call: Partial<MasterCall>): Promise<Leased[]> {
    const { session, subscription } = this;
    const { group, topic, from } = this.options;
    const request = PopMessage.request({
      consumerGroup: group,
      topic,
      queueId: -1,
      bname: brokerName,
      initMode: from === 'last' ? 1 : 0,
      expType: subscription.expressionType,
      exp: subscription.subString,
      order: false,
      ...fields,
    });

    const response = await session.invokeMaster({ topic, brokerName }, request, {
      attemptTimeoutMs: undefined,
      onLateResponse: (sent, late) => this.receipts.releaseLate(brokerName, sent, late),
      ...call,
    });
    if (NO_MESSAGE_CODES.has(response.code)) return [];

    const header = PopMessage.response.header.of(succeeded(response, `popping ${topic}`));
    const messages = decodeMessages(PopMessage.response.body.of(response));
    const popped = withHandles(messages, header, brokerName).map(({ message, handle, reconsumeTimes }) => ({
      message: Object.assign(message, { reconsumeTimes, brokerName, extra: undefined }),
      brokerName,
      handle,
    }));
    return this.dropOtherTags(brokerName, popped);
  }

  /** Waits up to `pollTime` ms until a pop may find a message, and takes none. @throws ClientError, RemotingError */
  async waitForMessages(brokerName: string, pollTime: number, signal: AbortSignal): Promise<void> {
    const { session, subscription } = this;
    const { group, topic } = this.options;
    const request = Notification.request({
      consumerGroup: group,
      topic,
      queueId: -1,
      bname: brokerName,
      pollTime,
      bornTime: 0,
      expType: subscription.expressionType,
      exp: subscription.subString,
      order: false,
    });
    const response = await session.invokeMaster({ topic, brokerName }, request, {
      deadlineMs: session.host.clock.monotonicMs() + pollTime + REQUEST_TIMEOUT_MS,
      attemptTimeoutMs: undefined,
      signal,
    });
    succeeded(response, `waiting for messages of ${topic}`);
  }

  private dropOtherTags(brokerName: string, popped: Leased[]): Leased[] {
    const { matches } = this;
    if (matches === undefined) return popped;
    const others = popped.filter(({ message }) => !matches(message));
    // If this fails, they are redelivered and dropped again.
    this.receipts.acknowledge(brokerName, others).catch(() => {});
    return popped.filter(({ message }) => matches(message));
  }
}
