import { decodeMessages, TIMER_TOPIC, SYSTEM_PREFIX, type ReceivedMessage } from '@batonmq/message';
import { Requests, ackKey, renewalKey } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import type { CallContext } from '../access/call-context';
import { userOf } from '../call';
import type { Brokers } from '../cluster/brokers';
import type { Delivery } from './deliveries';
import { readHandle, storedTopic, type ReceiptHandle } from './receipt-handle';

/** Tolerated clock skew between proxies and brokers. */
const SKEW_MS = 60_000;

/**
 * Finds acks and renewals made through other proxies by querying the broker's key index. Each lookup costs a request,
 * so it is used only for the few long-running deliveries.
 */
export class ReceiptLookup {
  constructor(private readonly brokers: Pick<Brokers, 'invoke'>) {}

  /** Returns the newest handle if the delivery was renewed. Always undefined with Java brokers. */
  async renewedHandle(delivery: Delivery, context: CallContext): Promise<ReceiptHandle | undefined> {
    const { handle, group, topic } = delivery;
    const key = renewalKey(storedTopic(handle, topic, group), group, handle.queueId, handle.queueOffset);
    const text = (await this.newest(delivery, key, context))?.properties.get('POP_CK');
    if (text === undefined) return undefined;
    const found = readHandle(text);
    return found.popTime > handle.popTime ? { ...found, commitLogOffset: handle.commitLogOffset } : undefined;
  }

  /** Whether this exact receipt handle was acknowledged. */
  private async isAcknowledged(delivery: Delivery, context: CallContext): Promise<boolean> {
    const { handle, group, topic } = delivery;
    const key = ackKey(storedTopic(handle, topic, group), group, handle.queueId, handle.queueOffset, handle);
    return (await this.newest(delivery, key, context)) !== undefined;
  }

  /** Whether another proxy acknowledged the delivery or changed its invisible time. */
  async isHandledElsewhere(delivery: Delivery, context: CallContext, wasRenewed = false): Promise<boolean> {
    // A change also acks the old handle. Only the ack of a first handle can stay in the broker's buffer, without a
    // record.
    if (wasRenewed) return this.isAcknowledged(delivery, context);
    const [isAcknowledged, renewedHandle] = await Promise.all([
      this.isAcknowledged(delivery, context),
      this.renewedHandle(delivery, context),
    ]);
    return isAcknowledged || renewedHandle !== undefined;
  }

  private async newest({ handle }: Delivery, key: string, context: CallContext): Promise<ReceivedMessage | undefined> {
    // Uses the proxy's credentials, because users may not read system topics.
    const request = Requests.QueryMessage.request({
      topic: TIMER_TOPIC,
      key,
      maxNum: 1,
      beginTimestamp: handle.popTime - SKEW_MS,
      endTimestamp: Number.MAX_SAFE_INTEGER,
    });
    const response = await this.brokers.invoke(handle.brokerName, request, {
      deadlineMs: context.deadlineMs,
      user: userOf(context),
    });
    if (response.code !== ResponseCode.SUCCESS || response.body === undefined) return undefined;
    // A Java broker lets any producer schedule a message with this key, but not for the revive topic.
    return decodeMessages(response.body).findLast(({ properties }) =>
      properties.get('REAL_TOPIC')?.startsWith(`${SYSTEM_PREFIX}REVIVE_LOG_`),
    );
  }
}
