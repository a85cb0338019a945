import { flag, int, optionalText, type KeySpec } from '../key-spec';
import { noAuthCache, noJavaClasses } from './no-effect';

/** Access control keys common to all node types. @source AuthConfig */
export const accessKeys = {
  authenticationEnabled: flag(false, { securitySensitive: true, doc: 'requests must be signed by a known user' }),
  authorizationEnabled: flag(false, { securitySensitive: true, doc: 'requests must be allowed by an ACL policy' }),
  authenticationWhitelist: optionalText({
    securitySensitive: true,
    doc: 'comma-separated request codes that skip authentication',
  }),
  authorizationWhitelist: optionalText({
    securitySensitive: true,
    doc: 'comma-separated request codes that skip authorization',
  }),
  initAuthenticationUser: optionalText({
    securitySensitive: true,
    secret: true,
    doc: 'JSON with username and password: a super user that a new master creates if it is missing',
  }),
  innerClientAuthenticationCredentials: optionalText({
    securitySensitive: true,
    secret: true,
    doc: 'JSON with accessKey and secretKey, used to sign requests between cluster nodes',
  }),
  innerClientAcceptedCredentials: optionalText({
    securitySensitive: true,
    secret: true,
    doc: 'JSON with accessKey and secretKey: further cluster credentials that are accepted but not used to sign, during a rotation',
  }),
  aclEnable: flag(false, {
    securitySensitive: true,
    doc: 'enables ACL 1.0, with accounts from conf/plain_acl.yml and conf/acl under rocketmqHome',
  }),
  auditGrants: flag(false, {
    securitySensitive: true,
    doc: 'also logs each allowed request; denied requests are always logged',
  }),
  authenticationProvider: builtInClass('class that authenticates'),
  authenticationMetadataProvider: builtInClass('class that stores users'),
  authenticationStrategy: builtInClass('class that selects stateless or stateful authentication'),
  authorizationProvider: builtInClass('class that authorises'),
  authorizationMetadataProvider: builtInClass('class that stores ACLs'),
  authorizationStrategy: builtInClass('class that selects stateless or stateful authorization'),
};

/** Access control keys of brokers, which also store users and ACLs. */
export const brokerAccessKeys = {
  ...accessKeys,
  haTrustedAddresses: optionalText({
    securitySensitive: true,
    doc: 'comma-separated addresses and networks of trusted replicas. With access control, they may replicate without authenticating (Java brokers, groups without controllers); with TLS, in plain text (Java brokers)',
  }),
  authConfigPath: optionalText({
    securitySensitive: true,
    fileOnly: true,
    doc: 'directory of users and policies; defaults to config under storePathRootDir',
  }),
  migrateAuthFromV1Enabled: flag(false, {
    securitySensitive: true,
    doc: 'imports the accounts of plain_acl.yml at startup; existing users are kept',
  }),
  userCacheMaxNum: int(1000, { ...noAuthCache, min: 1, unit: 'users', doc: 'cached users' }),
  userCacheExpiredSecond: int(600, { ...noAuthCache, min: 1, unit: 's', doc: 'user cache TTL' }),
  userCacheRefreshSecond: int(60, { ...noAuthCache, min: 1, unit: 's', doc: 'user cache refresh interval' }),
  aclCacheMaxNum: int(1000, { ...noAuthCache, min: 1, unit: 'ACLs', doc: 'cached ACLs' }),
  aclCacheExpiredSecond: int(600, { ...noAuthCache, min: 1, unit: 's', doc: 'ACL cache TTL' }),
  aclCacheRefreshSecond: int(60, { ...noAuthCache, min: 1, unit: 's', doc: 'ACL cache refresh interval' }),
  statefulAuthenticationCacheMaxNum: int(10000, { ...noAuthCache, min: 1, unit: 'connections', doc: 'cached checks' }),
  statefulAuthenticationCacheExpiredSecond: int(60, {
    ...noAuthCache,
    min: 1,
    unit: 's',
    doc: 'authentication cache TTL',
  }),
  statefulAuthorizationCacheMaxNum: int(10000, { ...noAuthCache, min: 1, unit: 'connections', doc: 'cached checks' }),
  statefulAuthorizationCacheExpiredSecond: int(60, {
    ...noAuthCache,
    min: 1,
    unit: 's',
    doc: 'authorization cache TTL',
  }),
};

/** A Java class name. Custom classes are rejected, because their checks would be skipped. */
function builtInClass(doc: string): KeySpec<string | undefined> {
  const spec = optionalText({ ...noJavaClasses, securitySensitive: true, doc });
  const expected =
    'a class in org.apache.rocketmq.auth or org.apache.rocketmq.proxy.auth (Java plug-ins cannot run; remove the key to use the built-in checks)';
  return {
    ...spec,
    read: (name) =>
      /^(org\.apache\.rocketmq\.(proxy\.)?auth\.|$)/.test(name) ? spec.read(name) : { ok: false, expected },
  };
}
