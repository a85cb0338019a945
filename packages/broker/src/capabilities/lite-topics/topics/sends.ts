import type { MessageInput } from '@batonmq/broker-store';
import { declareLimit } from '@batonmq/host';
import { ChurnSet } from '@batonmq/host/internals';
import {
  DLQ_PREFIX,
  PROPERTY,
  RETRY_PREFIX,
  SYS_FLAG,
  propertyOf,
  LITE_PREFIX,
  listedLmqNames,
  liteQueueName,
  liteTopicProblem,
  parseLiteQueueName,
} from '@batonmq/message';
import { sendRequests, variantOf } from '@batonmq/protocol';
import { ResponseCode, type RemotingCommand, type Response } from '@batonmq/remoting';
import { LimitExceeded } from '@batonmq/remoting/internals';
import type { BrokerCore } from '../../../core/core';
import type { LiteSettings } from '../settings';
import type { Catalog } from './catalog';
import type { DeletionLog } from './deletion-log';

const QUEUES_LIMIT = declareLimit('maxLmqConsumeQueueNum');

const KEY = `${PROPERTY.liteTopic}\u0001`;
const REDIRECTING = ['TIMER_DELIVER_MS', 'TIMER_DELAY_MS', 'TIMER_DELAY_SEC', '__STARTDELIVERTIME'];
/** How long a send waits for the deletion of its lite topic, which takes one replication round trip. */
const HOLD_MS = 1000;
/** Limits how often all parents are visited: 50,000 of them once per second. */
const PARENTS_PER_MS = 50;

const illegal = (remark: string): Response => ({ code: ResponseCode.MESSAGE_ILLEGAL, remark });
/** Retries and dead letters keep the properties of their originals. */
const holdsCopies = (topic: string): boolean => topic.startsWith(RETRY_PREFIX) || topic.startsWith(DLQ_PREFIX);

/** Assigns messages to their lite topics, which they create (news-5.5.md 3.2). */
export class LiteSends {
  /** New lite topics whose first message is not visible yet. They count for the quota. */
  private readonly creating = new ChurnSet<string>();
  private counted = { total: 0, untilMs: -Infinity };

  constructor(
    private readonly core: Pick<BrokerCore, 'host' | 'store' | 'putHooks' | 'requests' | 'limits'>,
    private readonly settings: LiteSettings,
    private readonly catalog: Catalog,
    private readonly deletions: DeletionLog,
  ) {
    core.requests.intercept((request) => (deletions.hasPending ? this.hold(request) : undefined));
    core.putHooks.addValidator((message, isBatch) => this.rejectionOf(message, isBatch));
    if (settings.enableLmq) core.putHooks.addValidator((message) => this.directWriteOf(message));
    core.putHooks.add({
      triggerProperties: [PROPERTY.liteTopic],
      place: (message) => this.place(message),
      charge: (placed, { user }) => this.charge(placed, user),
    });
  }

  arrived(queue: string): void {
    if (this.creating.size > 0 && this.creating.delete(queue)) this.counted.total++;
  }

  /** The lite topics of all parents. With many parents, deletions are noticed late. */
  private total(): number {
    const { catalog } = this;
    const nowMs = this.core.host.clock.monotonicMs();
    if (nowMs >= this.counted.untilMs) {
      this.counted = { total: catalog.count(), untilMs: nowMs + Math.floor(catalog.parents().length / PARENTS_PER_MS) };
    }
    return this.counted.total;
  }

  /** Delays a send whose lite topic is being deleted, because its offset is not known yet. */
  private hold(request: RemotingCommand): Promise<undefined> | undefined {
    const { store, host } = this.core;
    const fields = variantOf(sendRequests, request.code)?.header;
    const liteTopic = propertyOf(fields?.field(request, 'properties') ?? '', PROPERTY.liteTopic);
    if (
      liteTopic === undefined ||
      !this.deletions.isPending(liteQueueName(fields?.field(request, 'topic') ?? '', liteTopic))
    ) {
      return undefined;
    }
    return new Promise((resolve) => {
      const resume = (): void => {
        cancel();
        resolve(undefined);
      };
      const cancel = host.timers.after(HOLD_MS, resume);
      store.whenDispatched(store.log.maxOffset()).then(resume, resume);
    });
  }

  /** RocketMQ acknowledges these messages, although no lite consumer gets them. */
  private rejectionOf({ topic, properties, body, sysFlag }: MessageInput, isBatch: boolean): Response | undefined {
    const hasSeveral = isBatch || (sysFlag & SYS_FLAG.innerBatch) !== 0;
    if (hasSeveral && this.catalog.isParent(topic) && body.includes(KEY)) {
      return illegal('the messages of a batch cannot have a lite topic; send them one by one');
    }
    if (!properties.includes(KEY)) return undefined;
    const liteTopic = propertyOf(properties, PROPERTY.liteTopic);
    if (liteTopic === undefined) return undefined;
    if (!this.catalog.isParent(topic)) {
      return holdsCopies(topic)
        ? undefined
        : illegal(`the topic ${topic} has no lite topics; create it with message.type=LITE`);
    }
    const isRedirected =
      (sysFlag & SYS_FLAG.transactionMask) !== 0 ||
      propertyOf(properties, 'TRAN_MSG')?.toLowerCase() === 'true' ||
      Number(propertyOf(properties, PROPERTY.delay)) > 0 ||
      REDIRECTING.some((name) => propertyOf(properties, name) !== undefined);
    return isRedirected ? illegal('a message with a lite topic cannot be delayed or transactional') : undefined;
  }

  /** With `enableLmq`, a producer can name any LMQ, and would need no permission on the parent. */
  private directWriteOf({ topic, properties }: MessageInput): Response | undefined {
    if (!topic.startsWith(LITE_PREFIX) && !properties.includes(LITE_PREFIX)) return undefined;
    // The store ignores the property in these.
    if (this.catalog.isParent(topic) && propertyOf(properties, PROPERTY.liteTopic) !== undefined) return undefined;
    if (holdsCopies(topic)) return undefined;
    const owned = [topic, ...listedLmqNames(properties)].find((name) =>
      this.catalog.isParent(parseLiteQueueName(name)?.parent.split('@')[0] ?? ''),
    );
    return owned === undefined
      ? undefined
      : illegal(`${owned} belongs to a lite topic; send to its parent topic, with the property ${PROPERTY.liteTopic}`);
  }

  private place(message: MessageInput): MessageInput | Response {
    const liteTopic = propertyOf(message.properties, PROPERTY.liteTopic);
    if (liteTopic === undefined || !this.catalog.isParent(message.topic)) return message;
    // The topic has become a parent since the half message was sent, so nobody was charged for the lite topic.
    if ((message.sysFlag & SYS_FLAG.transactionMask) !== 0) return message;
    const problem = liteTopicProblem(liteTopic);
    if (problem !== undefined) return illegal(problem);
    const lmq = liteQueueName(message.topic, liteTopic);
    if (this.deletions.isPending(lmq)) {
      return { code: ResponseCode.SYSTEM_BUSY, remark: `[REJECTREQUEST]system busy: ${liteTopic} may be expiring` };
    }
    return { ...message, lmq };
  }

  private charge({ topic, lmq }: MessageInput, user: string | undefined): undefined {
    const { host, store, limits } = this.core;
    if (lmq === undefined || store.maxOffsetInQueue(lmq, 0) > 0) return;
    const { enableLmqQuota, maxLmqConsumeQueueNum: max } = this.settings;
    if (enableLmqQuota && !this.creating.has(lmq)) {
      if (this.total() + this.creating.size >= max) {
        throw new LimitExceeded(
          host.limits,
          QUEUES_LIMIT,
          user,
          `a broker allows ${max} lite topics`,
          ResponseCode.LMQ_QUOTA_EXCEEDED,
        );
      }
      this.reserve(lmq);
    }
    limits.chargeLmq(user, liteQueueName(topic, ''), lmq);
  }

  /** The store may still reject the message, so the reservation also ends when the log is dispatched past it. */
  private reserve(lmq: string): void {
    const { store } = this.core;
    this.creating.add(lmq);
    const release = (): void => void this.creating.delete(lmq);
    void Promise.resolve()
      .then(() => store.whenDispatched(store.log.maxOffset()))
      .then(release, release);
  }
}
