import { choice, flag, int, long, optionalText, text } from '../key-spec';
import { consensusKeys } from './etcd-keys';
import { metricsKeys } from './metrics-keys';
import { noRequestQueues, noThreads, notConfigurable, notNeeded } from './no-effect';
import { placementKeys } from './placement-keys';

/** @source JraftConfig; the Helm chart of RocketMQ configures controllers with these */
export const jRaftKeys = {
  jRaftGroupId: text('jRaft-Controller', { fileOnly: true, doc: 'name of the Raft group' }),
  jRaftServerId: text('localhost:9880', { fileOnly: true, doc: 'entry of this node in jRaftInitConf' }),
  jRaftInitConf: text('localhost:9880,localhost:9881,localhost:9882', {
    fileOnly: true,
    doc: 'Raft addresses of all controllers; BatonMQ uses them only as ids',
  }),
  jRaftControllerRPCAddr: text('localhost:9770,localhost:9771,localhost:9772', {
    fileOnly: true,
    doc: 'RPC addresses of all controllers, in jRaftInitConf order; BatonMQ also uses them for Raft',
  }),
  jRaftElectionTimeoutMs: int(1000, { min: 1, unit: 'ms', doc: 'Raft election timeout' }),
  jRaftSnapshotIntervalSecs: int(3600, { ...notNeeded, min: 1, unit: 's', doc: 'interval for snapshots' }),
  jRaftScanWaitTimeoutMs: int(1000, {
    ...notNeeded,
    min: 1,
    unit: 'ms',
    doc: 'timeout of a scan for inactive brokers',
  }),
};

/** @source ControllerConfig */
export const controllerKeys = {
  rocketmqHome: optionalText(
    { defaultText: '`ROCKETMQ_HOME`', doc: 'home directory of the installation; optional' },
    (machine) => machine.rocketmqHome,
  ),
  ...placementKeys,
  controllerType: choice(['DLedger', 'jRaft'], 'DLedger', {
    otherwise: 'DLedger',
    doc: 'selects the keys that list the peers; both types use @batonmq/raft',
  }),
  controllerDLegerGroup: optionalText({ fileOnly: true, doc: 'name of the Raft group' }),
  controllerDLegerPeers: optionalText({ fileOnly: true, doc: 'all controllers, as id-host:port;id-host:port' }),
  controllerDLegerSelfId: optionalText({ fileOnly: true, doc: 'id of this node in controllerDLegerPeers' }),
  controllerStorePath: optionalText({
    fileOnly: true,
    defaultText: '`<home>/<controllerType>Controller`',
    doc: 'directory of the Raft log',
  }),
  mappedFileSize: int(1024 ** 3, {
    accepted: 'no effect',
    reason: 'the Raft log is in a LevelDB, not in files of one size',
    min: 1,
    unit: 'B',
    doc: 'size of a DLedger log file',
  }),
  electMasterMaxRetryCount: int(3, { min: 1, live: true, doc: 'maximum attempts of a controller-initiated election' }),
  enableElectUncleanMaster: flag(false, {
    live: true,
    doc: 'lets replicas outside the SyncStateSet become master; may lose messages',
  }),
  enableElectPreferredMaster: flag(true, {
    live: true,
    doc: 'transfers leadership to a caught-up replica with a lower brokerElectionPriority, if the master supports leadership transfer',
  }),
  hungMasterTimeoutMills: long(1100, {
    min: 0,
    unit: 'ms',
    live: true,
    doc: 'timeout for replacing a master that is paused, partitioned or blocked on disk while its connections stay open; 0: wait for the heartbeat timeout. Applies if all SyncStateSet members run BatonMQ with the default controllerHeartBeatTimeoutMills',
  }),
  enableAdoptBrokers: flag(false, {
    live: true,
    doc: 'adopts brokers whose ids were assigned by other controllers; always on while the controllers have no replica groups of their own',
  }),
  notifyBrokerRoleChanged: flag(true, { live: true, doc: 'notifies brokers immediately of a new master' }),
  processReadEvent: flag(false, {
    ...notConfigurable,
    doc: 'reads go through consensus; RocketMQ prints this key as isProcessReadEvent',
  }),
  scanNotActiveBrokerInterval: long(5000, { min: 1, unit: 'ms', doc: 'interval between scans for inactive brokers' }),
  scanInactiveMasterInterval: long(5000, {
    min: 1,
    unit: 'ms',
    doc: 'interval between scans for groups without a live master',
  }),
  controllerThreadPoolNums: int(16, { ...noThreads, min: 1, doc: 'threads for requests' }),
  controllerRequestThreadPoolQueueCapacity: int(50000, {
    ...noRequestQueues,
    min: 1,
    unit: 'requests',
    doc: 'queue capacity for requests',
  }),
  configStorePath: text((machine) => `${machine.homeDir}/controller/controller.properties`, {
    defaultText: '`<home>/controller/controller.properties`',
    doc: 'file that stores runtime updates and is read at startup; with -c, that file is used instead',
  }),
  configBlackList: text('configBlackList;configStorePath', { doc: 'keys that may not change at run time' }),
  ...metricsKeys,
  ...jRaftKeys,
  ...consensusKeys,
};
