import { DLQ_PREFIX, RETRY_PREFIX, topicNameProblem, withProperty } from '@batonmq/message';
import type { Requests } from '@batonmq/protocol';
import { ResponseCode, type Incoming, type RemotingCommand, type Response } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import type { Charges } from '../../core/limits/table-limits';
import { asPullRetry } from '../../core/read/retry-owner';
import { ensureTopic, topicForSend } from '../../core/topics/create-topic';
import { PERM_WRITE } from '../../core/topics/topic-config';
import { waitsForReplicas } from '../../core/write/ack-waiter';

export type ValidateDeps = Pick<
  BrokerCore,
  'host' | 'config' | 'limits' | 'role' | 'topics' | 'groups' | 'locks' | 'acks' | 'removedQueues'
>;

export type Send = Incoming<typeof Requests.SendMessage>;

/** Where a message goes. */
export interface Target {
  readonly topic: string;
  readonly queueId: number;
  readonly multiTag: boolean;
  readonly properties: string;
  /** The consumer group, if the message is being dead-lettered. */
  readonly deadLetterGroup?: string;
}

const reject = (code: number, remark: string): Response => ({ code, remark });

/**
 * Checks that this broker can take a send now, in RocketMQ's order (broker.md 2.3).
 * @returns the queue that the send is for, or its rejection
 * @throws RequestRejected if the sender has no room for a topic or group that the send would create
 */
export function validateSend(deps: ValidateDeps, { header, request }: Send): Target | Response {
  if (deps.role.current === 'slave') {
    return reject(ResponseCode.SYSTEM_BUSY, '[REJECTREQUEST]system busy: this broker is a slave');
  }
  const target = targetOf(deps, header, request);
  if ('code' in target) return target;
  const unready = deps.acks.rejection();
  if (unready !== undefined && waitsForReplicas(deps.config, header.properties)) return unready;
  return target;
}

/** Checks the topic and the queue, and creates the topic if that is allowed. */
function targetOf(deps: ValidateDeps, send: Send['header'], request: RemotingCommand): Target | Response {
  const { topics, role, config } = deps;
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

  const topic = known ?? topicForSend(topics, send, config.autoCreateTopicEnable, deps.limits.of(request));
  if (topic === undefined) {
    return reject(ResponseCode.TOPIC_NOT_EXIST, `topic ${send.topic} not exist, apply first please!`);
  }

  const queues = Math.max(topic.readQueueNums, topic.writeQueueNums);
  const wantedId = send.queueId < queues ? send.queueId : deps.removedQueues.substituteFor(topic, send.queueId);
  if (wantedId === undefined) {
    return reject(
      ResponseCode.INVALID_PARAMETER,
      `request queueId ${send.queueId} is illegal, topic ${send.topic} has ${queues} queues`,
    );
  }

  const queueId = wantedId < 0 ? Math.floor(deps.host.random.next() * topic.writeQueueNums) : wantedId;
  const multiTag = topic.topicFilterType === 'MULTI_TAG';
  if (send.topic.startsWith(RETRY_PREFIX)) {
    return retryTargetOf(deps, send, deps.limits.of(request), queueId, multiTag);
  }
  return { topic: send.topic, queueId, multiTag, properties: send.properties };
}

/** A consumer sends directly to its retry topic if CONSUMER_SEND_MSG_BACK failed (broker.md 5.3). */
function retryTargetOf(
  deps: ValidateDeps,
  send: Send['header'],
  charges: Charges,
  queueId: number,
  multiTag: boolean,
): Target | Response {
  if (send.batch) return reject(ResponseCode.MESSAGE_ILLEGAL, 'a batch to a retry topic is not supported');
  const name = send.topic.slice(RETRY_PREFIX.length);
  const group = deps.groups.find(name, charges);
  if (group === undefined) {
    return reject(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, `subscription group not exist, ${name}`);
  }
  const max = send.maxReconsumeTimes ?? group.retryMaxTimes;
  if (send.reconsumeTimes <= max && !deps.locks.anyHeld(name)) {
    return { topic: send.topic, queueId, multiTag, properties: asPullRetry(send.topic, send.properties) };
  }
  const dead = ensureTopic(deps.topics, DLQ_PREFIX + name, 1, charges);
  return {
    topic: dead.topicName,
    queueId: 0,
    multiTag,
    properties: withProperty(send.properties, 'DELAY', -1),
    deadLetterGroup: name,
  };
}
