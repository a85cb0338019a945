import {
  BrokerOffsetStore,
  count,
  groupName,
  optionsOf,
  topicName,
  validate,
  type Delivery,
  type Session,
} from '@batonmq/client/internals';
import { ClientError, succeeded, canRead } from '@batonmq/cluster-client';
import { codeOf } from '@batonmq/host';
import { DLQ_PREFIX, RETRY_PREFIX } from '@batonmq/message';
import { Requests, TOOLS_GROUP, originalTopic } from '@batonmq/protocol';
import { notReadable } from './errors';
import { filterAccepts } from './filter-accepts';
import type { GroupAdmin } from './groups';
import type { KeySearch, MessageAdmin } from './messages';

/** Options of `admin.deadLetters.redrive`. */
export interface RedriveOptions {
  /** Default: all that are in the queue when the call starts. */
  readonly max?: number | undefined;
  /** Publishes to this topic, for all its groups. Default: a retry topic that only the group's consumers read. */
  readonly topic?: string | undefined;
}

type Skipped = Pick<KeySearch, 'except'>;

/** Reads and redrives the dead-letter queue `%DLQ%<group>`. */
export class DeadLetterAdmin {
  private readonly cursor: BrokerOffsetStore;

  constructor(
    private readonly session: Session,
    private readonly messages: MessageAdmin,
    private readonly groups: Pick<GroupAdmin, 'connectionAt'>,
  ) {
    this.cursor = new BrokerOffsetStore(session, TOOLS_GROUP);
  }

  /** The number of dead letters that were not redriven. */
  async count(group: string, { except }: Skipped = {}): Promise<number> {
    return (await this.ranges(group, except)).reduce((sum, { minOffset, maxOffset }) => sum + maxOffset - minOffset, 0);
  }

  /**
   * The dead letters that were not redriven, oldest first per broker.
   * @throws ClientError BAD_OPTION, after the others, if some are in a topic without read permission
   */
  async *read(group: string, { except }: Skipped = {}): AsyncGenerator<Delivery, void, undefined> {
    const ranges = await this.ranges(group, except);
    for (const { isReadable, ...range } of ranges) {
      if (isReadable) yield* this.messages.read(range, range.minOffset, range.maxOffset);
    }
    const hidden = ranges.find(({ isReadable, minOffset, maxOffset }) => !isReadable && maxOffset > minOffset);
    if (hidden !== undefined) throw notReadable(hidden.topic, hidden.brokerName);
  }

  /**
   * Delivers dead letters again. Progress is saved after each message, so a later call continues where this one ended.
   * For gRPC consumers a message starts with its first attempt. For others it keeps its count: if that exceeds
   * `maxRetries`, it gets one more attempt.
   * @returns the number of messages
   * @throws ClientError BAD_OPTION if no `topic` is given and no online member would get the next message, which then
   * remains a dead letter; REQUEST_FAILED
   */
  async redrive(group: string, options: RedriveOptions = {}): Promise<number> {
    validate('options', optionsOf({ max: count, topic: topicName }), options);
    const { max = Infinity, topic } = options;
    let redriven = 0;
    const release = this.session.host.keepAlive?.();
    try {
      for await (const message of this.read(group)) {
        const queue = { ...message, topic: DLQ_PREFIX + group };
        // A user who may send but not record it would deliver the same letter with every attempt.
        if (redriven === 0) await this.cursor.save(queue, message.queueOffset);
        await (topic === undefined ? this.sendBack(group, message) : this.messages.resend(message, topic));
        await this.cursor.save(queue, message.queueOffset + 1);
        if (++redriven === max) break;
      }
    } finally {
      release?.();
    }
    return redriven;
  }

  /** A send to the retry topic would not do: brokers dead-letter it again while an ordered consumer holds a lock. */
  private async sendBack(group: string, letter: Delivery): Promise<void> {
    const { brokerName, physicalOffset: offset, messageId } = letter;
    const { session } = this;
    const topic = DLQ_PREFIX + group;
    const request = Requests.ConsumerSendMsgBack.request({
      offset,
      group,
      delayLevel: 1,
      originMsgId: messageId,
      originTopic: topic,
      unitMode: false,
      maxReconsumeTimes: 2 ** 31 - 1,
      bname: brokerName,
      popTopic: await this.popTopicFor(group, letter),
    });
    succeeded(await session.invokeMaster({ topic, brokerName }, request), `redriving message ${messageId}`);
  }

  /**
   * Finds out how the members that are online now get retries. Offsets do not tell, because they outlast a change of
   * the client.
   * @returns the topic with which gRPC members pop the message; undefined if push consumers pull it
   */
  private async popTopicFor(group: string, letter: Delivery): Promise<string | undefined> {
    const { session, groups, messages } = this;
    const { brokerName, messageId, properties } = letter;
    const address = await session.routes.masterOf(DLQ_PREFIX + group, brokerName);
    const members = await groups.connectionAt(address, group, true);
    if (members?.poppedTopics !== undefined) {
      const topic = originalTopic(properties.get('RETRY_TOPIC') ?? letter.topic, group);
      const subscription = members.poppedTopics.includes(topic) ? members.subscriptionTable[topic] : undefined;
      // Pops filter their retries too.
      if (subscription && (await filterAccepts(messages, subscription, letter, DLQ_PREFIX + group))) return topic;
      throw undeliverable(`no gRPC consumer of ${group} subscribes to message ${messageId} of ${topic}`);
    }
    const retryQueue = { topic: RETRY_PREFIX + group, brokerName, queueId: 0 };
    const isPush = members?.consumeType === 'CONSUME_PASSIVELY' && members.messageModel !== 'BROADCASTING';
    if (isPush && (await new BrokerOffsetStore(session, group).load(address, retryQueue)) !== undefined) {
      return undefined;
    }
    throw undeliverable(`no push consumer or gRPC consumer of ${group} reads its retries on ${brokerName}`);
  }

  /** Includes the queues that cannot be read: RocketMQ up to 4.9.1 creates dead-letter topics as write-only. */
  private async ranges(group: string, except: readonly string[] = []) {
    validate('group', groupName, group);
    const topic = DLQ_PREFIX + group;
    const route = await this.session.routes
      .refresh(topic)
      .catch((error: unknown) => (codeOf(error) === 'NO_ROUTE' ? undefined : Promise.reject(error)));
    const queues = (route?.queues ?? [])
      .filter(({ brokerName }) => !except.includes(brokerName))
      .sort((a, b) => (a.brokerName < b.brokerName ? -1 : 1))
      .flatMap((one) =>
        Array.from({ length: Math.max(one.readQueueNums, one.writeQueueNums) }, (_, queueId) => ({
          queue: { topic, brokerName: one.brokerName, queueId },
          isReadable: canRead(one),
        })),
      );

    return Promise.all(
      queues.map(async ({ queue, isReadable }) => {
        const { minOffset, maxOffset } = await this.messages.range(queue);
        const redriven = await this.cursor.load(await this.session.routes.masterOf(topic, queue.brokerName), queue);
        return { ...queue, isReadable, minOffset: Math.min(maxOffset, Math.max(minOffset, redriven ?? 0)), maxOffset };
      }),
    );
  }
}

const undeliverable = (problem: string): ClientError =>
  new ClientError('BAD_OPTION', problem, {
    hint: 'start one, or name a topic to publish to; in mqadmin, -m 1 -t <topic> publishes only this letter',
  });
