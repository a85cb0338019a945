/** The parts of `maxClientMemoryBytes`, in 32nds. */
export const MEMORY_PARTS = {
  'memory.state': 6,
  'memory.requests': 8,
  'memory.input': 4,
  'memory.output': 8,
  'memory.grpc': 4,
  'memory.pushes': 1,
  'memory.anonymous': 1,
} as const;

/** A part of `maxClientMemoryBytes`, or the short-lived memory of parsed request bodies, which is sized by it. */
export type MemoryName = keyof typeof MEMORY_PARTS | 'memory.parsed';

/**
 * The limits that can reject, delay or disconnect a well-formed request. A limit with a configuration key has the name
 * of that key. docs/quotas.md explains each.
 */
export type LimitName =
  | MemoryName
  | 'quota.sentMessages'
  | 'quota.sentBytes'
  | 'quota.readBytes'
  | 'quota.changes'
  | 'dispatchBacklog'
  | 'unconfirmedChanges'
  | 'maxConnections'
  | 'maxConnectionsPerAddress'
  | 'openFiles'
  | 'tlsHandshakes'
  | 'sendWindow'
  | 'maxTopicEntries'
  | 'maxGroupEntries'
  | 'maxOffsetEntries'
  | 'maxLmqEntries'
  | 'retryTopics'
  | 'deletedTopics'
  | 'deletedGroups'
  | 'forbiddenTopics'
  | 'compactedQueues'
  | 'staticTopics'
  | 'requestModes'
  | 'popPollingSize'
  | 'maxPopPollingSize'
  | 'timerCongestNumEachSlot'
  | 'coldDataFlowControl'
  | 'maxLmqConsumeQueueNum'
  | 'maxLiteSubscriptionCount'
  | 'maxSyncLiteSubscriptionRate'
  | 'lite.sub.client.quota'
  | 'openTransactions'
  | 'queueLocks'
  | 'fifoLocks'
  | 'recalls'
  | 'replyWindow'
  | 'forwardedRequests'
  | 'renewedMessages'
  | 'clientCommands'
  | 'tieredReads'
  | 'tieredQueries'
  | 'tieredReadCacheSize';
