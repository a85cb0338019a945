import { DLQ_PREFIX, RETRY_PREFIX, SYS_FLAG, countBatch } from '@batonmq/message';
import { Requests, sendRequests, variantOf } from '@batonmq/protocol';
import { RequestCode, type RemotingCommand, type Response } from '@batonmq/remoting';
import { contentBytesOf } from '@batonmq/remoting/internals';

/**
 * What a request of the kind `send` adds. `isRetry` marks a consumer's own copy of a message that it could not send
 * back.
 */
export function sendCostOf(request: RemotingCommand): { messages: number; bytes: number; isRetry: boolean } {
  const { code, body } = request;
  const fields = variantOf(sendRequests, code)?.header;
  if (fields === undefined) return { messages: 1, bytes: contentBytesOf(request), isRetry: false };
  const { topic, batch, sysFlag, properties } = fields.of(request);
  const hasSeveral = body !== undefined && (batch || (sysFlag & SYS_FLAG.innerBatch) !== 0);
  return {
    messages: (hasSeveral && countBatch(body)) || 1,
    bytes: (body?.length ?? 0) + properties.length,
    isRetry: topic.startsWith(RETRY_PREFIX) || topic.startsWith(DLQ_PREFIX),
  };
}

/** How many changes a request of the kind `change` makes. */
export function changeCountOf(request: RemotingCommand): number {
  switch (request.code) {
    case RequestCode.UPDATE_AND_CREATE_TOPIC_LIST:
      return Requests.UpdateAndCreateTopicList.body.of(request).topicConfigList.length;
    case RequestCode.DELETE_TOPIC_IN_BROKER_LIST:
      return Requests.DeleteTopicInBrokerList.body.of(request).topicList.length;
    case RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST:
      return Requests.UpdateAndCreateSubscriptionGroupList.body.of(request).groupConfigList.length;
    case RequestCode.DELETE_SUBSCRIPTION_GROUP_LIST:
      return Requests.DeleteSubscriptionGroupList.body.of(request).groupNameList.length;
    default:
      return 1;
  }
}

export const bodyBytesOf = ({ body = [] }: Response): number =>
  Buffer.isBuffer(body) ? body.length : body.reduce((sum, { length }) => sum + length, 0);
