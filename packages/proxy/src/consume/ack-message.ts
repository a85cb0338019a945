import { checkBatchSize, mapInWindows } from '../batches';
import { clientKeyOf, type Call } from '../call';
import { OK, commonStatus, statusOf, type WrittenStatus } from '../errors';
import { groupName, topicName } from '../names';
import type { AckMessageRequest } from '../proto/messaging.gen';
import type { AckBatcher } from './ack-batcher';
import type { Deliveries } from './deliveries';
import { mayBeRenewed, resolveDelivery, type ReceiptDeps } from './resolve-delivery';

type Entry = AckMessageRequest['entries'][number];
type Result = Pick<Entry, 'messageId' | 'receiptHandle'> & { readonly status: WrittenStatus };

/** Handles AckMessage, with one status per receipt handle. */
export class AckMessage {
  constructor(
    private readonly deps: ReceiptDeps & { readonly deliveries: Deliveries; readonly ackBatcher: AckBatcher },
  ) {}

  readonly respond = async (request: AckMessageRequest, call: Call): Promise<object> => {
    const group = groupName(request.group);
    const topic = topicName(request.topic);
    checkBatchSize(request.entries, 'entries');
    const entries = await mapInWindows(call, request.entries, (entry) => this.ack(entry, group, topic, call));
    return { status: commonStatus(entries.map(({ status }) => status)), entries };
  };

  private async ack({ messageId, receiptHandle }: Entry, group: string, topic: string, call: Call): Promise<Result> {
    const { config, renewals, deliveries, ackBatcher } = this.deps;
    const clientKey = clientKeyOf(call);
    try {
      const delivery = await resolveDelivery(this.deps, receiptHandle, { group, topic }, call);
      // Another proxy that renews this message looks for its ack by key, and only single acks have one (ReceiptLookup).
      const mayBeRenewedElsewhere = mayBeRenewed(delivery.handle, config) && !renewals.has(clientKey, receiptHandle);
      await (mayBeRenewedElsewhere ? deliveries : ackBatcher).ack(delivery, call);
      renewals.forget(clientKey, receiptHandle);
      return { messageId, receiptHandle, status: OK };
    } catch (error) {
      return { messageId, receiptHandle, status: statusOf(error) };
    }
  }
}
