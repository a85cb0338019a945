/** For BatonMQ's other packages and tests, at the same version. Not a stable API. */
export { abortedError, checkAborted } from './errors';
export { LiteSubscriptions, type InvokeBroker } from './lite-subscriptions';
export { LiteTopicSelector } from './lite-topic-selector';
export { NameServerChoice } from './name-server-choice';
export { OwnCluster } from './own-cluster';
export { queueOfHash } from './queue-of-hash';
export { RefreshingCache, type RefreshingCacheOptions } from './refreshing-cache';
export { isNotMaster } from './retry-rules';
export {
  canRead,
  canWrite,
  mastersOf,
  readableQueues,
  writableCount,
  writableQueueAt,
  type WritableQueue,
} from './topic-route';
export { formatOrderList, orderedRoute, parseOrderList } from './order-list';
