/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export { allocateAveragely } from './consumer/allocation';
export type { MessageQueue } from './consumer/message-queue';
export { BrokerOffsetStore } from './consumer/offset-store';
export { inBatches } from './in-batches';
export { areForwarded, withoutDeliveryState } from './message/forwarded-properties';
export { COMPRESS_FROM_BYTES, checkBodySize, encodeBody, isDelayed, propertiesOf } from './message/message';
export { FAILURE_REASON, readDeliveriesInSteps, readDeliveries, type Delivery } from './message/received';
export { COMPRESSION_BITS, copyOf, sendRequest } from './message/send-request';
export { UniqueIds } from './message/unique-ids';
export { validateMessage } from './message/validate-message';
export { nextQueue, onBroker, writableQueueOfKey } from './producer/queue-selector';
export { Sender } from './producer/sender';
export type { ClientOptions } from './session/options';
export { Session } from './session/session';
export { anything, count, groupName, optionsOf, topicName, validate } from './validation';
export { tagMatcher } from './consumer/tag-matcher';
export { QueueLock } from './consumer/queue-lock';
