import type { Publishers } from '@batonmq/auth';
import { ForwardingHeader } from '@batonmq/protocol';
import type { RemotingCommand } from '@batonmq/remoting';

/**
 * Whether the sender and, for a forwarded request, the original client may publish to the topic. Both are checked, so
 * forging the forwarding fields gains nothing.
 */
export function sendersMayPublish(
  publishers: Publishers,
  request: RemotingCommand,
  remote: string,
  topic: string,
): boolean {
  if (!publishers.mayPublish(publishers.userOf(request, remote), remote, topic)) return false;
  const { bornAt: client, sentBy } = ForwardingHeader.of(request);
  return client === undefined || publishers.mayPublish(sentBy, client, topic);
}
