import {
  accessConfig,
  flag,
  int,
  long,
  optionalText,
  schema,
  text,
  asAddressList,
  asDelayLevels,
  asHost,
  type KeySpec,
  type ValuesOf,
  type Defaults,
} from '@batonmq/config';

const DELAY_LEVELS = '1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h';

const { initAuthenticationUser, ...accessKeys } = accessConfig.keys;
const authorizationEnabled: KeySpec<boolean | undefined> = {
  ...accessKeys.authorizationEnabled,
  fallback: undefined,
  doc: 'require a matching policy for each request; default: the value of authenticationEnabled',
};

const inProxyHome =
  (path: string) =>
  ({ rocketmqHome, proxyHome = rocketmqHome }: Defaults) =>
    proxyHome && `${proxyHome}/${path}`;

/** Keys of `rmq-proxy.json`, with RocketMQ's names and defaults. @source ProxyConfig */
export const proxyConfig = schema('proxy', {
  namesrvAddr: asAddressList(
    optionalText({ doc: 'name servers, host:port;host:port' }, ({ namesrvAddr }) => namesrvAddr),
  ),
  rocketMQClusterName: text('DefaultCluster', {
    doc: 'with access control, the only cluster that is served; inside a broker, always the broker’s',
  }),
  proxyClusterName: text('DefaultCluster', { doc: 'value of the metric label cluster' }),
  proxyName: optionalText({ doc: 'value of the metric label node_id; default: the host name' }),
  bindAddress: asHost(
    text('', {
      doc: "interface that both ports listen on; empty: all, or in a broker the broker's. If empty or private, a proxy without access control admits only its surroundings",
    }),
  ),
  grpcServerPort: int(8081, {
    doc: 'gRPC port for 5.x clients; accepts TLS and plaintext',
    min: 0,
    max: 65535,
    unit: 'port',
  }),
  remotingListenPort: int(8080, {
    doc: 'port for remoting clients and tools; not opened by a proxy embedded in a broker',
    min: 0,
    max: 65535,
    unit: 'port',
  }),
  remotingAccessAddr: asHost(
    optionalText({
      doc: 'broker host advertised to remoting clients; default: bindAddress if set, or the address of this machine',
    }),
  ),
  remotingAccessPort: int(0, {
    doc: 'broker port advertised to remoting clients, such as that of a load balancer; 0: remotingListenPort',
    min: 0,
    max: 65535,
    unit: 'port',
  }),
  remotingSendTimeoutMillis: int(3000, {
    doc: 'the shortest send timeout of the remoting clients; the proxy responds to a send within 5/6 of it',
    min: 100,
    unit: 'ms',
  }),
  enableRemotingLocalProxyGrpc: flag(true, { doc: 'also accept gRPC on the remoting port' }),
  useEndpointPortFromRequest: flag(true, {
    doc: 'advertise the port that the client used; RocketMQ defaults to false, which fails behind a port mapping',
  }),
  maxLiteTopicSize: int(64, { doc: 'maximum length of the name of a lite topic', min: 1, max: 64 }),
  maxSyncLiteSubscriptionRate: int(5000, { doc: 'new lite subscriptions per second', min: 1 }),
  grpcShutdownTimeSeconds: int(30, { doc: 'how long shutdown waits for running calls', min: 0, unit: 's' }),
  grpcClientIdleTimeMills: long(120_000, {
    doc: 'idle timeout of a connection without calls',
    min: 1000,
    unit: 'ms',
  }),
  grpcMaxInboundMessageSize: int(130 * 1024 * 1024, { doc: 'maximum request size', min: 1024, unit: 'B' }),
  tlsTestModeEnable: flag(true, {
    securitySensitive: true,
    doc: 'use tls.server.certPath, or else a self-signed certificate, instead of tlsCertPath',
  }),
  tlsKeyPath: optionalText(
    { securitySensitive: true, doc: 'private key, PEM; read unless tlsTestModeEnable' },
    inProxyHome('conf/tls/rocketmq.key'),
  ),
  tlsKeyPassword: optionalText({ securitySensitive: true, doc: 'password of tlsKeyPath', secret: true }),
  tlsCertPath: optionalText(
    { securitySensitive: true, doc: 'certificate, PEM; read unless tlsTestModeEnable' },
    inProxyHome('conf/tls/rocketmq.crt'),
  ),

  maxMessageSize: int(4 * 1024 * 1024, { doc: 'maximum body size; 0: unlimited', min: 0, unit: 'B' }),
  enableMessageBodyEmptyCheck: flag(true, { doc: 'reject messages with an empty body' }),
  userPropertyMaxNum: int(128, { doc: 'maximum user properties per message', min: 0 }),
  maxUserPropertySize: int(16 * 1024, {
    doc: 'maximum total size of user properties, tag and keys',
    min: 0,
    unit: 'B',
  }),
  maxMessageGroupSize: int(64, { doc: 'a message group name must be shorter than this', min: 1, unit: 'B' }),
  maxDelayTimeMills: long(24 * 3600_000, { doc: 'maximum delivery delay', min: 0, unit: 'ms' }),
  maxTransactionRecoverySecond: long(3600, {
    doc: 'largest orphaned_transaction_recovery_duration',
    min: 0,
    unit: 's',
  }),
  enableTopicMessageTypeCheck: flag(true, { doc: 'reject messages that do not match the message.type of their topic' }),
  useDelayLevel: flag(false, { doc: 'also set the delay level, for brokers without timer' }),
  messageDelayLevel: asDelayLevels(text(DELAY_LEVELS, { doc: 'delay levels of the brokers, for useDelayLevel' })),

  grpcClientProducerMaxAttempts: int(3, { doc: 'maximum send attempts of a producer', min: 1 }),
  grpcClientProducerBackoffInitialMillis: long(10, { doc: 'initial producer backoff after 42900', min: 0, unit: 'ms' }),
  grpcClientProducerBackoffMaxMillis: long(1000, { doc: 'maximum producer backoff', min: 0, unit: 'ms' }),
  grpcClientProducerBackoffMultiplier: int(2, { doc: 'producer backoff multiplier', min: 1 }),
  grpcClientConsumerMinLongPollingTimeoutMillis: long(5000, { doc: 'minimum long-poll timeout', min: 0, unit: 'ms' }),
  grpcClientConsumerMaxLongPollingTimeoutMillis: long(20_000, { doc: 'maximum long-poll timeout', min: 0, unit: 'ms' }),
  grpcClientConsumerLongPollingBatchSize: int(32, { doc: 'maximum messages per receive', min: 1, max: 32 }),

  minInvisibleTimeMillsForRecv: long(10_000, { doc: 'shortest invisible time of a receive', min: 0, unit: 'ms' }),
  maxInvisibleTimeMills: long(12 * 3600_000, { doc: 'longest invisible time', min: 0, unit: 'ms' }),
  defaultInvisibleTimeMills: long(60_000, { doc: 'invisible time while the proxy renews it', min: 1000, unit: 'ms' }),
  enableProxyAutoRenew: flag(true, { doc: 'renew the invisible time for clients that ask for it' }),
  renewAheadTimeMillis: long(10_000, { doc: 'renew when this much invisible time remains', min: 0, unit: 'ms' }),
  renewSchedulePeriodMillis: long(5000, { doc: 'interval between renewal checks', min: 100, unit: 'ms' }),
  renewMaxTimeMillis: long(3 * 3600_000, { doc: 'stop renewing this long after the receive', min: 0, unit: 'ms' }),
  maxRenewRetryTimes: int(3, { doc: 'consecutive failed renewals after which renewal stops', min: 0 }),
  invisibleTimeMillisWhenClear: long(1000, {
    doc: 'redelivery delay for the messages of a departed client',
    min: 0,
    unit: 'ms',
  }),
  channelExpiredTimeout: long(120_000, {
    doc: 'session timeout of a client without heartbeats',
    min: 1000,
    unit: 'ms',
  }),

  ...accessKeys,
  authorizationEnabled,
  rocketmqHome: optionalText({ doc: 'base directory of conf/plain_acl.yml' }, ({ rocketmqHome }) => rocketmqHome),
  innerClientAuthenticationCredentials: optionalText({
    securitySensitive: true,
    doc: 'the proxy\'s own user, {"accessKey":"","secretKey":""}: it must be a Super user',
    secret: true,
  }),

  transactionHeartbeatPeriodSecond: int(20, {
    doc: 'interval of heartbeats sent for transactional producers',
    min: 1,
    unit: 's',
  }),
  transactionHeartbeatBatchNum: int(100, { doc: 'producer groups in one heartbeat', min: 1 }),
});

/** Declares RocketMQ proxy keys that have no effect here. */
function unused<const Name extends string>(reason: string, ...names: readonly Name[]) {
  const spec = optionalText({ doc: reason, accepted: 'no effect', reason });
  return Object.fromEntries(names.map((name) => [name, spec])) as Record<Name, typeof spec>;
}

/** Keys that are accepted without effect, so that RocketMQ's configuration files work unchanged. */
export const unusedProxyConfig = schema('proxy, without effect', {
  ...unused(
    'requests run on one event loop, not in thread pools',
    'grpcThreadPoolNums',
    'grpcThreadPoolQueueCapacity',
    'rocketmqMQClientNum',
  ),
  ...unused(
    'the transaction id encodes the location of the half message, so no state is kept',
    'transactionDataExpireMillis',
    'transactionDataMaxNum',
  ),
  ...unused(
    'proxies do not synchronize with each other',
    'heartbeatSyncerTopicName',
    'heartbeatSyncerTopicClusterName',
    'localServeAddr',
  ),
  ...unused('changed certificates apply to new connections within a second', 'tlsCertWatchIntervalMs'),
  ...unused('acks are batched whenever the broker can confirm each of them', 'enableBatchAck'),
  ...unused('requests are signed as soon as the proxy has credentials', 'enableAclRpcHookForClusterMode'),
  initAuthenticationUser: { ...initAuthenticationUser, accepted: 'no effect', reason: 'brokers keep the users' },
});

/** Parsed values of {@link proxyConfig}. */
export type ProxySettings = ValuesOf<typeof proxyConfig>;
