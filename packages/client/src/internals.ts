/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export { allocateAveragely } from './consumer/allocation';
export type { MessageQueue } from './consumer/message-queue';
export { BrokerOffsetStore } from './consumer/offset-store';
export { inBatches } from './in-batches';
export { readDeliveriesInSteps, readDeliveries, type Delivery } from './message/received';
export { copyOf, sendRequest } from './message/send-request';
export { nextQueue, onBroker, queueOfKey } from './producer/queue-selector';
export { Sender } from './producer/sender';
export type { ClientOptions } from './session/options';
export { Session } from './session/session';
export { count, groupName, optionsOf, topicName, validate } from './validation';
export { tagMatcher } from './consumer/tag-matcher';
