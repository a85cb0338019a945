export {
  ClientError,
  responseCodeOf,
  succeeded,
  abortedError,
  checkAborted,
  type ClientErrorCode,
  type ClientErrorDetails,
} from './errors';
export type { CallResult, MasterCall, MasterLookup, MasterTarget, RetryRules } from './master-call';
export { MasterCaller } from './master-caller';
export { MasterTable, type GroupRecord } from './master-table';
export { NameServers } from './name-servers';
export { Routes } from './routes';
export {
  masterOf,
  writableQueues,
  canRead,
  canWrite,
  mastersOf,
  readableQueues,
  writableCount,
  writableQueueAt,
  type BrokerRoute,
  type QueueRoute,
  type TopicRoute,
  type WritableQueue,
} from './topic-route';
export { FailingMasters } from './failing-masters';
export { LiteSubscriptions, type InvokeBroker } from './lite-subscriptions';
export { KeyRoutes } from './key-routes';
export { NameServerChoice } from './name-server-choice';
export { OwnCluster } from './own-cluster';
export { queueOfHash } from './queue-of-hash';
export { RefreshingCache, type RefreshingCacheOptions } from './refreshing-cache';
export { isNotMaster } from './retry-rules';
export { formatOrderList, orderedRoute, parseOrderList } from './order-list';
