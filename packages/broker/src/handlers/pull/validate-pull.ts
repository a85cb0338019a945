import type { MessageFilter } from '@batonmq/broker-store';
import type { Requests } from '@batonmq/protocol';
import { RequestCode, RequestRejected, ResponseCode, type HeaderOf, type RemotingCommand } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import { readForbidden } from '../../core/groups/forbidden-topics';
import type { SubscriptionGroup } from '../../core/groups/subscription-groups';
import { PERM_READ } from '../../core/topics/topic-config';

export type Pull = HeaderOf<typeof Requests.PullMessage.header>;

export type ValidateDeps = Pick<BrokerCore, 'config' | 'topics' | 'groups' | 'clients' | 'filters' | 'limits'>;

/** The bit of `sysFlag` that says that the pull contains its subscription. */
const SUBSCRIPTION_FLAG = 4;

/**
 * Checks that the broker, the group and the topic allow this pull, and that its queue exists.
 * @returns the pull's consumer group
 * @throws RequestRejected with the code a client expects (broker.md 6.2)
 */
export function validatePull(deps: ValidateDeps, request: RemotingCommand, pull: Pull): SubscriptionGroup {
  const { topics, groups } = deps;
  if ((deps.config.brokerPermission & PERM_READ) === 0) {
    throw readForbidden('broker', 'the broker pulling message is forbidden');
  }
  if (request.code === RequestCode.LITE_PULL_MESSAGE && !deps.config.litePullMessageEnable) {
    throw readForbidden('broker', 'the broker for lite pull message is forbidden');
  }

  const group = groups.find(pull.consumerGroup, deps.limits.of(request));
  if (group === undefined) {
    throw new RequestRejected(
      ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
      `subscription group [${pull.consumerGroup}] does not exist`,
    );
  }
  if (!group.consumeEnable) throw readForbidden('group', `subscription group no permission, ${pull.consumerGroup}`);
  groups.forbidden.requireReadable(pull.consumerGroup, pull.topic);

  const topic = topics.get(pull.topic);
  if (topic === undefined) {
    throw new RequestRejected(ResponseCode.TOPIC_NOT_EXIST, `topic[${pull.topic}] not exist, apply first please!`);
  }
  if ((topic.perm & PERM_READ) === 0) {
    throw readForbidden('topic', `the topic[${pull.topic}] pulling message is forbidden`);
  }
  if (pull.queueId < 0 || pull.queueId >= topic.readQueueNums) {
    throw new RequestRejected(
      ResponseCode.INVALID_PARAMETER,
      `queueId[${pull.queueId}] is illegal, topic:[${pull.topic}] has ${topic.readQueueNums} read queues`,
    );
  }

  return group;
}

/**
 * Compiles the subscription that the pull contains, or else the one from the group's heartbeats.
 * @returns undefined if the messages are not filtered
 * @throws RequestRejected as `validatePull`
 */
export function filterOf(deps: ValidateDeps, pull: Pull, group: SubscriptionGroup): MessageFilter | undefined {
  const { clients, filters } = deps;
  if ((pull.sysFlag & SUBSCRIPTION_FLAG) !== 0) return filters.compile(pull.expressionType, pull.subscription);

  const state = clients.consumerGroup(pull.consumerGroup);
  if (state?.messageModel === 'BROADCASTING' && !group.consumeBroadcastEnable) {
    throw readForbidden('broadcasting', `the consumer group[${pull.consumerGroup}] can not consume by broadcast way`);
  }

  const subscription = state?.subscriptions.get(pull.topic);
  if (subscription === undefined) {
    throw new RequestRejected(
      ResponseCode.SUBSCRIPTION_NOT_EXIST,
      `the consumer's group ${pull.consumerGroup} has no subscription to ${pull.topic} here yet`,
    );
  }

  // The subscription changed, but its heartbeat has not arrived. Java clients can skip one during a rebalance and
  // would be rejected for up to 30 s. Clients also filter by tag, so tag subscriptions are served unfiltered until
  // then.
  if (subscription.subVersion < pull.subVersion) {
    // This throws if the broker does not support the expression type.
    filters.compilerOf(pull.expressionType);
    if ((pull.expressionType || 'TAG') === 'TAG') return undefined;
    const remark = `no heartbeat with the new ${pull.expressionType} expression of ${pull.consumerGroup} has arrived yet`;
    throw new RequestRejected(ResponseCode.SUBSCRIPTION_NOT_LATEST, remark);
  }
  return filters.compile(subscription.expressionType, subscription.subString);
}
