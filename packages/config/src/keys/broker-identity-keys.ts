import { asAdvertisedHost } from '../address-keys';
import { clamped, flag, int, long, optionalText, text } from '../key-spec';
import { noRequestQueues, noThreads, notConfigurable, notNeeded, unsupported } from './no-effect';
import { placementKeys } from './placement-keys';

/** Broker identity and addresses. @source BrokerConfig, BrokerIdentity; listenPort from BrokerStartup */
export const brokerIdentityKeys = {
  brokerClusterName: text('DefaultCluster', { fileOnly: true, doc: 'cluster of the broker' }),
  brokerName: text((machine) => machine.hostName, {
    fileOnly: true,
    defaultText: 'host name',
    doc: 'replica group; the same for all its members',
  }),
  brokerId: long(0, { doc: '0 master, else slave; in controller mode the controller decides' }),
  inBrokerContainer: flag(false, {
    accepted: 'no effect',
    reason: 'a broker has its own process, also in a broker container',
    doc: 'runs beside other brokers in one process',
  }),
  namesrvAddr: optionalText(
    { defaultText: '`NAMESRV_ADDR`', live: true, doc: 'name servers, as host:port;host:port' },
    (machine) => machine.namesrvAddr,
  ),
  listenPort: int(10911, {
    min: 0,
    max: 65535,
    unit: 'port',
    doc: 'client port; the fast port is two below, the HA port one above',
  }),
  brokerIP1: asAdvertisedHost(
    text((machine) => machine.address, { defaultText: 'first address', doc: 'address advertised to clients' }),
  ),
  brokerIP2: asAdvertisedHost(
    text((machine) => machine.address, { defaultText: 'first address', doc: 'address advertised to slaves' }),
  ),
  ...placementKeys,
  brokerPermission: int(6, { min: 0, max: 7, live: true, doc: 'read 4, write 2; both 6' }),
  rocketmqHome: optionalText(
    { defaultText: '`ROCKETMQ_HOME`', doc: 'home directory of the installation; optional' },
    (machine) => machine.rocketmqHome,
  ),
  brokerConfigPath: optionalText({ doc: 'file that updates at run time are written to; set by -c' }),
  configBlackList: text('configBlackList;brokerConfigPath', {
    doc: 'keys that may not change at run time; rocketmqHome never may',
  }),
};

export const registrationKeys = {
  fetchNameSrvAddrByDnsLookup: flag(false, { doc: 'registers with every address of the names in namesrvAddr' }),
  fetchNamesrvAddrByAddressServer: flag(false, {
    ...unsupported,
    doc: 'fetches name server addresses from an address server',
  }),
  rmqAddressServerDomain: text('jmenv.tbsite.net', { ...unsupported, doc: 'domain of the address server' }),
  rmqAddressServerSubGroup: text('nsaddr', { ...unsupported, doc: 'URL path on the address server' }),
  fetchNamesrvAddrInterval: long(10000, {
    ...unsupported,
    min: 1,
    unit: 'ms',
    doc: 'polling interval of the address server',
  }),
  updateNameServerAddrPeriod: int(120000, { min: 1, unit: 'ms', doc: 'longest DNS refresh interval for namesrvAddr' }),
  registerNameServerPeriod: clamped(int(30000, { unit: 'ms', doc: 'name server registration interval' }), 10000, 60000),
  registerBrokerTimeoutMills: int(24000, {
    ...notConfigurable,
    min: 1,
    unit: 'ms',
    doc: 'timeout for registering with a name server',
  }),
  forceRegister: flag(true, { ...notNeeded, doc: 'registers even when nothing changed' }),
  compressedRegister: flag(false, { ...notConfigurable, doc: 'compresses registrations' }),
  enableSplitRegistration: flag(false, { ...unsupported, doc: 'registers topics in batches' }),
  splitRegistrationSize: int(800, { ...unsupported, min: 1, unit: 'topics', doc: 'registration batch size' }),
  enableSingleTopicRegister: flag(false, { ...unsupported, doc: 'registers a changed topic alone' }),
  compatibleWithOldNameSrv: flag(true, { ...unsupported, doc: 'uses requests that 4.x name servers support' }),
  enableSplitMetadata: flag(true, { ...notNeeded, doc: 'sends metadata to slaves in pages' }),
  splitMetadataSize: int(2000, { ...notNeeded, min: 1, unit: 'entries', doc: 'metadata page size' }),
  regionId: text('DefaultRegion', { live: true, doc: 'region reported in message traces' }),
  clusterTopicEnable: flag(true, { doc: 'creates a topic named after the cluster' }),
  brokerTopicEnable: flag(true, { doc: 'creates a topic named after the broker' }),
  traceTopicEnable: flag(false, { doc: 'creates the trace topic' }),
  msgTraceTopicName: text('RMQ_SYS_TRACE_TOPIC', { doc: 'name of the trace topic' }),
  traceOn: flag(true, { live: true, doc: 'allows clients to send message traces' }),
  autoCreateTopicEnable: flag(true, { live: true, doc: 'creates an unknown topic on the first send' }),
  autoCreateSubscriptionGroup: flag(true, { live: true, doc: 'creates an unknown consumer group on first use' }),
  defaultTopicQueueNums: int(8, { min: 1, unit: 'queues', doc: 'queue count of auto-created topics' }),
  validateSystemTopicWhenUpdateTopic: flag(true, { ...notConfigurable, doc: 'rejects changes of system topics' }),
  clearRetryTopicWhenDeleteTopic: flag(true, { live: true, doc: 'deletes pop retry topics together with a topic' }),
  enableMixedMessageType: flag(false, { ...unsupported, doc: 'topics may hold messages of every type' }),
  enableCreateSysGroup: flag(true, { ...notConfigurable, doc: 'creates the system consumer groups' }),
  enableRegisterProducer: flag(true, { ...notConfigurable, doc: 'tracks connected producers' }),
  recoverConcurrently: flag(false, { ...noThreads, doc: 'recovers queues with several threads' }),
};

/** Controller mode. @source BrokerConfig */
export const brokerModeKeys = {
  enableControllerMode: flag(false, { doc: 'the controller elects the master' }),
  controllerAddr: text('', {
    doc: 'controllers, as host:port;host:port; with fetchControllerAddrByDnsLookup one domain:port',
  }),
  fetchControllerAddrByDnsLookup: flag(false, { doc: 'queries every address of the name in controllerAddr' }),
  brokerHeartbeatInterval: int(1000, {
    min: 1,
    unit: 'ms',
    doc: 'interval for heartbeats to controllers and name servers',
  }),
  sendHeartbeatTimeoutMillis: int(1000, {
    ...notConfigurable,
    min: 1,
    unit: 'ms',
    doc: 'timeout for sending a heartbeat',
  }),
  brokerNotActiveTimeoutMillis: long(10000, {
    ...notConfigurable,
    min: 1,
    unit: 'ms',
    doc: 'heartbeat timeout after which a name server unregisters the broker',
  }),
  controllerHeartBeatTimeoutMills: long(10000, {
    min: 1,
    unit: 'ms',
    doc: 'heartbeat timeout after which the controller considers the broker dead',
  }),
  syncBrokerMetadataPeriod: long(5000, {
    min: 1,
    unit: 'ms',
    doc: 'longest interval for fetching the role assignment from the controller; renewing a lease shortens it',
  }),
  checkSyncStateSetPeriod: long(5000, {
    min: 1,
    unit: 'ms',
    doc: 'longest interval between checks of the SyncStateSet, which are also made every 200 ms',
  }),
  syncControllerMetadataPeriod: long(10000, {
    min: 1,
    unit: 'ms',
    doc: 'interval for discovering the active controller',
  }),
  brokerElectionPriority: int(2147483647, { live: true, doc: 'election tie-breaker; the lower value wins' }),
  syncBrokerMemberGroupPeriod: int(1000, {
    ...notNeeded,
    min: 1,
    unit: 'ms',
    doc: 'interval for fetching the group members from the name servers',
  }),
  enableSlaveActingMaster: flag(false, {
    ...unsupported,
    doc: 'the slave with the lowest id acts as read-only master while the group has no master',
  }),
  enableRemoteEscape: flag(false, {
    ...unsupported,
    doc: 'an acting master forwards the messages it generates to another broker',
  }),
  skipPreOnline: flag(false, { ...unsupported, doc: 'skips the pre-online synchronization' }),
  lockInStrictMode: flag(false, { ...unsupported, doc: 'queue locks need every member of the group' }),
  cleanOfflineBrokerInterval: int(30000, {
    ...unsupported,
    min: 1,
    unit: 'ms',
    doc: 'interval for removing offline brokers',
  }),
  asyncSendEnable: flag(true, { ...noRequestQueues, doc: 'handles sends asynchronously' }),
  forwardTimeout: long(3000, {
    min: 0,
    unit: 'ms',
    live: true,
    doc: 'timeout for a request forwarded to another broker; 0 disables forwarding, except for administrative changes, which get at least 4500',
  }),
};
