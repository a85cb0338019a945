import { DLQ_PREFIX, PROPERTY, RETRY_PREFIX, SYS_FLAG, propertyOf } from '@batonmq/message';
import { Requests, replyRequests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import type { MessageInput } from '@batonmq/broker-store';
import type { CapabilityDeclaration } from './capability';
import type { BrokerCore } from './core/core';
import { messagesIn } from './core/records/client-batch';
import { wantsTimer } from './core/records/timed-properties';
import { isTransactional } from './core/records/transactional';

type Attributes = Readonly<Record<string, string>>;

/** What depends on one of RocketMQ's features. */
interface Needs {
  /** Whether the message would be delivered in another way than its producer asked for, or than its topic promises. */
  readonly message?: (message: MessageInput, attributes: Attributes) => boolean;
  /** The requests by which clients begin to use the feature. */
  readonly requests?: readonly { readonly code: number; readonly name: string }[];
}

const has = ({ properties }: MessageInput, name: string): boolean => propertyOf(properties, name) !== undefined;
/** A consumer's copy of a failed message keeps the properties of the original. */
const isCopy = ({ topic }: MessageInput): boolean => topic.startsWith(RETRY_PREFIX) || topic.startsWith(DLQ_PREFIX);

/** By the name of the capability. This is known here because an absent capability cannot speak for itself. */
const NEEDS: Readonly<Record<string, Needs>> = {
  timers: {
    // TIMER_OUT_MS marks a timer message that has been delivered, and a delay level takes precedence over a timer.
    message: (one) =>
      wantsTimer(one.properties) &&
      !has(one, 'TIMER_OUT_MS') &&
      !(Number(propertyOf(one.properties, PROPERTY.delay)) > 0),
  },
  transactions: {
    message: ({ properties, reconsumeTimes, sysFlag }) =>
      isTransactional(properties, reconsumeTimes) &&
      (sysFlag & SYS_FLAG.transactionMask) !== SYS_FLAG.transactionCommit,
    requests: [Requests.EndTransaction],
  },
  liteTopics: {
    message: (one) => has(one, PROPERTY.liteTopic) && !isCopy(one),
    requests: [Requests.PopLiteMessage, Requests.LiteSubscriptionCtl],
  },
  replies: { message: (one) => has(one, 'REPLY_TO_CLIENT') && !isCopy(one), requests: replyRequests },
  // Such topics cannot be created without their capability, but a store or another replica can have them.
  priorities: { message: (one, topic) => topic['message.type'] === 'PRIORITY' && has(one, PROPERTY.priority) },
  compaction: { message: (_, topic) => topic['cleanup.policy'] === 'COMPACTION' },
  recall: { requests: [Requests.RecallMessage] },
  pop: { requests: [Requests.PopMessage, Requests.QueryAssignment] },
};

/**
 * Rejects the messages and requests that need a capability that is not in the list. Adds nothing to a complete broker.
 */
export function rejectWhatIsAbsent(
  { putHooks, requests, topics, config }: Pick<BrokerCore, 'putHooks' | 'requests' | 'topics' | 'config'>,
  capabilities: readonly CapabilityDeclaration[],
): void {
  for (const [name, needs] of Object.entries(NEEDS)) {
    if (capabilities.some(({ keys }) => keys.name === name)) continue;
    const lack = `needs the capability "${name}", which the broker ${config.brokerName} does not have`;
    for (const { code, name: request } of needs.requests ?? []) {
      requests.handleFallback(code, () => ({
        code: ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
        remark: `${request} ${lack}`,
      }));
    }
    const isNeeded = needs.message;
    if (isNeeded === undefined) continue;
    putHooks.addValidator((message, isBatch) => {
      const attributes = topics.get(message.topic)?.attributes ?? {};
      const hasSeveral = isBatch || (message.sysFlag & SYS_FLAG.innerBatch) !== 0;
      const isRejected =
        isNeeded(message, attributes) ||
        (hasSeveral && messagesIn(message, isBatch)?.some((one) => isNeeded({ ...message, ...one }, attributes)));
      return isRejected ? { code: ResponseCode.MESSAGE_ILLEGAL, remark: `the message ${lack}` } : undefined;
    });
  }
}
