import { ORDERED, popRetryTopic } from '@batonmq/protocol';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { Charges } from '../../../core/limits/table-limits';
import type { QueueReader } from '../read/message-reader';

const PERM_READ = 4;
const MAX_TOPIC_BYTES = 255;
/** Separators of properties and index keys. The names of LMQ topics and groups are validated nowhere else. */
const SEPARATOR = /[ \p{Cc}]/u;
/** Each open checkpoint keeps both names in memory. */
const MAX_NAME_LENGTH = 255;

interface TopicFacts {
  readonly readQueueNums: number;
  readonly writeQueueNums: number;
  readonly perm: number;
}

/** The broker state that requests are validated against. */
export interface RequestValidatorDeps {
  readonly topics: { get(name: string): TopicFacts | undefined };
  readonly groups: {
    find(name: string, charges: Charges): { readonly consumeEnable: boolean } | undefined;
    readonly forbidden: { requireReadable(group: string, topic: string): void };
  };
  readonly popSubscriptions: { requested(topic: string, group: string, lacksGroup: boolean): void };
  readonly role: { readonly isMaster: boolean };
  readonly store: QueueReader;
  readonly queues: QueueReader;
}

interface ConsumeTarget {
  readonly topic: string;
  readonly consumerGroup: string;
  readonly queueId: number;
}

/** Validates pop requests. Failed checks throw RequestRejected with RocketMQ's response code (broker.md 14.3, 14.6). */
export class RequestValidator {
  constructor(
    private readonly deps: RequestValidatorDeps,
    private readonly reviveTopic: string,
    private readonly settings: () => { readonly brokerPermission: number; readonly timerMaxDelaySec: number },
  ) {}

  /** Only the master can write checkpoints and acks. */
  requireMaster(): void {
    if (!this.deps.role.isMaster) {
      throw new RequestRejected(ResponseCode.SYSTEM_BUSY, '[REJECTREQUEST]system busy: this broker is not master');
    }
  }

  /** The names become part of the properties of checkpoints and acks. */
  validateNames(topic: string, group: string): void {
    if (Math.max(topic.length, group.length) > MAX_NAME_LENGTH) {
      throw new RequestRejected(
        ResponseCode.INVALID_PARAMETER,
        `a topic or group name has at most ${MAX_NAME_LENGTH} characters`,
      );
    }
    if (!SEPARATOR.test(topic) && !SEPARATOR.test(group) && !group.includes('@')) return;
    throw new RequestRejected(
      ResponseCode.INVALID_PARAMETER,
      'a topic or group name cannot contain a space or control character, nor a group name @',
    );
  }

  /** Rejects a pop whose messages could not be revived. */
  validateRevivable(topic: string, group: string, invisibleMs: number): void {
    const maxMs = this.settings().timerMaxDelaySec * 1000;
    if (invisibleMs > maxMs) {
      throw new RequestRejected(
        ResponseCode.INVALID_PARAMETER,
        `invisibleTime is ${invisibleMs} ms; timerMaxDelaySec allows ${maxMs}`,
      );
    }
    if (Buffer.byteLength(popRetryTopic(topic, group, 1)) > MAX_TOPIC_BYTES) {
      throw new RequestRejected(
        ResponseCode.INVALID_PARAMETER,
        `the retry topic name would exceed ${MAX_TOPIC_BYTES} bytes; use a shorter topic or group name`,
      );
    }
  }

  validateConsumer({ topic, consumerGroup, queueId }: ConsumeTarget, charges: Charges): void {
    const { topics, groups } = this.deps;
    this.validateNames(topic, consumerGroup);
    if ((this.settings().brokerPermission & PERM_READ) === 0) {
      throw new RequestRejected(ResponseCode.NO_PERMISSION, 'the broker pop message is forbidden');
    }

    const found = topics.get(topic);
    if (found === undefined) {
      throw new RequestRejected(ResponseCode.TOPIC_NOT_EXIST, `topic[${topic}] not exist, apply first please!`);
    }
    if ((found.perm & PERM_READ) === 0) {
      throw new RequestRejected(ResponseCode.NO_PERMISSION, `the topic[${topic}] peeking message is forbidden`);
    }
    if (queueId >= found.readQueueNums) {
      throw new RequestRejected(
        ResponseCode.INVALID_PARAMETER,
        `queueId[${queueId}] is illegal, topic:[${topic}] has ${found.readQueueNums} read queues`,
      );
    }

    const group = groups.find(consumerGroup, charges);
    this.deps.popSubscriptions.requested(topic, consumerGroup, group === undefined);
    if (group === undefined) {
      throw new RequestRejected(
        ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
        `subscription group [${consumerGroup}] does not exist`,
      );
    }
    if (!group.consumeEnable) {
      throw new RequestRejected(ResponseCode.NO_PERMISSION, `subscription group no permission, ${consumerGroup}`);
    }
    groups.forbidden.requireReadable(consumerGroup, topic);
  }

  /** @param end the largest valid offset, relative to the queue's max offset */
  validateOffset(topic: string, queueId: number, offset: number, end: 0 | -1): void {
    const found = this.deps.topics.get(topic);
    if (found === undefined) {
      throw new RequestRejected(ResponseCode.TOPIC_NOT_EXIST, `topic[${topic}] not exist, apply first please!`);
    }
    if (queueId < 0 || queueId >= found.readQueueNums) {
      throw new RequestRejected(
        ResponseCode.MESSAGE_ILLEGAL,
        `queueId[${queueId}] is illegal, topic:[${topic}] has ${found.readQueueNums} read queues`,
      );
    }
    const { min, max } = this.bounds(topic, queueId);
    if (offset < min || offset > max + end) {
      throw new RequestRejected(
        ResponseCode.NO_MESSAGE,
        `offset is illegal, key:${topic}@${queueId}, commit:${offset}, store:${min}~${max}`,
      );
    }
  }

  /** Validates the client-supplied revive queue id of a receipt handle. */
  hasReviveQueue(queueId: number): boolean {
    const count = this.deps.topics.get(this.reviveTopic)?.writeQueueNums ?? 0;
    return queueId === ORDERED || (queueId >= 0 && queueId < count);
  }

  bounds(topic: string, queueId: number): { min: number; max: number } {
    const { store, queues } = this.deps;
    // A compacted queue can begin before or after the commit log.
    const min = Math.min(store.minOffsetInQueue(topic, queueId), queues.minOffsetInQueue(topic, queueId));
    return { min, max: store.maxOffsetInQueue(topic, queueId) };
  }
}
