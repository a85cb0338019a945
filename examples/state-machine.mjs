// A capability with replicated state: messages with the property PACED leave at most ten times a second, in order.
// Failovers, power losses and truncations are handled by the runtime (docs/internals/architecture.md, "Derived state").
import { capability, originMarkOf, readQueue } from '@batonmq/broker';
import { brokerConfig, part } from '@batonmq/config';
import { numberOf, propertyOf, withProperty, withoutProperty } from '@batonmq/message';

const WAITING = 'rmq_sys_PACED';
const INTERVAL_MS = 100;

export const pacing = capability(part(brokerConfig, 'pacing', []), ({ store, state, topics, putHooks }) => {
  topics.reserve({ topicName: WAITING, closed: true });

  putHooks.add({
    triggerProperties: ['PACED'],
    place: (message) => {
      if (propertyOf(message.properties, 'PACED') === undefined) return message;
      const addressed = withProperty(message.properties, 'REAL_TOPIC', message.topic);
      return {
        ...message,
        topic: WAITING,
        queueId: 0,
        properties: withProperty(addressed, 'REAL_QID', message.queueId),
      };
    },
  });

  // The progress is the queue offset of the next message. The runtime appends it after each step that changes it.
  state.add({
    name: 'paced-messages',
    neededFrom: (/** @type {number} */ next = 0) => store.logOffsetOf(WAITING, 0, next),
    lead: (log, progress) => ({
      progress,
      step() {
        const from = Math.max(this.progress ?? 0, store.minOffsetInQueue(WAITING, 0));
        const [message] = readQueue(store, WAITING, 0, from, 1).records;
        if (message === undefined) return INTERVAL_MS;
        const outcome = log.put({
          ...message,
          topic: propertyOf(message.properties, 'REAL_TOPIC') ?? '',
          queueId: numberOf(message.properties, 'REAL_QID') ?? 0,
          properties: withoutProperty(message.properties, 'PACED'),
          // Lets the next master recognize this output if it does not get the progress that follows.
          preparedTransactionOffset: originMarkOf(message),
        });
        if (outcome !== 'rejected') this.progress = message.queueOffset + 1;
        return INTERVAL_MS;
      },
    }),
  });
});
