import { lmqNamesOf } from '@batonmq/auth/internals';
import type { BatchInput, MessageInput, PutResult } from '@batonmq/broker-store';
import { isImplicitLmq } from '@batonmq/broker-store/internals';
import type { Requests } from '@batonmq/protocol';
import {
  ResponseCode,
  type ExtFields,
  type Incoming,
  type Peer,
  type RemotingCommand,
  type Response,
  type RequestHeader,
} from '@batonmq/remoting';
import {
  SYS_FLAG,
  DLQ_PREFIX,
  numberOf,
  propertyOf,
  RETRY_PREFIX,
  topicNameProblem,
  withProperty,
  type StoredMessage,
} from '@batonmq/message';
import { countBatch } from '@batonmq/message/internals';
import { bornHostOf } from '../../core/write/born-host';
import type { BrokerCore } from '../../core/core';
import type { Responder } from '../../core/hooks/send-hooks';
import { INNER_BATCH_FLAGS } from '../../core/records/client-batch';
import { offsetIdOf } from '../../core/records/offset-id';
import { findEarlierAttempt, withSendId } from '../../core/write/send-id';
import { isUndecided } from '../../core/write/put-hooks';
import { rejectionOf } from '../../core/write/put-rejection';
import { asPullRetry } from '../../core/read/retry-owner';
import type { Charges } from '../../core/limits/table-limits';
import { ensureTopic, topicForSend } from '../../core/topics/create-topic';
import { PERM_WRITE, hasBatchQueues } from '../../core/topics/topic-config';
import { withoutPopHandles } from './batch-properties';

export type SendDeps = Pick<
  BrokerCore,
  | 'host'
  | 'config'
  | 'tenants'
  | 'budgets'
  | 'limits'
  | 'store'
  | 'role'
  | 'topics'
  | 'groups'
  | 'locks'
  | 'acks'
  | 'brokerProperties'
  | 'putHooks'
  | 'sendHooks'
  | 'traffic'
>;

type Send = RequestHeader<typeof Requests.SendMessage>;

/** Where a message goes. */
interface Target {
  readonly topic: string;
  readonly queueId: number;
  readonly multiTag: boolean;
  readonly properties: string;
  /** The consumer group, if the message is being dead-lettered. */
  readonly deadLetterGroup?: string;
}

interface Rejection {
  readonly code: number;
  readonly remark: string;
}
const reject = (code: number, remark: string): Rejection => ({ code, remark });

const DAY_MS = 86_400_000;
const COMPRESSED_FLAG = 0x1;
const MULTI_TAG_FLAG = 0x2;

/** SEND_MESSAGE (10), SEND_MESSAGE_V2 (310), SEND_BATCH_MESSAGE (320). @source SendMessageProcessor */
export class SendProcessor {
  constructor(private readonly deps: SendDeps) {}

  readonly handle = ({ header: send, request, peer }: Incoming<typeof Requests.SendMessage>): Response | undefined => {
    if (this.deps.role.current === 'slave') {
      return this.rejected(reject(ResponseCode.SYSTEM_BUSY, '[REJECTREQUEST]system busy: this broker is a slave'));
    }

    const target = this.target(send, request);
    if ('code' in target) return this.rejected(target);
    const unready = this.deps.acks.rejection();
    if (unready !== undefined && propertyOf(send.properties, 'WAIT') !== 'false') return this.rejected(unready);
    return send.batch ? this.putBatch(request, peer, send, target) : this.putOne(request, peer, send, target);
  };

  /** Fields of every response, including errors. The Java producer's message trace depends on them. */
  private always(): ExtFields {
    const { regionId, traceOn } = this.deps.config;
    return { MSG_REGION: regionId, TRACE_ON: traceOn };
  }

  private rejected(rejection: Rejection | Response): Response {
    return { ...rejection, header: this.always() };
  }

  /** Validates a send in RocketMQ's order and resolves its target queue (broker.md 2.3). */
  private target(send: Send, request: RemotingCommand): Target | Rejection {
    const { topics, role, config } = this.deps;
    const known = topics.get(send.topic);
    if (known === undefined || !role.isMaster) {
      const problem = topicNameProblem(send.topic);
      if (problem !== undefined) return reject(ResponseCode.INVALID_PARAMETER, problem);
      if (!role.isMaster) {
        return reject(ResponseCode.SERVICE_NOT_AVAILABLE, 'service not available now: this broker has no role yet');
      }
    }
    if (topics.isClosed(send.topic)) {
      return reject(ResponseCode.NO_PERMISSION, `sending to the topic ${send.topic} is forbidden`);
    }
    if (known?.order === true && (config.brokerPermission & PERM_WRITE) === 0) {
      return reject(ResponseCode.NO_PERMISSION, `the broker ${config.brokerName} is not writable`);
    }
    const topic = known ?? topicForSend(topics, send, config.autoCreateTopicEnable, this.deps.limits.of(request));
    if (topic === undefined) {
      return reject(ResponseCode.TOPIC_NOT_EXIST, `topic ${send.topic} not exist, apply first please!`);
    }
    const queues = Math.max(topic.readQueueNums, topic.writeQueueNums);
    if (send.queueId >= queues) {
      return reject(
        ResponseCode.INVALID_PARAMETER,
        `request queueId ${send.queueId} is illegal, topic ${send.topic} has ${queues} queues`,
      );
    }
    const queueId = send.queueId < 0 ? Math.floor(this.deps.host.random.next() * topic.writeQueueNums) : send.queueId;
    const multiTag = topic.topicFilterType === 'MULTI_TAG';
    if (send.topic.startsWith(RETRY_PREFIX)) {
      return this.retryTarget(send, this.deps.limits.of(request), queueId, multiTag);
    }
    return { topic: send.topic, queueId, multiTag, properties: send.properties };
  }

  /** A consumer sends directly to its retry topic if CONSUMER_SEND_MSG_BACK failed (broker.md 5.3). */
  private retryTarget(send: Send, charges: Charges, queueId: number, multiTag: boolean): Target | Rejection {
    if (send.batch) return reject(ResponseCode.MESSAGE_ILLEGAL, 'a batch to a retry topic is not supported');
    const name = send.topic.slice(RETRY_PREFIX.length);
    const group = this.deps.groups.find(name, charges);
    if (group === undefined) {
      return reject(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, `subscription group not exist, ${name}`);
    }
    const max = send.maxReconsumeTimes ?? group.retryMaxTimes;
    if (send.reconsumeTimes <= max && !this.deps.locks.anyHeld(name)) {
      return { topic: send.topic, queueId, multiTag, properties: asPullRetry(send.topic, send.properties) };
    }
    const dead = ensureTopic(this.deps.topics, DLQ_PREFIX + name, 1, charges);
    return {
      topic: dead.topicName,
      queueId: 0,
      multiTag,
      properties: withProperty(send.properties, 'DELAY', -1),
      deadLetterGroup: name,
    };
  }

  private putOne(request: RemotingCommand, peer: Peer, send: Send, target: Target): Response | undefined {
    const { putHooks, sendHooks } = this.deps;
    const message: MessageInput = {
      topic: target.topic,
      queueId: target.queueId,
      flag: send.flag,
      sysFlag: target.multiTag ? send.sysFlag | MULTI_TAG_FLAG : send.sysFlag,
      bornTimestamp: send.bornTimestamp,
      bornHost: bornHostOf(request, peer),
      reconsumeTimes: send.reconsumeTimes,
      preparedTransactionOffset: 0,
      body: request.body ?? Buffer.alloc(0),
      properties: this.deps.brokerProperties.add(withSendId(putHooks.stamped(target.properties, request), request)),
    };
    if (isMalformedBatch(message)) {
      return this.rejected(
        reject(ResponseCode.MESSAGE_ILLEGAL, 'the body is not an inner batch of INNER_NUM messages'),
      );
    }
    const placed = putHooks.rejectionOf(message) ?? putHooks.place(message);
    if ('code' in placed) return this.rejected(placed);
    // The store gives such a record no queue offset, so it would be acknowledged and never delivered.
    if (isUndecided(placed)) {
      return this.rejected(
        reject(
          ResponseCode.MESSAGE_ILLEGAL,
          'sysFlag is prepared or rolled back, but the message starts no transaction',
        ),
      );
    }
    const earlier = findEarlierAttempt(this.deps, request, placed);
    // The hooks have seen the attempt that stored the message.
    if (earlier !== undefined) return this.respondAgain(request, peer, earlier, target);
    if (sendHooks.isEmpty) return this.storeOne(request, peer, target, message, placed);
    const rejection = sendHooks.around({ header: send, request, peer, kind: 'single' }, (responder) =>
      this.storeOne(request, responder, target, message, placed),
    );
    return rejection && this.rejected(rejection);
  }

  /** @param placed `message` itself, unless a put hook has redirected it */
  private storeOne(
    request: RemotingCommand,
    peer: Responder,
    target: Target,
    message: MessageInput,
    placed: MessageInput,
  ): Response | undefined {
    const { putHooks, store } = this.deps;
    this.chargeLmqs(request, target.topic, placed !== message);
    if (placed === message) return this.respond(request, peer, store.put(message), target, message.properties);
    // For a message redirected to a system topic, report its final queue.
    const reported = placed.topic === target.topic ? { ...target, queueId: placed.queueId } : target;
    return this.respond(
      request,
      peer,
      putHooks.storeCharged(placed, this.deps.budgets.payerOf(request), (one) => store.put(one)),
      reported,
      message.properties,
      putHooks.responseFieldsFor(placed),
    );
  }

  /** @param isDeferred the message reaches its LMQs only after a delay or a commit */
  private chargeLmqs(request: RemotingCommand, topic: string, isDeferred: boolean): void {
    const { config, tenants, limits } = this.deps;
    if (!config.enableLmq || !tenants.hasAccessControl) return;
    const names = [topic, ...(lmqNamesOf(request) ?? [])].filter(isImplicitLmq);
    limits.of(request).lmqs(names, isDeferred ? config.timerMaxDelaySec * 1000 + DAY_MS : 0);
  }

  private putBatch(request: RemotingCommand, peer: Peer, send: Send, target: Target): Response | undefined {
    if (target.topic.length > 127) {
      return this.rejected(reject(ResponseCode.MESSAGE_ILLEGAL, 'the topic of a batch has more than 127 characters'));
    }
    const { brokerProperties, topics, putHooks, sendHooks } = this.deps;
    const batch: BatchInput = {
      topic: target.topic,
      queueId: target.queueId,
      flag: send.flag,
      sysFlag: target.multiTag ? send.sysFlag | MULTI_TAG_FLAG : send.sysFlag,
      bornTimestamp: send.bornTimestamp,
      bornHost: bornHostOf(request, peer),
      reconsumeTimes: send.reconsumeTimes,
      preparedTransactionOffset: 0,
      body: withoutPopHandles(request.body ?? Buffer.alloc(0)),
      properties: brokerProperties.pairs,
    };
    const requested: MessageInput = { ...batch, properties: send.properties };
    const placed = putHooks.place(requested);
    if ('code' in placed) return this.rejected(placed);
    if (placed !== requested) {
      return this.rejected(
        reject(ResponseCode.MESSAGE_ILLEGAL, 'a batch cannot be delayed or half of a transaction, nor have a priority'),
      );
    }
    const isInner = propertyOf(send.properties, 'UNIQ_KEY') !== undefined && hasBatchQueues(topics.get(target.topic));
    const sysFlag = isInner ? batch.sysFlag | INNER_BATCH_FLAGS : batch.sysFlag;
    const rejection = putHooks.rejectionOf({ ...requested, sysFlag }, !isInner);
    if (rejection !== undefined) return this.rejected(rejection);
    if (sendHooks.isEmpty) return this.storeBatch(request, peer, target, batch, send.properties, isInner);
    const hookRejection = sendHooks.around({ header: send, request, peer, kind: 'batch' }, (responder) =>
      this.storeBatch(request, responder, target, batch, send.properties, isInner),
    );
    return hookRejection && this.rejected(hookRejection);
  }

  /** @param properties those of the request, not of a message in it */
  private storeBatch(
    request: RemotingCommand,
    peer: Responder,
    target: Target,
    batch: BatchInput,
    properties: string,
    isInner: boolean,
  ): Response | undefined {
    const { store, brokerProperties } = this.deps;
    this.chargeLmqs(request, target.topic, false);
    if (!isInner) return this.respond(request, peer, store.putBatch(batch), target, properties);
    const count = countBatch(batch.body);
    if (count === undefined) {
      return this.rejected(reject(ResponseCode.MESSAGE_ILLEGAL, 'the body of the batch is malformed'));
    }
    const result = store.put({
      ...batch,
      sysFlag: batch.sysFlag | INNER_BATCH_FLAGS,
      properties: withProperty(brokerProperties.add(properties), 'INNER_NUM', count),
    });
    const batchUniqId = propertyOf(properties, 'UNIQ_KEY');
    return this.respond(request, peer, result, target, properties, { batchUniqId }, count);
  }

  private respond(
    request: RemotingCommand,
    peer: Responder,
    result: PutResult,
    { topic, queueId, deadLetterGroup }: Target,
    properties: string,
    more?: ExtFields,
    innerCount?: number,
  ): Response | undefined {
    if (result.status !== 'PUT_OK') return this.rejected(rejectionOf(result.status, result.reason));
    const count = innerCount ?? result.count;
    const size = result.endOffset - result.physicalOffset;
    this.deps.traffic.in(topic, count, size);
    if (deadLetterGroup !== undefined) {
      this.deps.traffic.deadLettered.add(propertyOf(properties, 'RETRY_TOPIC') ?? '', deadLetterGroup, count, size);
    }
    const header: ExtFields = {
      msgId: result.messageIds,
      queueId,
      queueOffset: result.queueOffset,
      transactionId: propertyOf(properties, 'UNIQ_KEY'),
      ...more,
      ...this.always(),
    };
    return this.respondWhenSafe(request, peer, result.endOffset, properties, header);
  }

  /** Repeats the response of the attempt that stored the message. */
  private respondAgain(request: RemotingCommand, peer: Peer, stored: StoredMessage, target: Target): undefined {
    const { physicalOffset, properties } = stored;
    const isRedirected = stored.topic !== target.topic;
    return this.respondWhenSafe(request, peer, physicalOffset + stored.totalSize, properties, {
      msgId: offsetIdOf(stored.storeHost, physicalOffset),
      queueId: isRedirected ? (propertyOf(properties, 'REAL_QID') ?? target.queueId) : stored.queueId,
      queueOffset: stored.queueOffset,
      transactionId: propertyOf(properties, 'UNIQ_KEY'),
      ...(isRedirected ? this.deps.putHooks.responseFieldsFor(stored) : undefined),
      ...this.always(),
    });
  }

  private respondWhenSafe(
    request: RemotingCommand,
    peer: Responder,
    logEnd: number,
    properties: string,
    header: ExtFields,
  ): undefined {
    const waitForReplicas = propertyOf(properties, 'WAIT') !== 'false';
    this.deps.acks.whenSafe(logEnd, waitForReplicas, (outcome) => {
      peer.respond(request, {
        code: outcome.code,
        remark: outcome.remark,
        header: outcome.stored ? header : this.always(),
      });
    });
    return undefined;
  }
}

/** Whether consumers or the broker would unpack a single message, and not find the messages that it announces. */
function isMalformedBatch({ sysFlag, body, properties }: MessageInput): boolean {
  if ((sysFlag & SYS_FLAG.innerBatch) === 0) return false;
  const count = countBatch(body);
  if (count === undefined) return (sysFlag & (INNER_BATCH_FLAGS | COMPRESSED_FLAG)) === INNER_BATCH_FLAGS;
  return count !== numberOf(properties, 'INNER_NUM');
}
