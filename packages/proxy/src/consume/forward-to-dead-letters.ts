import { clientKeyOf, type Call } from '../call';
import { OK } from '../errors';
import { groupName, topicName } from '../names';
import type { ForwardMessageToDeadLetterQueueRequest } from '../proto/messaging.gen';
import type { Deliveries } from './deliveries';
import { resolveDelivery, type ReceiptDeps } from './resolve-delivery';

/** Handles ForwardMessageToDeadLetterQueue, which FIFO consumers call after their last retry. */
export class ForwardToDeadLetters {
  constructor(private readonly deps: ReceiptDeps & { readonly deliveries: Deliveries }) {}

  readonly respond = async (request: ForwardMessageToDeadLetterQueueRequest, call: Call): Promise<object> => {
    const { receiptHandle: given, messageId } = request;
    const group = groupName(request.group);
    const topic = topicName(request.topic);
    const delivery = await resolveDelivery(this.deps, given, { group, topic }, call);
    await this.deps.deliveries.deadLetter(delivery, messageId, call);
    this.deps.renewals.forget(clientKeyOf(call), given);
    return { status: OK };
  };
}
