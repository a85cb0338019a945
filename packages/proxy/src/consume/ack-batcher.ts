import type { Timers } from '@batonmq/host';
import { Requests, ORDERED } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import type { CallContext } from '../access/call-context';
import { userOf } from '../call';
import type { Brokers } from '../cluster/brokers';
import { settled, type Deliveries, type Delivery } from './deliveries';

/** A batch has one bit per offset from the start of its checkpoint. */
const MAX_DISTANCE = 1024;

interface Waiting {
  readonly delivery: Delivery;
  readonly context: CallContext;
  resolve(outcome: Promise<void>): void;
}

/**
 * Combines the acks of one checkpoint and user that arrive in one event-loop tick into one request, and so into one
 * record at the broker. Each ack has the outcome that it would have had alone: brokers skip invalid offsets of a batch,
 * so unless the broker confirms all of them, they are sent again one by one.
 */
export class AckBatcher {
  private readonly batches = new Map<string, Waiting[]>();
  /** Replica groups whose master does not report how many offsets it accepted, such as Java brokers. */
  private readonly unconfirming = new Set<string>();

  constructor(
    private readonly timers: Pick<Timers, 'endOfTick'>,
    private readonly brokers: Pick<Brokers, 'invoke' | 'onNewMaster'>,
    private readonly deliveries: Pick<Deliveries, 'ack'>,
  ) {
    brokers.onNewMaster(() => this.unconfirming.clear());
  }

  /** Resolves once the broker has confirmed the ack. @throws as `Deliveries.ack` */
  ack(delivery: Delivery, context: CallContext): Promise<void> {
    if (!this.canBatch(delivery)) return this.deliveries.ack(delivery, context);
    if (this.batches.size === 0) this.timers.endOfTick(() => this.flush());
    const key = keyOf(delivery, context);
    return new Promise((resolve) => {
      const batch = this.batches.get(key);
      if (batch === undefined) this.batches.set(key, [{ delivery, context, resolve }]);
      else batch.push({ delivery, context, resolve });
    });
  }

  /** A batch cannot name a lite topic, and ordered acks can fail individually. */
  private canBatch({ handle }: Delivery): boolean {
    const distance = handle.queueOffset - handle.startOffset;
    if (handle.liteTopic !== undefined || handle.reviveQueueId === ORDERED) return false;
    return distance >= 0 && distance < MAX_DISTANCE && !this.unconfirming.has(handle.brokerName);
  }

  private flush(): void {
    const batches = [...this.batches.values()];
    this.batches.clear();
    for (const batch of batches) {
      const isConfirmed = batch.length > 1 ? this.send(batch) : undefined;
      for (const { delivery, context, resolve } of batch) {
        const alone = (): Promise<void> => this.deliveries.ack(delivery, context);
        resolve(isConfirmed?.then((yes) => (yes ? undefined : alone())) ?? alone());
      }
    }
  }

  /** @returns whether the broker accepted every offset @throws what applies to the whole checkpoint */
  private async send(batch: readonly Waiting[]): Promise<boolean> {
    const { delivery, context } = batch.reduce((a, b) => (b.context.deadlineMs > a.context.deadlineMs ? b : a));
    const { group, topic, handle } = delivery;
    const { brokerName, retry, startOffset, queueId, reviveQueueId, popTime, invisibleTime } = handle;
    const offsets = [...new Set(batch.map((one) => one.delivery.handle.queueOffset))].sort((a, b) => a - b);
    const acks = [{ group, topic, retry, startOffset, queueId, reviveQueueId, popTime, invisibleTime, offsets }];
    const request = Requests.BatchAckMessage.request({ wantsCount: true }, { brokerName, acks });
    const response = await this.brokers.invoke(brokerName, request, context);
    const isSupported = response.code !== ResponseCode.REQUEST_CODE_NOT_SUPPORTED;
    const count = isSupported
      ? Requests.BatchAckMessage.response.header.of(settled(response, delivery)).count
      : undefined;
    if (count === undefined) this.unconfirming.add(brokerName);
    return count === offsets.length;
  }
}

/** Names cannot contain spaces, except for the user's, which therefore comes last. */
const keyOf = ({ group, topic, handle: one }: Delivery, context: CallContext): string =>
  `${one.popTime} ${one.startOffset} ${one.queueId} ${one.retry} ${one.reviveQueueId} ${one.invisibleTime} ` +
  `${one.brokerName} ${topic} ${group} ${userOf(context) ?? ''}`;
