export { ClientError, responseCodeOf, succeeded, type ClientErrorCode, type ClientErrorDetails } from './errors';
export type { CallResult, MasterCall, MasterLookup, MasterTarget, RetryRules } from './master-call';
export { MasterCaller } from './master-caller';
export { MasterTable } from './master-table';
export { NameServers } from './name-servers';
export { Routes } from './routes';
export { masterOf, writableQueues, type BrokerRoute, type QueueRoute, type TopicRoute } from './topic-route';
