import { brokerConfig, part } from '@batonmq/config';
import { Requests } from '@batonmq/protocol';
import { standardCapability } from '../../capability';
import type { BrokerCore } from '../../core/core';
import { Recall, recallHandleOf } from './recall';

const keys = part(brokerConfig, 'recall', [
  'recallMessageEnable',
  'appendTopicForTimerDeleteKey',
  'allowRecallWhenBrokerNotWriteable',
  'timerMaxDelaySec',
  'brokerName',
  'regionId',
  'brokerPermission',
]);

const declaration = { keys, requests: [Requests.RecallMessage], requires: ['timers'] };

type Core = Pick<
  BrokerCore,
  'host' | 'role' | 'topics' | 'budgets' | 'internalProducer' | 'loadWaits' | 'requests' | 'putHooks'
>;

/** Adds RECALL_MESSAGE, which cancels a timer message by the handle from its send response. Requires `timers`. */
export const recall = standardCapability(declaration, (core: Core, settings) => {
  core.putHooks.annotate((placed) => {
    // RocketMQ also returns a handle while it rejects every recall.
    if (!settings.recallMessageEnable) return undefined;
    const recallHandle = recallHandleOf(placed, settings.brokerName, core.host.checksums);
    return recallHandle === undefined ? undefined : { recallHandle };
  });
  core.requests.handle(Requests.RecallMessage, new Recall(core, settings).handle);
});
