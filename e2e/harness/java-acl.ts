const AUTH = 'org.apache.rocketmq.auth';

/** The lines of a broker's configuration that enable ACL 2.0, both in RocketMQ and in BatonMQ. */
export const JAVA_ACL_KEYS = `authenticationEnabled=true
authorizationEnabled=true
authenticationMetadataProvider=${AUTH}.authentication.provider.LocalAuthenticationMetadataProvider
authorizationMetadataProvider=${AUTH}.authorization.provider.LocalAuthorizationMetadataProvider
innerClientAuthenticationCredentials={"accessKey":"cluster","secretKey":"cluster-secret"}`;

/** A shell command that gives those credentials to `mqadmin` and to the manual's procedures. */
export const CLUSTER_CREDENTIALS =
  'export CLUSTER_KEY=cluster CLUSTER_SECRET=cluster-secret MQADMIN_ACCESS_KEY=cluster MQADMIN_SECRET_KEY=cluster-secret';
