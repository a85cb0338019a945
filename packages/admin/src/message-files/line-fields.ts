import type { Message } from '@batonmq/client';
import { ClientError } from '@batonmq/cluster-client';
import type { DeadLetter } from '../dead-letters/selection';

/** An import honours these. */
const OF_SENDS = {
  body: true,
  value: true,
  topic: true,
  tags: true,
  keys: true,
  properties: true,
  orderKey: true,
  liteTopic: true,
  queueId: true,
  brokerName: true,
  delayMs: true,
  deliverAtMs: true,
  delayLevel: true,
} satisfies Record<keyof Message, true>;

const OF_EXPORTS = {
  messageId: true,
  flag: true,
  sysFlag: true,
  queueOffset: true,
  physicalOffset: true,
  preparedTransactionOffset: true,
  bornTimestamp: true,
  bornHost: true,
  storeTimestamp: true,
  storeHost: true,
  reconsumeTimes: true,
  attempt: true,
  failureReason: true,
  deadSinceMs: true,
} satisfies Record<Exclude<keyof DeadLetter, keyof Message | 'isPartial'>, true>;

/** The console's exports of dead letters have had these. */
const OF_EARLIER_EXPORTS = ['isHeld', 'bytes', 'encoding', 'isTruncated'];

const KNOWN = new Set([...Object.keys(OF_SENDS), ...Object.keys(OF_EXPORTS), 'bodyHex', ...OF_EARLIER_EXPORTS]);

/**
 * Ignoring a field could lose a key, the order or a delay. Other programs write null for one without a value.
 * @throws ClientError INVALID_PAYLOAD
 */
export function checkFieldNames(json: Readonly<Record<string, unknown>>): void {
  for (const name in json) {
    if (KNOWN.has(name) || json[name] === null) continue;
    throw new ClientError('INVALID_PAYLOAD', `a message has no field ${JSON.stringify(name.slice(0, 80))}`, {
      hint: `expected a field of an export, or one of ${Object.keys(OF_SENDS).join(', ')}`,
    });
  }
}
