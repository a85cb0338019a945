// The properties of BatonMQ's and RocketMQ's servers.

/** Longer than any suspension, so that none causes a failover or shrinks the SyncStateSet. */
const LONG_MS = 1_800_000;

const IDLE = { serverChannelMaxIdleTimeSeconds: LONG_MS / 1000, clientChannelMaxIdleTimeSeconds: LONG_MS / 1000 };

export const SUSPENDABLE = {
  namesrv: { ...IDLE, scanNotActiveBrokerInterval: LONG_MS },
  broker: {
    ...IDLE,
    slaveTimeout: 30_000,
    syncFlushTimeout: 30_000,
    controllerHeartBeatTimeoutMills: LONG_MS,
    haMaxTimeSlaveNotCatchup: LONG_MS,
    haHousekeepingInterval: LONG_MS,
  },
};

/** The two systems have different defaults for these keys. A row can override them. */
export const DURABILITY = { flushDiskType: 'ASYNC_FLUSH', cleanFileForciblyEnable: true };

/** Lets a cluster delete its log between rows. RocketMQ deletes files only at its next check, even on request. */
export const RETENTION = {
  mappedFileSizeCommitLog: 256 << 20,
  fileReservedTime: 1,
  deleteWhen: Array.from({ length: 24 }, (_, hour) => String(hour).padStart(2, '0')).join(';'),
  cleanResourceInterval: 1000,
  deleteFileBatchMax: 100,
};

export const ADMIN = { accessKey: 'admin', secretKey: 'admin-secret' };
const AUTH = 'org.apache.rocketmq.auth';

const ENABLED = {
  authenticationEnabled: true,
  authorizationEnabled: true,
  innerClientAuthenticationCredentials: JSON.stringify(ADMIN),
  authenticationProvider: `${AUTH}.authentication.provider.DefaultAuthenticationProvider`,
  authorizationProvider: `${AUTH}.authorization.provider.DefaultAuthorizationProvider`,
};

/**
 * The name server and the controller stay open. No message passes through them, and RocketMQ's have no access control.
 */
export const ACCESS_CONTROL = {
  proxy: ENABLED,
  broker: {
    ...ENABLED,
    initAuthenticationUser: JSON.stringify({ username: ADMIN.accessKey, password: ADMIN.secretKey }),
    authenticationMetadataProvider: `${AUTH}.authentication.provider.LocalAuthenticationMetadataProvider`,
    authorizationMetadataProvider: `${AUTH}.authorization.provider.LocalAuthorizationMetadataProvider`,
  },
};

/** Makes RocketMQ's proxy fetch the users from the brokers and sign its requests, as BatonMQ's always does. */
export const JAVA_PROXY_ACCESS = {
  enableAclRpcHookForClusterMode: true,
  authenticationMetadataProvider: 'org.apache.rocketmq.proxy.auth.ProxyAuthenticationMetadataProvider',
  authorizationMetadataProvider: 'org.apache.rocketmq.proxy.auth.ProxyAuthorizationMetadataProvider',
};

/** With the self-signed certificate that a server creates for itself. */
export const TLS_ONLY = { 'tls.server.mode': 'enforcing', 'tls.enable': true };
