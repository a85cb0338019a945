import type { MessageInput, PutResult } from '@batonmq/broker-store';
import { ResponseCode, type Response } from '@batonmq/remoting';
import { entryBytes, type Payer, type Reservation } from '@batonmq/remoting/internals';
import { propertyOf, SYS_FLAG, HALF_TOPIC, MAX_PROPERTIES_BYTES } from '@batonmq/message';
import type { PutHooks, PutMessageHook } from '../../core/write/put-hooks';
import type { TopicTable } from '../../core/topics/topic-table';
import { isTransactional } from '../../core/records/transactional';
import { toHalf } from './half-message';
import type { TransactionCheck } from './transaction-check';
import type { TransactionService } from './transaction-service';

/**
 * The limit of RocketMQ's clients. Measured as JSON, because every snapshot has the groups and topics of all open
 * transactions.
 */
const MAX_NAME_BYTES = 255;
const isTooLong = (name: string): boolean => Buffer.byteLength(JSON.stringify(name)) - 2 > MAX_NAME_BYTES;

export interface HalfMessageRules {
  readonly rejectTransactionMessage: boolean;
  readonly brokerName: string;
}

/** Redirects transactional messages to the half topic until they are resolved (broker.md 13). */
export class HalfMessages implements PutMessageHook {
  readonly triggerProperties = ['TRAN_MSG'];

  constructor(
    private readonly service: Pick<TransactionService, 'hasRoomFor' | 'requireRoomFor' | 'makeTopics' | 'opened'>,
    private readonly check: Pick<TransactionCheck, 'displaceOldest'>,
    private readonly rules: HalfMessageRules,
    private readonly putHooks: Pick<PutHooks, 'place'>,
    private readonly topics: Pick<TopicTable, 'isShared'>,
  ) {}

  place(message: MessageInput): MessageInput | Response {
    const isCommitted = (message.sysFlag & SYS_FLAG.transactionMask) === SYS_FLAG.transactionCommit;
    if (isCommitted || !isTransactional(message.properties, message.reconsumeTimes)) return message;
    const half = toHalf(message);
    const rejection = this.rejection(message) ?? this.commitRejection(message, half);
    if (rejection !== undefined) return rejection;
    this.service.makeTopics();
    return half;
  }

  charge({ topic, properties }: MessageInput, payer: Payer): ((result: PutResult | undefined) => void) | undefined {
    if (topic !== HALF_TOPIC) return undefined;
    const reservation = this.reserve(properties, payer);
    return (result) =>
      result?.status === 'PUT_OK' ? this.service.opened(result.queueOffset, reservation) : reservation.release();
  }

  /** At a limit, transactions that have long been undecided make room. @throws RequestRejected SYSTEM_BUSY */
  private reserve(properties: string, payer: Payer): Reservation {
    const { service, check } = this;
    while (!service.hasRoomFor(payer.user)) if (!check.displaceOldest()) service.requireRoomFor(payer.user);

    // An open transaction keeps substrings of the properties, and with them the whole text.
    const bytes = entryBytes(properties);
    const reservation = payer.tryReserve(bytes);
    if (reservation !== undefined) return reservation;
    // Only one for each send, because other state may be what fills the memory.
    check.displaceOldest();
    return payer.reserve(bytes);
  }

  /** Commits are one-way requests, so a producer learns only from its send that the commit would be rejected. */
  private commitRejection(message: MessageInput, half: MessageInput): Response | undefined {
    const sysFlag = half.sysFlag | SYS_FLAG.transactionCommit;
    const placed = this.putHooks.place({ ...message, sysFlag, properties: half.properties });
    if ('code' in placed) return placed;
    if (Buffer.byteLength(placed.properties) <= MAX_PROPERTIES_BYTES) return undefined;
    return {
      code: ResponseCode.MESSAGE_ILLEGAL,
      remark: `the committed message would have more than ${MAX_PROPERTIES_BYTES} B of properties`,
    };
  }

  private rejection({ topic, properties }: MessageInput): Response | undefined {
    const { rejectTransactionMessage, brokerName } = this.rules;
    // Its checks could be directed at the producers of any user.
    if (this.topics.isShared(topic)) {
      return { code: ResponseCode.NO_PERMISSION, remark: `the topic ${topic} does not accept transactional messages` };
    }
    if (rejectTransactionMessage) {
      const remark = `the broker ${brokerName} does not accept transactional messages`;
      return { code: ResponseCode.NO_PERMISSION, remark };
    }
    const group = propertyOf(properties, 'PGROUP');
    if (group === undefined || isTooLong(group) || isTooLong(topic)) {
      const remark = `a half message requires a producer group (PGROUP) and a topic of at most ${MAX_NAME_BYTES} B each for transaction checks`;
      return { code: ResponseCode.MESSAGE_ILLEGAL, remark };
    }
    return undefined;
  }
}
