import {
  accessConfig,
  flag,
  int,
  long,
  optionalText,
  schema,
  text,
  type KeySpec,
  type ValuesOf,
} from '@batonmq/config';

const DELAY_LEVELS = '1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h';

const { initAuthenticationUser, ...accessKeys } = accessConfig.keys;
const authorizationEnabled: KeySpec<boolean | undefined> = {
  ...accessKeys.authorizationEnabled,
  fallback: undefined,
  doc: 'users need a policy for what they do; absent: as authenticationEnabled',
};

/** Keys of `rmq-proxy.json`, with RocketMQ's names and defaults. @source ProxyConfig */
export const proxyConfig = schema('proxy', {
  namesrvAddr: optionalText({ doc: 'name servers, host:port;host:port' }, ({ namesrvAddr }) => namesrvAddr),
  rocketMQClusterName: text('DefaultCluster', { doc: 'cluster whose brokers are asked for groups and users' }),
  proxyClusterName: text('DefaultCluster', { doc: 'label cluster of its metrics' }),
  proxyName: optionalText({ doc: 'label node_id of its metrics; otherwise the name of the machine' }),
  grpcServerPort: int(8081, {
    doc: 'where the 5.x clients connect, with TLS or without',
    min: 0,
    max: 65535,
    unit: 'port',
  }),
  remotingListenPort: int(8080, {
    doc: "where clients and tools connect that speak the remoting protocol; not of a proxy in a broker's process",
    min: 0,
    max: 65535,
    unit: 'port',
  }),
  remotingAccessAddr: optionalText({
    doc: 'host that they are told for all brokers; otherwise the address of the machine',
  }),
  enableRemotingLocalProxyGrpc: flag(true, { doc: 'serve clients that begin with gRPC on the remoting port as well' }),
  useEndpointPortFromRequest: flag(true, {
    doc: 'tell clients the port that they used themselves; RocketMQ has false, which fails behind a port mapping',
  }),
  grpcShutdownTimeSeconds: int(30, { doc: 'how long a stop waits for running calls', min: 0, unit: 's' }),
  grpcClientIdleTimeMills: long(120_000, {
    doc: 'a connection without calls is closed after it',
    min: 1000,
    unit: 'ms',
  }),
  grpcMaxInboundMessageSize: int(130 * 1024 * 1024, { doc: 'largest request', min: 1024, unit: 'B' }),
  tlsTestModeEnable: flag(true, {
    doc: 'show the certificate of tls.server.certPath, or without one make one, instead of tlsCertPath',
  }),
  tlsKeyPath: optionalText({ doc: 'private key, PEM; read unless tlsTestModeEnable' }),
  tlsCertPath: optionalText({ doc: 'certificate, PEM; read unless tlsTestModeEnable' }),

  maxMessageSize: int(4 * 1024 * 1024, { doc: 'largest body; 0: any', min: 0, unit: 'B' }),
  enableMessageBodyEmptyCheck: flag(true, { doc: 'refuse messages without a body' }),
  userPropertyMaxNum: int(128, { doc: 'properties of one message', min: 0 }),
  maxUserPropertySize: int(16 * 1024, { doc: 'their names and values together, with tag and keys', min: 0, unit: 'B' }),
  maxMessageGroupSize: int(64, { doc: 'a message group is shorter than this', min: 1, unit: 'B' }),
  maxDelayTimeMills: long(24 * 3600_000, { doc: 'how far ahead a delivery may be', min: 0, unit: 'ms' }),
  maxTransactionRecoverySecond: long(3600, {
    doc: 'largest orphaned_transaction_recovery_duration',
    min: 0,
    unit: 's',
  }),
  enableTopicMessageTypeCheck: flag(true, { doc: 'a topic takes only messages of its message.type' }),
  useDelayLevel: flag(false, { doc: 'also set the delay level, for brokers without timer' }),
  messageDelayLevel: text(DELAY_LEVELS, { doc: 'the levels of those brokers' }),

  grpcClientProducerMaxAttempts: int(3, { doc: 'attempts of a producer', min: 1 }),
  grpcClientProducerBackoffInitialMillis: long(10, { doc: 'its first pause after 42900', min: 0, unit: 'ms' }),
  grpcClientProducerBackoffMaxMillis: long(1000, { doc: 'its longest pause', min: 0, unit: 'ms' }),
  grpcClientProducerBackoffMultiplier: int(2, { doc: 'how much longer each pause is', min: 1 }),
  grpcClientConsumerMinLongPollingTimeoutMillis: long(5000, { doc: 'shortest wait for messages', min: 0, unit: 'ms' }),
  grpcClientConsumerMaxLongPollingTimeoutMillis: long(20_000, { doc: 'longest wait for messages', min: 0, unit: 'ms' }),
  grpcClientConsumerLongPollingBatchSize: int(32, { doc: 'messages of one receive', min: 1, max: 32 }),

  minInvisibleTimeMillsForRecv: long(10_000, { doc: 'shortest invisible time of a receive', min: 0, unit: 'ms' }),
  maxInvisibleTimeMills: long(12 * 3600_000, { doc: 'longest invisible time', min: 0, unit: 'ms' }),
  defaultInvisibleTimeMills: long(60_000, { doc: 'invisible time while the proxy renews it', min: 1000, unit: 'ms' }),
  enableProxyAutoRenew: flag(true, { doc: 'renew the invisible time for clients that ask for it' }),
  renewAheadTimeMillis: long(10_000, { doc: 'renewed when so much is left', min: 0, unit: 'ms' }),
  renewSchedulePeriodMillis: long(5000, { doc: 'how often is looked', min: 100, unit: 'ms' }),
  renewMaxTimeMillis: long(3 * 3600_000, { doc: 'no renewal later than this after the receive', min: 0, unit: 'ms' }),
  maxRenewRetryTimes: int(3, { doc: 'failed renewals in a row before a message is given up', min: 0 }),
  invisibleTimeMillisWhenClear: long(1000, {
    doc: 'until messages of a client that left come again',
    min: 0,
    unit: 'ms',
  }),
  channelExpiredTimeout: long(120_000, { doc: 'a silent client is forgotten after it', min: 1000, unit: 'ms' }),

  ...accessKeys,
  authorizationEnabled,
  rocketmqHome: optionalText({ doc: 'conf/plain_acl.yml is below it' }, ({ rocketmqHome }) => rocketmqHome),
  innerClientAuthenticationCredentials: optionalText({
    doc: 'the proxy\'s own user, {"accessKey":"","secretKey":""}: it must be a Super',
    secret: true,
  }),

  transactionHeartbeatPeriodSecond: int(20, {
    doc: 'how often brokers hear of transaction producers',
    min: 1,
    unit: 's',
  }),
  transactionHeartbeatBatchNum: int(100, { doc: 'producer groups in one heartbeat', min: 1 }),
});

/** Keys of RocketMQ's proxy that mean nothing here. */
function unused<const Name extends string>(reason: string, ...names: readonly Name[]) {
  const spec = optionalText({ doc: reason, accepted: 'no effect', reason });
  return Object.fromEntries(names.map((name) => [name, spec])) as Record<Name, typeof spec>;
}

/** Read, so that RocketMQ's files can be taken as they are. */
export const unusedProxyConfig = schema('proxy, without effect', {
  ...unused(
    'requests run on one event loop, not in thread pools',
    'grpcThreadPoolNums',
    'grpcThreadPoolQueueCapacity',
    'rocketmqMQClientNum',
  ),
  ...unused(
    'a transaction id tells where its half lies; nothing is kept',
    'transactionDataExpireMillis',
    'transactionDataMaxNum',
  ),
  ...unused(
    'proxies need not know each other',
    'heartbeatSyncerTopicName',
    'heartbeatSyncerTopicClusterName',
    'localServeAddr',
  ),
  ...unused('messages are acknowledged one by one', 'enableBatchAck'),
  ...unused('requests are signed as soon as the proxy has credentials', 'enableAclRpcHookForClusterMode'),
  initAuthenticationUser: { ...initAuthenticationUser, accepted: 'no effect', reason: 'brokers keep the users' },
});

export type ProxySettings = ValuesOf<typeof proxyConfig>;
