import { offsetMessageId } from '@batonmq/message';

/** A message to store. The store keeps no reference to it after `put` returns. */
export interface MessageInput {
  readonly topic: string;
  readonly queueId: number;
  /** Application-defined; opaque to the store. */
  readonly flag: number;
  readonly sysFlag: number;
  readonly bornTimestamp: number;
  /** An IP address. */
  readonly bornHost: { readonly host: string; readonly port: number };
  readonly reconsumeTimes: number;
  readonly preparedTransactionOffset: number;
  /** As the producer sent it, compressed or not. */
  readonly body: Buffer;
  /** RocketMQ's text form: `name 0x01 value 0x02` repeated. */
  readonly properties: string;
  /**
   * An LMQ (`%LMQ%$...`) that also gets the message, whatever the topic and `enableLmq` are. It replaces the LMQs listed in
   * the properties. Ignored for batches.
   */
  readonly lmq?: string;
}

/** `body` is a client's batch (SEND_BATCH_MESSAGE); `properties` are added to each message's own. */
export type BatchInput = MessageInput;

/** The outcome of a put. @source PutMessageStatus */
export type PutStatus =
  | 'PUT_OK'
  | 'MESSAGE_ILLEGAL'
  | 'PROPERTIES_SIZE_EXCEEDED'
  | 'SERVICE_NOT_AVAILABLE'
  | 'CREATE_MAPPED_FILE_FAILED'
  | 'OS_PAGE_CACHE_BUSY'
  | 'UNKNOWN_ERROR';

/** The result of a put. Offsets and timestamp are valid only if `status` is PUT_OK. */
export class PutResult {
  private ids: string | undefined;

  constructor(
    readonly status: PutStatus,
    /** Commit log offset of the first record. */
    readonly physicalOffset: number,
    /** Commit log offset after the last record. `whenDurable` and replication wait for this offset. */
    readonly endOffset: number,
    /** Queue offset of the first message. */
    readonly queueOffset: number,
    readonly storeTimestamp: number,
    private readonly idPrefix: string,
    /** Offsets of a batch's records; undefined for one message. */
    private readonly offsets?: readonly number[],
    /** The cause of a failure, for the response remark. */
    readonly reason?: string,
  ) {}

  /** How many messages were put. */
  get count(): number {
    return this.offsets?.length ?? 1;
  }

  /** Offset message ids, joined with `,`. */
  get messageIds(): string {
    if (this.status !== 'PUT_OK') return '';
    this.ids ??=
      this.offsets?.map((offset) => offsetMessageId(this.idPrefix, offset)).join(',') ??
      offsetMessageId(this.idPrefix, this.physicalOffset);
    return this.ids;
  }
}

export function putFailure(status: PutStatus, reason: string): PutResult {
  return new PutResult(status, -1, -1, -1, 0, '', undefined, reason);
}
