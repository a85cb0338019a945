import type { Host } from '@batonmq/host';
import { Requests, poppedLiteMessages } from '@batonmq/protocol';
import type { Brokers } from '../cluster/brokers';
import type { Routes } from '../cluster/routes';
import { newAttemptId, type Popper } from '../consume/poppers';
import { readHandle } from '../consume/receipt-handle';
import { StatusError } from '../errors';
import type { LiteConsumers } from './lite-consumers';

const { Notification, PopLiteMessage } = Requests;

/**
 * Until the client has sent its full list, polls are short, so that a failover soon after does not find one without it.
 */
const UNREGISTERED_POLL_MS = 1000;

interface Deps {
  readonly host: Pick<Host, 'clock' | 'random'>;
  readonly brokers: Pick<Brokers, 'invoke'>;
  readonly routes: Pick<Routes, 'of'>;
  readonly liteConsumers: LiteConsumers;
}

/** Pops a consumer's lite topics. A master that does not know them yet says so, and gets them within the same poll. */
export const litePopper = ({ host, brokers, routes, liteConsumers }: Deps): Popper => ({
  isPerClient: true,
  async pop(
    { clientId, group, topic, brokerName, filter, count, invisibleMs, isPush, attemptId = newAttemptId(host) },
    context,
  ) {
    if (filter.type !== 'TAG') {
      throw new StatusError('ILLEGAL_FILTER_EXPRESSION', 'lite topics cannot be filtered by SQL');
    }
    const header = {
      clientId,
      consumerGroup: group,
      topic,
      maxMsgNum: count,
      invisibleTime: invisibleMs,
      attemptId,
      // Push consumers handle the messages of one response in sequence, with all retries of each, and different
      // responses concurrently. A lite topic therefore waits for those before it in the same response.
      wantsOneLiteTopic: isPush,
    };
    const pop = (hasSubscriptions: boolean) =>
      brokers.invoke(
        brokerName,
        PopLiteMessage.request({ ...header, pollTime: 0, bornTime: 0, hasSubscriptions }),
        context,
      );
    const consumer = liteConsumers.of(clientId, group);
    const response = await pop(consumer?.isComplete === true);
    if (consumer === undefined || !PopLiteMessage.response.header.field(response, 'needsSubscriptions')) {
      return response;
    }
    const invoker = liteConsumers.invoker(context, consumer.subscriptions);
    await consumer.subscriptions.register(await routes.of(topic), invoker, [brokerName]);
    return pop(false);
  },
  notify({ clientId, group, topic, brokerName }, pollMs, context) {
    const hasSubscriptions = liteConsumers.of(clientId, group)?.isComplete === true;
    const request = Notification.request({
      consumerGroup: group,
      topic,
      queueId: -1,
      pollTime: hasSubscriptions ? pollMs : Math.min(pollMs, UNREGISTERED_POLL_MS),
      bornTime: 0,
      order: false,
      isLiteConsumer: true,
      clientId,
      hasSubscriptions,
      wantsPosition: true,
    });
    return brokers.invoke(brokerName, request, context);
  },
  decode: (response, brokerName) =>
    poppedLiteMessages(response, brokerName).map(({ message, handle, reconsumeTimes, liteTopic }) => ({
      message,
      handle: { ...readHandle(handle, message.physicalOffset), liteTopic },
      reconsumeTimes,
    })),
});
