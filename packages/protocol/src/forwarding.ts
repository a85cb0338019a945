import type { Random } from '@batonmq/host';
import { flag, header, int32, optional, text } from '@batonmq/remoting';
import { sentAs } from '@batonmq/remoting/internals';
import { standardRequests } from './catalog';

/**
 * Header field that identifies one send request across the retries of a proxy or a forwarding broker. The master stores
 * it with the message. `UNIQ_KEY` cannot serve: Java's producer keeps it when a `Message` object is reused. Java's
 * brokers ignore the field.
 */
export const SEND_ID = 'batonSendId';

/**
 * The message property in which a master stores the {@link SEND_ID}. Like every property that only BatonMQ sets, its
 * name has at most 20 lower-case letters and digits. Bridges such as Apache EventMesh turn the properties that RocketMQ
 * does not know into CloudEvents attributes, and drop a message that has any other name.
 */
export const SEND_ID_PROPERTY = 'batonsendid';

/**
 * Header field on a retry after an attempt with an unknown outcome. A master that finds a message with the same
 * {@link SEND_ID} in its log responds with that message's position instead of storing it again.
 */
export const RESEND_FLAG = 'batonAgain';

/**
 * Header field on a request that must not be forwarded (again): the lowest master epoch that may serve it. Any other
 * replica rejects it.
 */
export const HOP = 'batonHop';

/** Response field: the request was not served, because this replica is not the master. */
const NOT_MASTER = 'batonNotMaster';

/** The fields that proxies and forwarding brokers may add to any request or response. */
export const ForwardingHeader = header('forwarding', {
  sendId: sentAs(SEND_ID, optional(text())),
  hop: sentAs(HOP, optional(int32())),
  /** `ip:port` of the client. */
  bornAt: sentAs('batonBornAt', optional(text())),
  /** The client's user, since the forwarding broker signs the request as itself. */
  sentBy: sentAs('batonSentBy', optional(text())),
  isResend: sentAs(RESEND_FLAG, optional(flag(false))),
  notMaster: sentAs(NOT_MASTER, optional(flag(false))),
});

/** Generates values for {@link SEND_ID}: 72 random bits per instance and a counter. */
export class SendIds {
  private prefix: string | undefined;
  private count = 0;

  constructor(private readonly random: Pick<Random, 'bytes'>) {}

  /** @returns undefined unless `code` is that of a single-message send */
  nextFor(code: number): string | undefined {
    if (standardRequests.get(code)?.retry !== 'deduplicate') return undefined;
    this.prefix ??= this.random.bytes(9).toString('base64url');
    return this.prefix + (this.count++).toString(36);
  }
}
