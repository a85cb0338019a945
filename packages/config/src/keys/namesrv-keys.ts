import { flag, int, long, optionalText, text } from '../key-spec';
import { noRequestQueues, noThreads, unsupported } from './no-effect';

/** @source NamesrvConfig; listenPort from NamesrvStartup */
export const namesrvKeys = {
  rocketmqHome: optionalText(
    { defaultText: '`ROCKETMQ_HOME`', doc: 'home directory of the installation; optional' },
    (machine) => machine.rocketmqHome,
  ),
  listenPort: int(9876, {
    min: 0,
    max: 65535,
    unit: 'port',
    doc: 'where clients and brokers connect; 0: ephemeral port',
  }),
  kvConfigPath: text((machine) => `${machine.homeDir}/namesrv/kvConfig.json`, {
    defaultText: '`<home>/namesrv/kvConfig.json`',
    doc: 'file of the KV configuration',
  }),
  configStorePath: text((machine) => `${machine.homeDir}/namesrv/namesrv.properties`, {
    defaultText: '`<home>/namesrv/namesrv.properties`',
    doc: 'file that stores runtime updates and is read at startup; with -c, that file is used instead',
  }),
  productEnvName: text('center', { ...unsupported, doc: 'environment name for clusterTest lookups' }),
  clusterTest: flag(false, { ...unsupported, doc: 'looks up unknown topics in another environment' }),
  orderMessageEnable: flag(false, { live: true, doc: 'puts the order configuration of a topic into its route' }),
  returnOrderTopicConfigToBroker: flag(true, {
    live: true,
    doc: 'includes the order KV table in registration responses',
  }),
  clientRequestThreadPoolNums: int(8, { ...noThreads, min: 1, doc: 'threads for route requests' }),
  clientRequestThreadPoolQueueCapacity: int(50000, {
    ...noRequestQueues,
    min: 1,
    unit: 'requests',
    doc: 'queue capacity for route requests',
  }),
  defaultThreadPoolNums: int(16, { ...noThreads, min: 1, doc: 'threads for all other requests' }),
  defaultThreadPoolQueueCapacity: int(10000, {
    ...noRequestQueues,
    min: 1,
    unit: 'requests',
    doc: 'queue capacity for other requests',
  }),
  scanNotActiveBrokerInterval: long(5000, { min: 1, unit: 'ms', doc: 'interval between scans for inactive brokers' }),
  unRegisterBrokerQueueCapacity: int(3000, {
    ...noRequestQueues,
    min: 1,
    unit: 'brokers',
    doc: 'queue capacity for broker unregistrations',
  }),
  supportActingMaster: flag(false, {
    live: true,
    doc: 'lists the slave with the lowest id as read-only master while a group has no master',
  }),
  enableAllTopicList: flag(true, { live: true, doc: 'allows the list of all topics' }),
  enableTopicList: flag(true, { live: true, doc: 'allows the lists of topics by kind' }),
  notifyMinBrokerIdChanged: flag(false, {
    live: true,
    doc: 'notifies brokers when the lowest id in their group changes',
  }),
  enableControllerInNamesrv: flag(false, { doc: 'runs a controller in this process, from the same file' }),
  needWaitForService: flag(false, {
    live: true,
    doc: 'rejects route requests for waitSecondsForService after startup',
  }),
  waitSecondsForService: int(45, { min: 0, unit: 's', live: true, doc: 'how long needWaitForService waits' }),
  deleteTopicWithBrokerRegistration: flag(false, {
    live: true,
    doc: 'drops topics that a full registration no longer has',
  }),
  configBlackList: text('configBlackList;configStorePath;kvConfigPath', {
    doc: 'keys that may not change at run time',
  }),
};
