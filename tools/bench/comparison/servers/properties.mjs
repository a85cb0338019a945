// The properties that BatonMQ and RocketMQ have in common.
import { RequestCode } from '@batonmq/remoting';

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
/** The set-up sends these without credentials. */
const SET_UP = [
  RequestCode.UPDATE_AND_CREATE_TOPIC,
  RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
  RequestCode.DELETE_EXPIRED_COMMITLOG,
].join();

export const ACCESS_CONTROL = {
  authenticationEnabled: true,
  authorizationEnabled: true,
  authenticationWhitelist: SET_UP,
  authorizationWhitelist: SET_UP,
  initAuthenticationUser: JSON.stringify({ username: ADMIN.accessKey, password: ADMIN.secretKey }),
  innerClientAuthenticationCredentials: JSON.stringify(ADMIN),
  authenticationProvider: `${AUTH}.authentication.provider.DefaultAuthenticationProvider`,
  authenticationMetadataProvider: `${AUTH}.authentication.provider.LocalAuthenticationMetadataProvider`,
  authorizationProvider: `${AUTH}.authorization.provider.DefaultAuthorizationProvider`,
  authorizationMetadataProvider: `${AUTH}.authorization.provider.LocalAuthorizationMetadataProvider`,
};
