import type { Host } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { poppedLiteMessages } from '@batonmq/protocol/internals';
import { ResponseCode } from '@batonmq/remoting';
import type { Brokers } from '../cluster/brokers';
import type { Routes } from '../cluster/routes';
import { newAttemptId, type Popper } from '../consume/poppers';
import { readHandle } from '../consume/receipt-handle';
import { StatusError } from '../errors';
import type { LiteConsumers } from './lite-consumers';

const { PopLiteMessage } = Requests;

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
  async pop(
    { clientId, group, topic, brokerName, filter, count, invisibleMs, pollMs, attemptId = newAttemptId(host) },
    context,
  ) {
    if (filter.type !== 'TAG') {
      throw new StatusError('ILLEGAL_FILTER_EXPRESSION', 'lite topics cannot be filtered by SQL');
    }
    const endMs = host.clock.monotonicMs() + pollMs;
    const header = { clientId, consumerGroup: group, topic, maxMsgNum: count, invisibleTime: invisibleMs, attemptId };
    for (;;) {
      const consumer = liteConsumers.of(clientId, group);
      const leftMs = Math.max(0, Math.floor(endMs - host.clock.monotonicMs()));
      const hasSubscriptions = consumer?.isComplete === true && leftMs > 0;
      const pollTime = hasSubscriptions ? leftMs : Math.min(leftMs, UNREGISTERED_POLL_MS);
      const request = PopLiteMessage.request({ ...header, pollTime, bornTime: 0, hasSubscriptions });
      const response = await brokers.invoke(brokerName, request, context);
      if (hasSubscriptions && PopLiteMessage.response.header.field(response, 'needsSubscriptions')) {
        await consumer.subscriptions.register(
          await routes.of(topic),
          liteConsumers.invoker(context, consumer.subscriptions),
          [brokerName],
        );
      } else if (response.code !== ResponseCode.POLLING_TIMEOUT || pollTime === leftMs) {
        return response;
      }
    }
  },
  decode: (response, brokerName) =>
    poppedLiteMessages(response, brokerName).map(({ message, handle, reconsumeTimes, liteTopic }) => ({
      message,
      handle: { ...readHandle(handle, message.physicalOffset), liteTopic },
      reconsumeTimes,
    })),
});
