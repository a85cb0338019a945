/** Differences from RocketMQ 5.5.1 that have one reason. docs/evaluation/compatibility.md is generated from them. */
export interface KnownDifference {
  readonly what: string;
  readonly reason: string;
  /** Lines of `tableDifferences`, by table. `*` stands for any text. */
  readonly tables?: Readonly<Record<string, readonly string[]>>;
  /** Entries of `responseDifferences`, by step. */
  readonly responses?: Readonly<Record<string, string>>;
  /** Entries of `sentRequestDifferences`, by request. */
  readonly sentRequests?: Readonly<Record<string, string>>;
  /** Lines of `onlyRequiredByUs`. */
  readonly requiredFields?: readonly string[];
  /** Lines of `Comparison.differences`, which runs the random sequences. */
  readonly sequences?: readonly RegExp[];
  /** The permissions that BatonMQ and RocketMQ require, by step. */
  readonly permissions?: Readonly<Record<string, readonly [ours: string, java: string]>>;
}

const TABLES: readonly KnownDifference[] = [
  {
    what: 'Keys that are reported as unknown',
    reason: 'BatonMQ has no thread pools, request queues or Netty.',
    tables: {
      key: [
        '*ThreadPoolNums',
        '*QueueCapacity',
        '*PoolSize',
        '*LoopNum',
        'remotingWaitTimeMillsIn*',
        'print*InMillis',
        'enablePrintJstack',
        'enableGrpcEpoll',
        'popReviveConcurrency',
        'sharedByteBufferNum',
        'popOrderLockTimer*',
      ],
    },
  },
  {
    what: 'Keys that are reported as unknown',
    reason: 'They tune RocksDB, or add a copy of an index in it.',
    tables: {
      key: [
        '*RocksDB*',
        '*Rocksdb*',
        'rocksdb*',
        'persistConsumerOffsetIncrementally',
        'transWriteOriginTransHalfEnable',
        'timerRecallToTimelineEnable',
      ],
    },
  },
  {
    what: 'Keys that are reported as unknown',
    reason: 'Recovery, recalls, redelivery, batch deletion and metrics export have no such variants.',
    tables: {
      key: [
        'checkCommitLogOffsetOnRecover',
        'commitLogRecoverMaxNum',
        'maxCheckMessageReuseBufferSize',
        'correctMinOffsetMadviseEnable',
        'popReviveSkipIfGroupAbsent',
        'timerRecallToTimeWheelEnable',
        'timerWheelSnapshotIntervalMs',
        'batchDelete*MaxRate',
        'metricsExportBatch*',
        'metricsExportOtelMemoryMode',
      ],
    },
  },
  {
    what: 'Keys that are reported as unknown',
    reason: '`messageIndexEnable` switches the key index, and the cluster is `brokerClusterName`.',
    tables: { key: ['indexFileReadEnable', 'clusterName', 'configName'] },
  },
  {
    what: 'Keys of tiered storage that are reported as unknown',
    reason:
      '[Tiered storage](../operations/tiered-storage.md) has its own format and keys, and is off unless `tieredStorageLevel` is set.',
    tables: {
      key: ['tiered*', 'readAhead*', 'commitLogRolling*', 'recordGetMessageResult'],
      default: ['tieredStorageLevel'],
    },
  },
  {
    what: 'Keys of the proxy that are reported as unknown',
    reason: 'Its caches and internal timeouts are fixed.',
    tables: {
      key: [
        '*CacheExpiredSeconds',
        '*CacheMaxNum',
        '*CacheRefreshSeconds',
        '*ExpiredInSeconds',
        'transactionData*',
        'grpcProxyRelayRequestTimeoutInSeconds',
        'localProxyConnectTimeoutMs',
        'lockTimeoutMsInHandleGroup',
        'longPollingReserveTimeInMillis',
        'maxLiteRenewNumPerChannel',
        'grpcMaxConcurrentCallsPerConnection',
      ],
    },
  },
  {
    what: 'Keys of the proxy that are reported as unknown',
    reason: 'It has no address server, latency probes, own traces or collection of client metrics.',
    tables: {
      key: [
        'namesrvDomain*',
        'sendLatencyEnable',
        'startDetectorEnable',
        'detectInterval',
        'detectTimeout',
        'traceOn',
        'regionId',
        'metricCollector*',
      ],
    },
  },
  {
    what: 'Keys of the proxy that are reported as unknown',
    reason: 'It sets no minimum interval for the keepalive pings of clients.',
    tables: { key: ['grpcServerPermitKeepAlive*'] },
  },
  {
    what: 'Keys outside the schema of the proxy',
    reason: 'The `mqproxy` command reads them before it starts a proxy.',
    tables: { key: ['proxyMode', 'brokerConfigPath'] },
  },
  {
    what: 'The keys of `BrokerContainerConfig` are not compared',
    reason:
      'The `tables` suite does not load the container’s jar. The keys of the brokers in a container are compared.',
  },
  {
    what: 'Defaults that are only written differently',
    reason: 'One side derives them at startup; the effective values are equal.',
    tables: { default: ['listenPort', 'haListenPort', 'storePath*', 'controllerStorePath', 'proxyName', 'aclEnable'] },
  },
  {
    what: 'Safer defaults',
    reason: 'See [Defaults](#defaults).',
    tables: {
      default: [
        'allAckInSyncStateSet',
        'inSyncReplicas',
        'haMaxTimeSlaveNotCatchup',
        'fileReservedTime',
        'diskSpaceCleanForciblyRatio',
        'diskSpaceWarningLevelRatio',
        'mappedFileSizeCommitLog',
        'maxTransferCountOnMessageInDisk',
        'flushDiskType',
        'cleanFileForciblyEnable',
        'transactionCheckMax',
      ],
    },
  },
  {
    what: 'Another default',
    reason: '1 MiB, not 32 KiB: a slave writes its log once per frame.',
    tables: { default: ['haTransferBatchSize'] },
  },
  {
    what: 'Another default',
    reason: 'true: RocketMQ’s default fails behind a port mapping.',
    tables: { default: ['useEndpointPortFromRequest'] },
  },
  {
    what: 'A notification applies its filter only to new messages',
    reason: 'It can announce a message that the following pop skips.',
    tables: { key: ['*MessageFilter*ForNotification'] },
  },
  {
    what: 'Header fields that are ignored',
    reason: 'They belong to RocksDB.',
    tables: {
      field: ['CHECK_ROCKSDB_CQ_WRITE_PROGRESS.*', 'EXPORT_ROCKSDB_CONFIG_TO_JSON.*', 'QUERY_MESSAGE.lastKey'],
    },
  },
  {
    what: 'Header fields that are ignored',
    reason: 'Brokers keep no offsets for broadcasting consumers behind a proxy.',
    tables: { field: ['PULL_MESSAGE.requestSource', 'PULL_MESSAGE.proxyFrowardClientId'] },
  },
  {
    what: 'Header fields that are ignored',
    reason: 'The end of a queue is always its confirmed end.',
    tables: { field: ['GET_MAX_OFFSET.committed'] },
  },
  {
    what: 'Response fields that are not declared',
    reason: 'The request is one-way; its answer is END_TRANSACTION.',
    tables: { responseField: ['CHECK_TRANSACTION_STATE.*'] },
  },
  {
    what: 'Response fields that are not declared',
    reason: 'RocketMQ’s broker never sets them.',
    tables: { responseField: ['POP_LITE_MESSAGE.startOffsetInfo', 'POP_LITE_MESSAGE.msgOffsetInfo'] },
  },
  {
    what: 'Subcommands that BatonMQ’s mqadmin lacks',
    reason: 'They read RocksDB or local files, or run until stopped; each names its alternative.',
    tables: {
      command: [
        '*RocksDB*',
        '*Rocksdb*',
        'rocksDBConfigToJson',
        'exportPopRecord',
        'switchTimerEngine',
        'dumpCompactionLog',
        'startMonitoring',
      ],
    },
  },
  {
    what: 'Options that BatonMQ’s mqadmin rejects',
    reason: 'It plans static topics from the brokers’ present mappings, and never overwrites a conflicting one.',
    tables: { option: ['*StaticTopic --mapFile', '*StaticTopic --forceReplace'] },
  },
  {
    what: 'Options that BatonMQ’s mqadmin rejects',
    reason: 'It has no unit mode, and only RocksDB indexes are read in pages.',
    tables: { option: ['queryMsgById --unitName', 'queryMsgByKey --lastKey'] },
  },
  {
    what: 'Long options with a space',
    reason: 'They are spelled `--printLog`, `--machineRoom` and `--printMsg`; the short options are equal.',
    tables: { option: ['clusterRT --print log', 'clusterRT --machine room', 'printMsgByQueue --print msg'] },
  },
];

const ALSO_SUB = ['Topic:Orders Get|Sub', 'Topic:Orders Get'] as const;
const ALL_TOPICS = ['Topic:* Get|List', 'Topic:* List'] as const;
const REPLY = ['authenticated', 'Topic:Orders Pub'] as const;

const REQUESTS: readonly KnownDifference[] = [
  {
    what: 'Another response code',
    reason: 'A slave forwards sends, so that old routes keep working.',
    responses: { 'SEND_MESSAGE_V2, at a slave': 'code 0, Java 2' },
  },
  {
    what: 'Another response code',
    reason: 'TOPIC_NOT_EXIST is more specific.',
    responses: { 'QUERY_CONSUME_QUEUE, unknown names': 'code 17, Java 1' },
  },
  {
    what: 'Another response code',
    reason: 'Replicas compare logs by epoch; there is no such offset.',
    responses: { RESET_MASTER_FLUSH_OFFSET: 'code 1, Java 0' },
  },
  {
    what: 'Another response code',
    reason: 'Replicas relay replies to each other with it, so it is served.',
    responses: { PUSH_REPLY_MESSAGE_TO_CLIENT: 'code 1, Java 3' },
  },
  {
    what: 'Requests that are not supported',
    reason: 'They are for RocksDB stores and acting masters, which BatonMQ does not have.',
    responses: {
      CHECK_ROCKSDB_CQ_WRITE_PROGRESS: 'code 3, Java 0',
      EXPORT_ROCKSDB_CONFIG_TO_JSON: 'code 3, Java 1',
      POP_ROLLBACK: 'code 3, Java 0',
      NOTIFY_MIN_BROKER_ID_CHANGE: 'code 3, Java 1',
      SWITCH_TIMER_ENGINE: 'code 3, Java 29',
    },
  },
  {
    what: 'A rejected pop, or an empty pop of lite topics, has no header fields',
    reason: 'RocketMQ sends zeros, which clients do not read.',
    sequences: [/ pop header\.(invisibleTime|popTime|restNum): none, Java 0$/, / pop header\.reviveQid: none, /],
    responses: {
      'POP_MESSAGE, unknown names': 'lacks invisibleTime, popTime, restNum, reviveQid',
      POP_LITE_MESSAGE: 'lacks invisibleTime, orderCountInfo, popTime, reviveQid',
    },
  },
  {
    what: 'Fields that only BatonMQ requires',
    reason: 'Permissions are checked on the group and the topic.',
    requiredFields: [
      'ACK_MESSAGE.consumerGroup',
      'BATCH_ACK_MESSAGE.body.acks[].c',
      'CHANGE_MESSAGE_INVISIBLETIME.consumerGroup',
      'LITE_SUBSCRIPTION_CTL.body.subscriptionSet[].group',
      'LITE_SUBSCRIPTION_CTL.body.subscriptionSet[].topic',
      'LOCK_BATCH_MQ.body.mqSet[].topic',
      'QUERY_CONSUMER_OFFSET.consumerGroup',
      'UNLOCK_BATCH_MQ.body.mqSet[].topic',
    ],
  },
  {
    what: 'Fields that only BatonMQ requires',
    reason: 'With the default 0, the request could acknowledge other messages.',
    requiredFields: ['so', 'q', 'rq', 'pt', 'it'].map((name) => `BATCH_ACK_MESSAGE.body.acks[].${name}`),
  },
  {
    what: 'Fields that only BatonMQ requires',
    reason: 'RocketMQ reports success, but the lock would not keep other consumers from the queue.',
    requiredFields: [
      'LOCK_BATCH_MQ.body.clientId',
      'LOCK_BATCH_MQ.body.mqSet[].brokerName',
      'UNLOCK_BATCH_MQ.body.clientId',
      'UNLOCK_BATCH_MQ.body.mqSet[].brokerName',
    ],
  },
  {
    what: 'Fields that only BatonMQ requires',
    reason: 'RocketMQ reports no error, but the consumer would never get a message.',
    requiredFields: ['LITE_SUBSCRIPTION_CTL.body.subscriptionSet[].clientId', 'POP_LITE_MESSAGE.maxMsgNum'],
  },
  {
    what: 'Response fields that are left out',
    reason: 'Only super users see passwords, even with access control off.',
    responses: { AUTH_GET_USER: 'lacks body.password (string)', AUTH_LIST_USER: 'lacks body[].password (string)' },
  },
  {
    what: 'Response fields that are left out',
    reason: 'They are computed getters and an in-memory table, which fastjson also writes.',
    sequences: [/ timeSpan \S+TimeStampStr: none, /],
    responses: {
      QUERY_CONSUME_TIME_SPAN: `lacks ${['consume', 'max', 'min'].map((one) => `body.consumeTimeSpanSet[].${one}TimeStampStr (string)`).join(', ')}`,
      GET_ALL_CONSUMER_OFFSET: 'lacks body.groupTopicMap',
    },
  },
  {
    what: 'Response fields that are left out',
    reason: 'They are empty; only registrations at name servers fill them.',
    responses: {
      GET_ALL_TOPIC_CONFIG: 'lacks body.topicQueueMappingDetailMap.*.currIdMap, body.topicQueueMappingInfoMap',
    },
  },
  {
    what: 'Other permissions',
    reason: 'See [access control](../operations/access-control.md).',
    permissions: {
      GET_MIN_OFFSET: ALSO_SUB,
      GET_EARLIEST_MSG_STORETIME: ALSO_SUB,
      POLLING_INFO: ['Group:poppers Get|Sub, Topic:Orders Get|Sub', 'Group:poppers Get, Topic:Orders Get'],
      CONSUMER_SEND_MSG_BACK: ['Group:billing Sub, Topic:Orders Sub', 'Group:billing Sub'],
      VIEW_MESSAGE_BY_ID: ['Topic:* Get|List', 'Topic:Orders Get'],
      DELETE_TOPIC_IN_NAMESRV: ['Topic:Orders Delete', 'Cluster:DefaultCluster Update'],
      CONSUME_MESSAGE_DIRECTLY: ['Group:billing Sub, Topic:* Get|List', 'Group:billing Sub, Topic:Orders Sub'],
      CLONE_GROUP_OFFSET: [
        'Group:billing Get, Group:poppers Update, Topic:Orders Update',
        'Group:poppers Update, Topic:Orders Update',
      ],
      GET_ALL_TOPIC_CONFIG: ALL_TOPICS,
      GET_SYSTEM_TOPIC_LIST_FROM_BROKER: ALL_TOPICS,
      GET_ALL_SUBSCRIPTIONGROUP_CONFIG: ['Group:* Get|List', 'Group:* List'],
      GET_ALL_MESSAGE_REQUEST_MODE: ['Cluster:DefaultCluster Get', 'Group:* List, Topic:* List'],
      GET_TIMER_METRICS: ['Cluster:DefaultCluster Get', 'Topic:* List'],
      GET_COLD_DATA_FLOW_CTR_INFO: ['Cluster:DefaultCluster Get', 'Group:* List'],
      UPDATE_COLD_DATA_FLOW_CTR_CONFIG: ['Cluster:DefaultCluster Update', 'Group:billing Update, Group:poppers Update'],
      REMOVE_COLD_DATA_FLOW_CTR_CONFIG: ['Cluster:DefaultCluster Update', 'Group:billing Update'],
      SET_MESSAGE_REQUEST_MODE: ['Group:billing Update, Topic:Orders Update', 'Group:billing Update, Topic:Orders Sub'],
      UPDATE_BROKER_CONFIG: ['super', 'Cluster:DefaultCluster Update'],
      SEND_REPLY_MESSAGE: REPLY,
      SEND_REPLY_MESSAGE_V2: REPLY,
    },
  },
];

const BEHAVIOR: readonly KnownDifference[] = [
  {
    what: 'A new group gets offset 0 in an empty queue, not QUERY_NOT_FOUND',
    reason: 'Otherwise it asks for the end of the queue next, and skips a message that arrives in between.',
    sequences: [/^(topic|lmq|static) queryOffset code: 0, Java 22$/],
  },
  {
    what: 'The start that a new group is told counts as its offset',
    reason: 'Otherwise it would be decided again after a restart, and the messages in between would be skipped.',
    sequences: [/^static consumeStats \S+\.(consumer|pull)Offset: 0, Java -1$/],
  },
  {
    what: 'A transaction check names the message’s own topic and its first offset, and the message has no `WAIT=false`',
    reason:
      'The half message is not stored again for each check. Clients repeat the topic when they answer, and have no permission for RocketMQ’s.',
    sentRequests: {
      CHECK_TRANSACTION_STATE:
        'header topic Callbacks, Java RMQ_SYS_TRANS_HALF_TOPIC; header tranStateTableOffset 0, Java 1; lacks property WAIT',
      'CHECK_TRANSACTION_STATE, again':
        'header topic Callbacks, Java RMQ_SYS_TRANS_HALF_TOPIC; header tranStateTableOffset 0, Java 2; lacks property WAIT',
    },
  },
  {
    what: 'An offset reset is not pushed to consumers, even with `useServerSideResetOffset=false`',
    reason: 'Each gets it with its next pull, as with RocketMQ’s default. Only that way survives a failover.',
    sentRequests: { RESET_CONSUMER_CLIENT_OFFSET: 'not sent' },
  },
  {
    what: 'A pull does not commit its offset while a reset is pending',
    reason: 'That offset is from before the reset.',
  },
  {
    what: 'The pull offset in a group’s statistics moves only when messages are returned',
    reason: 'It is there to count the messages in flight.',
  },
  {
    what: 'A message that is popped or peeked from an LMQ has the LMQ’s name and offset',
    reason: 'Its receipt handle refers to that queue.',
    sequences: [/^lmq (pop|peek) messages\[]\.(topic: %LMQ%T, Java T|queueOffset: \d+, Java \d+)$/],
  },
  {
    what: 'Remoting consumers see `batonsendid` on messages that passed a proxy or a slave, or that BatonMQ’s client sent',
    reason:
      'It lets a send be retried after a failover without a duplicate. Brokers drop or replace a copy of it. Like all properties that only BatonMQ sets, its name is valid in CloudEvents.',
    sequences: [/ messages\[]\.properties\.batonsendid: \S+, Java none$/],
  },
  {
    what: 'The messages of a batch get `MSG_REGION`, `TRACE_ON` and `CLUSTER` like any other',
    reason: 'Java consumers do not trace a message without a region.',
    sequences: [
      / messages\[]\.properties\.(MSG_REGION: DefaultRegion|TRACE_ON: true|CLUSTER: DefaultCluster), Java none$/,
    ],
  },
  {
    what: 'Dead letters do not get `WAIT=false` and `DELAY=0`',
    reason: 'A message that is sent back waits for the replicas, and so should a copy that an application sends again.',
    sequences: [/ (sendBack|grpcDeadLetter) messages\[]\.properties\.(WAIT: none, Java false|DELAY: none, Java 0)$/],
  },
  {
    what: 'A dead letter is not added to the LMQs of the original message',
    reason: 'In RocketMQ it can take the place of the LMQ’s next message.',
  },
  {
    what: 'An offset reset to one past the end of a queue is rejected',
    reason: 'The group could skip the next message.',
  },
  {
    what: 'Changing the invisible time of an acknowledged FIFO message returns the usual fields',
    reason: 'RocketMQ sends zeros, from which clients build an invalid receipt handle. Neither changes anything.',
    sequences: [/ prolong header\.(invisibleTime: 1 h, Java 0 h|popTime: time, Java 0)$/],
  },
  {
    what: 'A pull past the end of a static topic that has not moved gets PULL_OFFSET_MOVED, not PULL_NOT_FOUND',
    reason: 'It is the response of any other queue, and has the same next offset.',
    sequences: [/^static pull code: 21, Java 19$/],
  },
  {
    what: 'A pull from an earlier broker of a static topic reports that broker’s first offset and the present end of the queue',
    reason: 'RocketMQ reports where the queue moved, which understates the lag.',
    sequences: [
      /^moved pull header\.maxOffset: 10\d\d, Java 1000$/,
      /^moved pull header\.(minOffset|offsetDelta): 0, Java 1000$/,
    ],
  },
  {
    what: 'The offset that a pull of a static topic commits is translated',
    reason: 'It is a logical offset, and brokers keep physical ones.',
  },
  {
    what: 'A search by time in a static topic skips earlier brokers that have no such message',
    reason: 'Both offsets lead to the same message.',
    sequences: [/^moved searchOffset header\.offset: 10\d\d, Java \d+$/],
  },
  {
    what: 'BatonMQ’s mqadmin shows offset 0 for a moved queue of a static topic until the group commits at its new broker',
    reason:
      'It does not ask the previous broker, so the lag that it shows may be wrong. Consumers resume at the right offset.',
  },
  {
    what: 'The minimum offset of an empty `BatchCQ` queue is 0, not -1',
    reason: 'It is 0 for every other empty queue, and clients start to pull from it.',
  },
  {
    what: 'A topic that a group is forbidden to read (request 353) cannot be pulled, popped or peeked',
    reason: 'RocketMQ checks only the pulls of push consumers. Allowing one topic leaves the group’s others forbidden.',
  },
  {
    what: 'Request 308 leaves the offsets of `filterGroups` in place',
    reason: 'It is a query, and needs only read permission.',
  },
  {
    what: 'A transaction is committed once, and not after its producer’s own rollback; a rollback after a commit fails',
    reason: 'RocketMQ stores the message for each commit, and reports success for a rollback that has no effect.',
  },
  {
    what: 'With `enableMultiDispatch`, a send that names an impossible LMQ is rejected, and so is a batch that names any',
    reason: 'The message would be acknowledged, and never reach that LMQ.',
  },
  {
    what: 'Request 323 accepts only a message in `TRANS_CHECK_MAX_TIME_TOPIC`',
    reason: 'Another half message may belong to a transaction that was rolled back.',
  },
  {
    what: 'An offset reset is rejected while the group’s online members broadcast',
    reason: 'They keep their own offsets. RocketMQ reports success, but tells only the first member that pulls.',
  },
  {
    what: 'A group that has read a topic gets offsets at the start of added queues',
    reason: 'In RocketMQ it counts as a new group there, and can skip their messages.',
  },
  {
    what: 'A group that pops a dead-letter topic starts with its first attempt',
    reason: 'RocketMQ counts the attempts of the first group, so its proxy delivers no dead letter.',
  },
  {
    what: 'A broker’s total lag includes popped messages until their ack',
    reason: 'Otherwise it would be 0 while a consumer hangs. The offsets are the same as in RocketMQ.',
  },
  {
    what: 'Lag includes the backlog at a broker that lacks the group, and excludes the offsets of a broadcasting group',
    reason:
      'The former would expire unnoticed, and the latter never advance. RocketMQ’s `consumerProgress` does not ask such a broker.',
  },
  {
    what: 'The transaction id in a gRPC send receipt is longer than the message’s `__transactionId__`, which is the message id as in RocketMQ',
    reason:
      'It also holds the position of the half message, so that any proxy can end the transaction. Match receipts by message id.',
  },
  {
    what: 'Resetting, cloning or committing the offsets of a lite group is rejected',
    reason: 'It would not move the group.',
  },
  {
    what: '`enableAutoInSyncReplicas` also works without `enableSlaveActingMaster`',
    reason: 'There are no acting masters. A silent slave counts as in sync until `haHousekeepingInterval` has passed.',
  },
  {
    what: 'A broker in controller mode does not start without `namesrvAddr`',
    reason: 'It could be elected, and no client would find it.',
  },
  {
    what: 'A proxy with access control needs `innerClientAuthenticationCredentials`, also in front of open brokers',
    reason: 'It fetches users and policies as a Super user.',
  },
];

/** Every difference from RocketMQ's tables, and the known differences in behavior. */
export const KNOWN_DIFFERENCES: readonly KnownDifference[] = [...BEHAVIOR, ...REQUESTS, ...TABLES];

/**
 * The entries about responses and permissions, by step. One that no longer applies fails the differential suite too.
 */
export const responseDifferenceList = Object.fromEntries(
  KNOWN_DIFFERENCES.flatMap(({ responses = {} }) => Object.entries(responses)),
);
export const sentRequestDifferenceList = Object.fromEntries(
  KNOWN_DIFFERENCES.flatMap(({ sentRequests = {} }) => Object.entries(sentRequests)),
);
export const permissionDifferenceList = Object.fromEntries(
  KNOWN_DIFFERENCES.flatMap(({ permissions = {} }) => Object.entries(permissions)),
);
export const requiredFieldList = KNOWN_DIFFERENCES.flatMap(({ requiredFields = [] }) => requiredFields).sort();

export const sequencePatterns = KNOWN_DIFFERENCES.flatMap(({ sequences = [] }) => sequences);

/** The entries about tables, as `<table> <subject>` and a pattern for it. */
export const tablePatterns = KNOWN_DIFFERENCES.flatMap(({ tables = {} }) =>
  Object.entries(tables).flatMap(([table, subjects]) => subjects.map((subject) => `${table} ${subject}`)),
).map((text) => ({ text, pattern: new RegExp(`^${text.replaceAll('.', '\\.').replaceAll('*', '.*')}$`) }));
