import { DLQ_PREFIX } from '@batonmq/message';
import { Requests, TOOLS_GROUP, resourceNames } from '@batonmq/protocol';
import { RequestCode, type RemotingCommand } from '@batonmq/remoting';

/** In a pull's `sysFlag`: it also commits an offset. */
const COMMIT_FLAG = 1;

/** The requests that can move an offset, with the field that names the group. */
const GROUP_FIELDS: ReadonlyMap<number, string> = new Map([
  [RequestCode.UPDATE_CONSUMER_OFFSET, 'consumerGroup'],
  [RequestCode.PULL_MESSAGE, 'consumerGroup'],
  [RequestCode.LITE_PULL_MESSAGE, 'consumerGroup'],
  [RequestCode.POP_MESSAGE, 'consumerGroup'],
  [RequestCode.ACK_MESSAGE, 'consumerGroup'],
  [RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, 'group'],
  [RequestCode.CLONE_GROUP_OFFSET, 'destGroup'],
]);

/**
 * The group whose dead letters a request would mark as redriven; usually undefined. The offset of `TOOLS_CONSUMER` in a
 * dead-letter topic records that, and the letters below it are no longer listed, counted or kept.
 */
export function deadLetterOwnerOf(request: RemotingCommand): string | undefined {
  const field = GROUP_FIELDS.get(request.code);
  if (field === undefined || resourceNames(request, field)[0] !== TOOLS_GROUP) return undefined;
  const [topic] = resourceNames(request, 'topic');
  if (!topic?.startsWith(DLQ_PREFIX)) return undefined;

  const isPull = request.code === RequestCode.PULL_MESSAGE || request.code === RequestCode.LITE_PULL_MESSAGE;
  if (isPull && ((Requests.PullMessage.header.field(request, 'sysFlag') ?? 0) & COMMIT_FLAG) === 0) return undefined;
  return topic.slice(DLQ_PREFIX.length);
}
