import { asAddress, asHost } from '../address-keys';
import { ROCKETMQ_NOT_CAUGHT_UP_MS } from '../ack-keys';
import { choice, flag, int, long, optional, optionalFlag, optionalText } from '../key-spec';
import { controllerDecides, noDLedger, unusedInRocketMq } from './no-effect';

/** Replication; part of the store's keys. @source MessageStoreConfig */
export const haKeys = {
  brokerRole: choice(['ASYNC_MASTER', 'SYNC_MASTER', 'SLAVE'], 'ASYNC_MASTER', {
    doc: 'role outside controller mode; in it the controller decides',
  }),
  haListenPort: int(0, {
    max: 65535,
    unit: 'port',
    defaultText: 'listenPort + 1',
    doc: 'replication port; 0 or less: listenPort + 1',
  }),
  haBindAddress: asHost(
    optionalText({
      doc: 'interface of the replication port; default: bindAddress, or brokerIP2 if that is another interface',
    }),
  ),
  haMasterAddress: asAddress(optionalText({ doc: "master's HA address, outside controller mode" })),
  haSendHeartbeatInterval: int(5000, { min: 1, unit: 'ms', doc: 'heartbeat interval on an idle HA connection' }),
  haHousekeepingInterval: int(20000, { min: 1, unit: 'ms', doc: 'idle timeout of an HA connection' }),
  haTransferBatchSize: int(1024 ** 2, { min: 1, unit: 'B', doc: 'most log bytes in one HA frame; RocketMQ has 32768' }),
  haMaxGapNotInSync: int(256 * 1024 ** 2, {
    min: 0,
    unit: 'B',
    doc: 'lag below which a slave counts as in sync, outside controller mode',
  }),
  haMaxTimeSlaveNotCatchup: optional(
    `${ROCKETMQ_NOT_CAUGHT_UP_MS}; with the default acknowledgements, a slave also leaves once a send has waited 2 s for it`,
    long(ROCKETMQ_NOT_CAUGHT_UP_MS, {
      min: 1,
      unit: 'ms',
      live: true,
      doc: 'how long a slave may lag before it leaves the SyncStateSet',
    }),
  ),
  haFlowControlEnable: flag(false, {
    live: true,
    doc: 'limits how fast a slave catches up, unless sends depend on it',
  }),
  maxHaTransferByteInSecond: long(100 * 1024 ** 2, {
    min: 1,
    unit: 'B/s',
    live: true,
    doc: 'with haFlowControlEnable, the rate at which each slave receives its backlog; new writes are not counted',
  }),
  slaveTimeout: int(3000, { min: 0, unit: 'ms', live: true, doc: 'how long a send waits for replicas' }),
  allowWaitFalse: flag(false, {
    live: true,
    doc: 'acknowledges a message with the property WAIT=false before it is replicated, as RocketMQ does',
  }),
  totalReplicas: int(1, { ...controllerDecides, min: 0, unit: 'replicas', doc: 'replicas of a group' }),
  inSyncReplicas: optional(
    '1',
    int(1, {
      min: 0,
      unit: 'replicas',
      doc: 'replicas, master included, that must have a message before it is acknowledged or consumed, without allAckInSyncStateSet',
    }),
  ),
  minInSyncReplicas: int(1, {
    min: 0,
    unit: 'replicas',
    live: true,
    doc: 'minimum SyncStateSet size, or replicas in sync with enableAutoInSyncReplicas; below it, sends are rejected',
  }),
  allAckInSyncStateSet: optionalFlag(
    'true in controller mode, unless inSyncReplicas or haContinueWhenCutOff=true is set',
    {
      doc: 'a send waits for every member of the SyncStateSet',
    },
  ),
  enableAutoInSyncReplicas: flag(false, {
    doc: 'outside controller mode: lowers inSyncReplicas, as far as minInSyncReplicas, while slaves are out of sync',
  }),
  syncMasterFlushOffsetWhenStartup: flag(false, {
    ...controllerDecides,
    doc: 'truncates a slave to the flushed offset of the master at startup',
  }),
  syncFromLastFile: flag(false, { doc: "an empty slave starts at the master's last file instead of its first" }),
  asyncLearner: flag(false, {
    doc: 'this replica never joins the SyncStateSet, and only mqadmin electMaster can make it master',
  }),
  maxChecksumRange: long(1024 ** 3, { ...controllerDecides, unit: 'B', doc: 'log bytes compared when a slave joins' }),
  maxSlaveResendLength: long(256 * 1024 ** 2, { ...unusedInRocketMq, unit: 'B', doc: 'log bytes sent again' }),
  duplicationEnable: flag(false, {
    doc: 'dispatch only up to a confirm offset that slaves set; not with controller mode',
  }),
  storePathEpochFile: optionalText({
    fileOnly: true,
    defaultText: '`<storePathRootDir>/epochFileCheckpoint`',
    doc: 'file of the master epochs',
  }),
  storePathBrokerIdentity: optionalText({
    fileOnly: true,
    defaultText: '`<storePathRootDir>/brokerIdentity`',
    doc: 'file that stores the broker id assigned by the controller',
  }),
  enableDLegerCommitLog: flag(false, { doc: 'DLedger commit log; not supported' }),
  storePathDLedgerCommitLog: optionalText({ ...noDLedger, doc: 'directory of the DLedger commit log' }),
  dLegerGroup: optionalText({ ...noDLedger, doc: 'group of the DLedger commit log' }),
  dLegerPeers: optionalText({ ...noDLedger, doc: 'peers of the DLedger commit log' }),
  dLegerSelfId: optionalText({ ...noDLedger, doc: 'own id in the DLedger commit log' }),
  preferredLeaderId: optionalText({ ...noDLedger, doc: 'preferred leader of the DLedger commit log' }),
  enableBatchPush: flag(false, { ...noDLedger, doc: 'batches in the DLedger commit log' }),
};
