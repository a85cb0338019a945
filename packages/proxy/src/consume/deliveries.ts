import { Requests } from '@batonmq/protocol';
import { ResponseCode, type RemotingCommand } from '@batonmq/remoting';
import type { CallContext } from '../access/call-context';
import type { Brokers } from '../cluster/brokers';
import { StatusError, brokerError } from '../errors';
import { storedTopic, writeHandle, type ReceiptHandle } from './receipt-handle';

/** Identifies an in-flight message to its broker. */
export interface Delivery {
  readonly group: string;
  readonly topic: string;
  readonly handle: ReceiptHandle;
}

/** Codes for a delivery that no longer exists. Clients retry forever unless they get INVALID_RECEIPT_HANDLE. */
const GONE = new Set<number>([ResponseCode.NO_MESSAGE, ResponseCode.MESSAGE_ILLEGAL]);

/** Operations on in-flight messages. All throw StatusError or RemotingError. */
export class Deliveries {
  constructor(private readonly brokers: Pick<Brokers, 'invoke'>) {}

  async ack(delivery: Delivery, context: CallContext): Promise<void> {
    const request = Requests.AckMessage.request(fieldsOf(delivery));
    settled(await this.brokers.invoke(delivery.handle.brokerName, request, context), delivery);
  }

  /**
   * Makes the message visible again `invisibleMs` from now.
   * @param suspend do not count the redelivery as another attempt
   * @returns the new receipt handle
   */
  async changeInvisibleTime(
    delivery: Delivery,
    invisibleMs: number,
    context: CallContext,
    suspend?: boolean,
  ): Promise<ReceiptHandle> {
    const { handle } = delivery;
    const request = Requests.ChangeMessageInvisibleTime.request({
      ...fieldsOf(delivery),
      invisibleTime: invisibleMs,
      suspend,
    });
    const response = settled(await this.brokers.invoke(handle.brokerName, request, context), delivery);
    const { popTime, invisibleTime, reviveQid } = Requests.ChangeMessageInvisibleTime.response.header.of(response);
    return {
      ...handle,
      startOffset: handle.queueOffset,
      popTime,
      invisibleTime,
      reviveQueueId: reviveQid,
    };
  }

  /** Moves the message to its group's dead-letter queue and acknowledges it. */
  async deadLetter(delivery: Delivery, messageId: string, context: CallContext): Promise<void> {
    const { handle, topic, group } = delivery;
    if (handle.commitLogOffset < 0) {
      throw new StatusError('INVALID_RECEIPT_HANDLE', 'commit log offset is empty in the receipt handle');
    }
    const request = Requests.ConsumerSendMsgBack.request({
      offset: handle.commitLogOffset,
      group,
      delayLevel: -1,
      originMsgId: messageId,
      originTopic: storedTopic(handle, topic, group),
      originQueueId: handle.queueId,
      originQueueOffset: handle.queueOffset,
      unitMode: false,
      maxReconsumeTimes: 0,
    });
    const response = await this.brokers.invoke(handle.brokerName, request, context);
    if (response.code !== ResponseCode.SUCCESS) throw brokerError(response, `dead-lettering message ${messageId}`);
    await this.ack(delivery, context);
  }
}

function fieldsOf({ handle, group, topic }: Delivery) {
  return {
    consumerGroup: group,
    topic: storedTopic(handle, topic, group),
    queueId: handle.queueId,
    extraInfo: writeHandle(handle),
    offset: handle.queueOffset,
    liteTopic: handle.liteTopic,
  };
}

/** @returns the response, if it reports success @throws StatusError */
export function settled(response: RemotingCommand, { handle }: Delivery): RemotingCommand {
  if (response.code === ResponseCode.SUCCESS) return response;
  const what = `message ${handle.queueOffset} of queue ${handle.queueId} at ${handle.brokerName}`;
  if (!GONE.has(response.code)) throw brokerError(response, what);
  throw new StatusError(
    'INVALID_RECEIPT_HANDLE',
    `${what} is no longer in flight: ${response.remark ?? response.code}`,
  );
}
