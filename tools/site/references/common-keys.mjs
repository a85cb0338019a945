/** The beginning of the configuration reference: by purpose, what a new operator should know of each key. */
export const COMMON_KEYS = {
  'Name a broker': {
    brokerClusterName: 'The cluster that it belongs to.',
    brokerName: 'Its replica group. All replicas have the same name.',
    brokerIP1: 'The address at which clients reach it.',
    brokerIP2: 'The address at which its slaves reach it.',
    listenPort: 'Its port. With the default, it also listens on 10909 and 10912.',
    namesrvAddr: 'All name servers, separated by semicolons.',
  },
  'Fail over without losing messages': {
    enableControllerMode: 'Set it to `true`, so that the controllers elect the master.',
    controllerAddr: 'All controllers, separated by semicolons.',
    minInSyncReplicas: 'Set it to 2 with three replicas, so that no message has only one copy.',
    flushDiskType: '`ASYNC_FLUSH` is faster, and sound only if the replicas cannot lose power together.',
  },
  'Run a controller': {
    enableControllerInNamesrv: 'Runs a controller inside the name server.',
    controllerDLegerPeers: 'All controllers, as `id-host:port`, separated by semicolons.',
    controllerDLegerSelfId: 'Which of them this one is.',
    controllerStorePath: 'The directory of its state.',
  },
  'Store messages': {
    storePathRootDir: "The directory of a broker's data.",
    fileReservedTime: 'The retention: for how many hours messages are kept, consumed or not.',
    maxMessageSize: 'The largest message body, in bytes.',
  },
  'Serve applications': {
    autoCreateTopicEnable: 'Whether the first send creates a topic.',
    autoCreateSubscriptionGroup: 'Whether the first consumer creates its consumer group.',
    enablePropertyFilter: 'Allows SQL filters.',
  },
  'Secure and monitor': {
    authenticationEnabled: 'Requires a user for every request.',
    authorizationEnabled: "Checks that user's policies.",
    innerClientAuthenticationCredentials: 'The credentials that the servers use with each other.',
    'tls.server.mode': '`enforcing` rejects connections without TLS.',
    operatorPort: 'The HTTP port for health checks and metrics.',
  },
};
