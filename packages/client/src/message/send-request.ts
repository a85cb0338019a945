import type { Host } from '@batonmq/host';
import { encodeProperties, DEFAULT_TOPIC } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import type { OutgoingRequest } from '@batonmq/remoting';
import { NEW_TOPIC_QUEUES } from '../session/session';
import { isCopied } from './forwarded-properties';
import { COMPRESS_FROM_BYTES, encodeBody } from './message';
import type { Delivery } from './received';

/** A message or batch in wire format. */
export interface EncodedMessage {
  readonly topic: string;
  readonly body: Buffer;
  readonly sysFlag: number;
  readonly properties: string;
  readonly bornTimestamp: number;
  /** Default SendMessageV2. */
  readonly type?: typeof Requests.SendMessageV2 | undefined;
  readonly flag?: number;
  readonly reconsumeTimes?: number;
  readonly maxReconsumeTimes?: number;
}

export function sendRequest(
  producerGroup: string,
  message: EncodedMessage,
  queue: { brokerName: string; queueId: number },
): OutgoingRequest {
  const { type = Requests.SendMessageV2 } = message;
  const header = {
    producerGroup,
    topic: message.topic,
    defaultTopic: DEFAULT_TOPIC,
    defaultTopicQueueNums: NEW_TOPIC_QUEUES,
    queueId: queue.queueId,
    sysFlag: message.sysFlag,
    bornTimestamp: message.bornTimestamp,
    flag: message.flag ?? 0,
    properties: message.properties,
    reconsumeTimes: message.reconsumeTimes ?? 0,
    unitMode: false,
    maxReconsumeTimes: message.maxReconsumeTimes,
    batch: type === Requests.SendBatchMessage,
    bname: queue.brokerName,
  };
  return type.request(header, message.body);
}

export const COMPRESSION_BITS = 0x701;

/** A copy of a received message for another topic, with the same id, keys, tags and user properties. */
export function copyOf(
  message: Delivery,
  topic: string,
  extra: Record<string, string>,
  compression: Host['compression'],
): EncodedMessage {
  const kept = [...message.properties].filter(([name]) => isCopied(name));
  const properties = encodeProperties(new Map([...kept, ...Object.entries(extra), ['WAIT', 'true']]));
  const { body, sysFlag, flag, bornTimestamp } = message;
  // A body that could not be decompressed is sent unchanged.
  const content =
    sysFlag & 1 ? { body, sysFlag: sysFlag & COMPRESSION_BITS } : encodeBody(body, COMPRESS_FROM_BYTES, compression);
  return { topic, ...content, properties, flag, bornTimestamp };
}
