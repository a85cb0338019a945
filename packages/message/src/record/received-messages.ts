import { decodeProperties } from '../properties/codec';
import { RecordReader } from './record-reader';

/** A stored message as clients receive it (remoting.md 13). Timestamps are epoch milliseconds. */
export interface ReceivedMessage {
  readonly topic: string;
  readonly queueId: number;
  readonly queueOffset: number;
  readonly physicalOffset: number;
  readonly flag: number;
  readonly sysFlag: number;
  readonly bornTimestamp: number;
  readonly storeTimestamp: number;
  /** `ip:port` */
  readonly bornHost: string;
  /** `ip:port` */
  readonly storeHost: string;
  readonly preparedTransactionOffset: number;
  readonly reconsumeTimes: number;
  /** A slice of the response body. Still compressed if bit 0 of sysFlag is set. */
  readonly body: Buffer;
  readonly properties: ReadonlyMap<string, string>;
}

/**
 * Decodes the records in a pull response. Like the Java client, stops at the first incomplete or malformed record. Does
 * not verify CRCs.
 * @example
 * for (const message of decodeMessages(response.body)) console.log(message.topic, message.properties.get('KEYS'));
 */
export function decodeMessages(bytes: Buffer): ReceivedMessage[] {
  const messages: ReceivedMessage[] = [];
  const reader = new RecordReader(bytes);
  const { header } = reader;
  while (reader.next()) {
    messages.push({
      topic: reader.topic,
      queueId: header.queueId,
      queueOffset: header.queueOffset,
      physicalOffset: header.physicalOffset,
      flag: reader.flag,
      sysFlag: header.sysFlag,
      bornTimestamp: reader.bornTimestamp,
      storeTimestamp: header.storeTimestamp,
      bornHost: reader.bornHost,
      storeHost: reader.storeHost,
      preparedTransactionOffset: reader.preparedTransactionOffset,
      reconsumeTimes: reader.reconsumeTimes,
      body: reader.body,
      properties: decodeProperties(reader.properties),
    });
  }
  return messages;
}
