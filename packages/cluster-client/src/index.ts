export { ClientError, abortedError, checkAborted, responseCodeOf, succeeded, type ClientErrorCode } from './errors';
export { LiteSubscriptions, type InvokeBroker } from './lite-subscriptions';
export { LiteTopicSelector } from './lite-topic-selector';
export { MasterCaller, type CallResult, type MasterCall, type MasterLookup, type MasterTarget } from './master-caller';
export { MasterTable } from './master-table';
export { NameServers } from './name-servers';
export { queueOfHash } from './queue-of-hash';
export { isNotMaster } from './retry-rules';
export { RefreshingCache, type RefreshingCacheOptions } from './refreshing-cache';
export { Routes } from './routes';
export {
  canRead,
  canWrite,
  masterOf,
  mastersOf,
  readableQueues,
  writableQueues,
  type BrokerRoute,
  type QueueRoute,
  type TopicRoute,
  type WritableQueue,
} from './topic-route';
