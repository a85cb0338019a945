import type { MessageInput, MessageStore } from '@batonmq/broker-store';
import type { Host } from '@batonmq/host';
import { pair, propertyOf, appendProperties, renamedPropertyOf, type StoredMessage } from '@batonmq/message';
import { sendRequests, ForwardingHeader, SEND_ID_PROPERTY, variantOf } from '@batonmq/protocol';
import { RequestRejected, ResponseCode, type RemotingCommand } from '@batonmq/remoting';
import { MAX_COPIES, keySearch } from '../records/messages-with-key';

const VALID_ID = /^[\w-]{1,32}$/;
/** The id must not push a message over the limit of 32,767 bytes; without it a retry is stored twice. */
const MAX_PROPERTIES_BYTES = 31_000;
/** Maximum age of the first attempt, including clock skew. */
const MAX_AGE_MS = 60_000;

/** Adds the request's send id, if it has one, to the result of `BrokerProperties.add`, which has none. */
export function withSendId(properties: string, request: RemotingCommand): string {
  const id = ForwardingHeader.field(request, 'sendId');
  if (id === undefined || !VALID_ID.test(id) || Buffer.byteLength(properties) > MAX_PROPERTIES_BYTES) return properties;
  return appendProperties(properties, pair(SEND_ID_PROPERTY, id));
}

/** Whether a master can recognize a retry of this request: it sends one message, which has a UNIQ_KEY. */
export function canDeduplicate(request: RemotingCommand): boolean {
  const type = variantOf(sendRequests, request.code);
  if (type?.retry !== 'deduplicate' || type.header.field(request, 'batch')) return false;
  return propertyOf(type.header.field(request, 'properties') ?? '', 'UNIQ_KEY') !== undefined;
}

/**
 * Finds the record that an earlier attempt of a retried send has stored. The key only yields candidates: the
 * send id proves that one of them came from this request.
 * @param placed the message after the put hooks, which may have redirected it to a system topic
 * @returns undefined when the message is to be stored
 * @throws RequestRejected SYSTEM_ERROR if other messages may hide the record; the producer decides whether to send
 * again
 * @throws NotCached
 */
export function findEarlierAttempt(
  { store, host }: { store: Pick<MessageStore, 'keyQuery' | 'queryUnindexed' | 'reads'>; host: Pick<Host, 'clock'> },
  request: RemotingCommand,
  placed: MessageInput,
): StoredMessage | undefined {
  if (!ForwardingHeader.field(request, 'isResend')) return undefined;
  const id = ForwardingHeader.field(request, 'sendId');
  const key = propertyOf(placed.properties, 'UNIQ_KEY');
  if (id === undefined || key === undefined) return undefined;
  const destinationOf = ({ topic, properties }: MessageInput): string => propertyOf(properties, 'REAL_TOPIC') ?? topic;
  const sinceMs = host.clock.wallMs() - MAX_AGE_MS;
  const { messages, isTruncated } = store.reads.attempt(keySearch(store, placed.topic, key, sinceMs));
  const earlier = messages.find(
    (stored) =>
      renamedPropertyOf(stored.properties, SEND_ID_PROPERTY) === id &&
      destinationOf(stored) === destinationOf(placed) &&
      stored.body.equals(placed.body),
  );
  // A system topic has the keys of all users.
  const isCrowded =
    messages.length >= MAX_COPIES && messages.some((one) => destinationOf(one) !== destinationOf(placed));
  if (earlier !== undefined || !(isTruncated || isCrowded)) return earlier;
  throw new RequestRejected(
    ResponseCode.SYSTEM_ERROR,
    'too many keys collide with UNIQ_KEY to tell whether an earlier attempt has stored the message',
  );
}
