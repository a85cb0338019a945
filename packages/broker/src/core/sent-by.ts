import type { Publishers } from '@batonmq/auth';
import type { RemotingCommand } from '@batonmq/remoting';
import { BORN_AT } from './born-host';

/** Header field of our own on the end of a transaction that a broker passes on, signed as the cluster: the user of the client. */
export const SENT_BY = 'batonSentBy';

/**
 * Whether who sent a request may write to a topic, and so may the client for whom he passes it on. Both must, so nobody gains by
 * saying that he speaks for another.
 */
export function sendersMayPublish(
  publishers: Publishers,
  request: RemotingCommand,
  remote: string,
  topic: string,
): boolean {
  if (!publishers.mayPublish(publishers.userOf(request, remote), remote, topic)) return false;
  const client = request.extFields[BORN_AT];
  return client === undefined || publishers.mayPublish(request.extFields[SENT_BY], client, topic);
}
