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
import { ClientError, succeeded } from '@batonmq/cluster-client';
import { codeOf } from '@batonmq/host';
import { DLQ_PREFIX, RETRY_PREFIX } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import type { KeySearch, MessageAdmin } from './messages';

/** Options of `admin.deadLetters.redrive`. */
export interface RedriveOptions {
  /** Default: all that are in the queue when the call starts. */
  readonly max?: number | undefined;
  /**
   * Publishes to this topic, for all its groups. Default: the retry topic, which only the group's push consumers read.
   */
  readonly topic?: string | undefined;
}

type Skipped = Pick<KeySearch, 'except'>;

/** The offsets of this built-in group record which dead letters were redriven. */
const CURSOR_GROUP = 'TOOLS_CONSUMER';

/** Reads and redrives the dead-letter queue `%DLQ%<group>`. */
export class DeadLetterAdmin {
  private readonly cursor: BrokerOffsetStore;

  constructor(
    private readonly session: Session,
    private readonly messages: MessageAdmin,
  ) {
    this.cursor = new BrokerOffsetStore(session, CURSOR_GROUP);
  }

  /** The number of dead letters that were not redriven. */
  async count(group: string, { except }: Skipped = {}): Promise<number> {
    return (await this.ranges(group, except)).reduce((sum, { minOffset, maxOffset }) => sum + maxOffset - minOffset, 0);
  }

  /** The dead letters that were not redriven, oldest first per broker. */
  async *read(group: string, { except }: Skipped = {}): AsyncGenerator<Delivery, void, undefined> {
    for (const range of await this.ranges(group, except)) {
      yield* this.messages.read(range, range.minOffset, range.maxOffset);
    }
  }

  /**
   * Delivers dead letters again. Progress is saved after each message, so a later call continues where this one ended.
   * In the retry topic a message keeps its attempt count: if that exceeds `maxRetries`, it gets one more attempt.
   * @returns the number of messages
   * @throws ClientError BAD_OPTION if no `topic` is given and the group does not read its retry topic; REQUEST_FAILED
   */
  async redrive(group: string, options: RedriveOptions = {}): Promise<number> {
    validate('options', optionsOf({ max: count, topic: topicName }), options);
    const { max = Infinity, topic } = options;
    let redriven = 0;
    const release = this.session.host.keepAlive?.();
    try {
      for await (const message of this.read(group)) {
        await (topic === undefined ? this.sendBack(group, message) : this.messages.resend(message, topic));
        await this.cursor.save({ ...message, topic: DLQ_PREFIX + group }, message.queueOffset + 1);
        if (++redriven === max) break;
      }
    } finally {
      release?.();
    }
    return redriven;
  }

  /** A send to the retry topic would not do: brokers dead-letter it again while an ordered consumer holds a lock. */
  private async sendBack(group: string, { brokerName, physicalOffset: offset, messageId }: Delivery): Promise<void> {
    const { session } = this;
    const topic = DLQ_PREFIX + group;
    const address = await session.routes.masterOf(topic, brokerName);
    const retryQueue = { topic: RETRY_PREFIX + group, brokerName, queueId: 0 };
    if ((await new BrokerOffsetStore(session, group).load(address, retryQueue)) === undefined) {
      throw new ClientError('BAD_OPTION', `no push consumer has read ${retryQueue.topic} on ${brokerName}`, {
        hint: 'start one; for pop and gRPC consumers, name a topic to publish to',
      });
    }
    const request = Requests.ConsumerSendMsgBack.request({
      offset,
      group,
      delayLevel: 1,
      originMsgId: messageId,
      originTopic: topic,
      unitMode: false,
      maxReconsumeTimes: 2 ** 31 - 1,
      bname: brokerName,
    });
    succeeded(await session.invokeMaster({ topic, brokerName }, request), `redriving message ${messageId}`);
  }

  private async ranges(group: string, except?: readonly string[]) {
    validate('group', groupName, group);
    const ranges = await this.messages
      .ranges(DLQ_PREFIX + group, except)
      .catch((error: unknown) => (codeOf(error) === 'NO_ROUTE' ? [] : Promise.reject(error)));
    return Promise.all(
      ranges.map(async (range) => {
        const redriven = await this.cursor.load(
          await this.session.routes.masterOf(range.topic, range.brokerName),
          range,
        );
        return { ...range, minOffset: Math.min(range.maxOffset, Math.max(range.minOffset, redriven ?? 0)) };
      }),
    );
  }
}
