/* oxlint-disable typescript/no-require-imports --
   subcommands are loaded lazily, and import() would add the startup cost of the ESM loader */
import type { Subcommand } from './subcommand';

/** A subcommand's help entry and lazy loader. */
export interface Entry {
  readonly name: string;
  readonly description: string;
  load(): Subcommand;
}

type CommandModule = Readonly<Record<string, unknown>>;

/** @param loadModule loads a module that exports each subcommand under its name */
const from = (loadModule: () => CommandModule, commands: Readonly<Record<string, string>>): Entry[] =>
  Object.entries(commands).map(([name, description]) => ({
    name,
    description,
    load: () => loadModule()[name] as Subcommand,
  }));

/** By subject, as `mqadmin help` shows them. */
export const commandRegistry: Readonly<Record<string, readonly Entry[]>> = {
  'Health checks': [
    ...from(() => require('../doctor/doctor'), {
      doctor: 'check the cluster and report problems with their impact and remedy',
    }),
    ...from(() => require('../doctor/safe-to-stop'), {
      isSafeToStop: 'check whether a broker, controller or name server can be stopped now',
    }),
    ...from(() => require('../doctor/drained'), {
      isDrained: 'check whether a replica group still owes messages to consumers, before it is retired',
    }),
  ],
  Topics: [
    ...from(() => require('../topics/list'), {
      topicList: 'list all topics',
      topicRoute: 'show the route of a topic',
      topicStatus: 'show the offset range of each queue of a topic',
      topicClusterList: 'list the clusters that have a topic',
    }),
    ...from(() => require('../topics/update'), {
      updateTopic: 'create or update a topic',
      updateTopicList: 'create or update topics from a file',
      updateTopicPerm: 'change the read and write permission of a topic',
      deleteTopic: 'delete a topic and its messages',
      updateOrderConf: 'get, set or delete the order configuration of a topic',
      allocateMQ: 'preview the allocation of queues to consumers',
    }),
    ...from(() => require('../retention/retention'), {
      retention: 'show the retention and the oldest message of topics, and what fills the disks',
    }),
    ...from(() => require('../topics/static'), {
      updateStaticTopic: 'create a static topic or add queues to it',
      remappingStaticTopic: 'move the queues of a static topic to other brokers',
    }),
  ],
  'Lite topics': [
    ...from(() => require('../topics/lite'), {
      getBrokerLiteInfo: 'count the lite topics and subscriptions of brokers',
      getParentTopicInfo: 'show the number of lite topics, the expiration and the groups of a parent topic',
      getLiteTopicInfo: 'show the offsets and subscribers of a lite topic',
      getLiteClientInfo: 'show the subscriptions of a lite consumer',
      getLiteGroupInfo: 'show the lag and the consumers of a lite group',
      triggerLiteDispatch: 'look for undelivered messages of a lite group now',
    }),
    ...from(() => require('../topics/resume-lite-topic'), {
      resumeLiteTopic: 'end the suspension of a lite topic for a group',
    }),
  ],
  'Consumers and producers': [
    ...from(() => require('../groups/progress'), {
      consumerProgress: 'show consumer offsets and lag',
    }),
    ...from(() => require('../groups/clients'), {
      consumerConnection: 'list the connections and subscriptions of a consumer group',
      consumerStatus: 'show the runtime state of consumers',
      consumer: 'show the runtime state of all consumers of a group',
      getConsumerStatus: 'show the in-memory offsets of consumers',
      brokerConsumeStats: 'show the lag of all groups on a broker',
      producerConnection: 'list the connections of a producer group',
    }),
    ...from(() => require('../brokers/traffic'), { producer: 'list the producers connected to a broker' }),
    ...from(() => require('../groups/update'), {
      updateSubGroup: 'create or update a consumer group',
      updateSubGroupList: 'create or update consumer groups from a file',
      getConsumerConfig: 'show the settings of a consumer group',
      deleteSubGroup: 'delete a consumer group',
      setConsumeMode: 'set a consumer group to pull or pop mode',
    }),
    ...from(() => require('../groups/reset-offset'), {
      resetOffsetByTime: 'reset consumer offsets to a time or an offset, online or offline',
      resetOffsetByTimeOld: 'reset the offsets of an offline group, for older brokers',
      skipAccumulatedMessage: 'reset consumer offsets to the end of the queues',
      cloneGroupOffset: 'copy offsets from one group to another',
    }),
  ],
  'Dead letters': [
    ...from(() => require('../dead-letters/list'), {
      listDeadLetters: 'list the waiting dead letters of a group, with their reasons',
      exportDeadLetters: 'export the waiting dead letters of a group, for importMessages',
    }),
    ...from(() => require('../dead-letters/handle'), {
      redriveDeadLetters: 'deliver the dead letters of a group again, or a selection of them',
      discardDeadLetters: 'give up a selection of the dead letters of a group',
    }),
  ],
  Messages: [
    ...from(() => require('../messages/query'), {
      queryMsgById: 'find a message by either id, and its state in each group',
      queryMsgByUniqueKey: 'find a message by unique id',
      queryMsgByKey: 'find messages by key',
      queryMsgByOffset: 'find a message by queue offset',
      queryMsgTraceById: 'show the trace of a message',
    }),
    ...from(() => require('../messages/print'), {
      printMsg: 'print the messages of a topic',
      printMsgByQueue: 'print the messages of a queue, or count them by tag',
      consumeMessage: 'print messages from an offset or a time, without committing offsets',
      queryCq: 'print raw consume queue entries',
    }),
    ...from(() => require('../messages/send'), {
      sendMessage: 'send a message',
      sendMsgStatus: 'measure send latency to a broker',
      checkMsgSendRT: 'measure send latency to a topic',
      clusterRT: 'measure send latency to all brokers',
    }),
  ],
  Brokers: [
    ...from(() => require('../brokers/cluster-list'), {
      clusterList: 'list brokers with version, rates and disk usage',
    }),
    ...from(() => require('../brokers/traffic'), { statsAll: 'show rates and lag of all topics and groups' }),
    ...from(() => require('../brokers/configuration'), {
      brokerStatus: 'show broker runtime metrics',
      getBrokerConfig: 'show broker configuration',
      updateBrokerConfig: 'change a broker configuration key',
    }),
    ...from(() => require('../brokers/containers'), {
      addBroker: 'start a broker in a broker container',
      removeBroker: 'stop a broker of a broker container',
    }),
    ...from(() => require('../brokers/give-up'), {
      giveUpMessages: "let a replica group's disk delete messages that it owes to one reader",
    }),
    ...from(() => require('../retention/keep-files'), {
      keepFiles: 'let replica groups save needed messages beside the log, which a retention per topic requires',
    }),
    ...from(() => require('../brokers/cleanup'), {
      cleanExpiredCQ: 'delete consume queues whose messages have expired',
      cleanUnusedTopic: 'delete consume queues of deleted topics',
      deleteExpiredCommitLog: 'delete expired commit log files now',
      resetMasterFlushOffset: 'set the master flush offset on a slave',
      setCommitLogReadAheadMode: 'set the read-ahead mode of the commit log',
    }),
    ...from(() => require('../brokers/damage'), {
      listDamage: "show the corrupt ranges of a broker's commit log and their messages",
      giveUpDamage: 'give up the messages of a corrupt range that no replica can repair',
    }),
    ...from(() => require('../brokers/cold-data'), {
      getColdDataFlowCtrInfo: 'show cold read flow control',
      updateColdDataFlowCtrGroupConfig: 'set the cold read limit of a group',
      removeColdDataFlowCtrGroupConfig: 'remove the cold read limit of a group',
    }),
  ],
  'Replication and controllers': [
    ...from(() => require('../controllers/replication'), {
      haStatus: 'show replication status and lag',
      getBrokerEpoch: 'show the epoch history of brokers',
    }),
    ...from(() => require('../controllers/groups'), {
      getSyncStateSet: 'show master, epoch and in-sync replicas',
      electMaster: 'elect a specific replica as master',
      cleanBrokerMetadata: 'remove decommissioned replicas from the controller',
    }),
    ...from(() => require('../controllers/switch-masters'), {
      switchMasters: 'move the masters off a machine or zone, or spread them evenly',
    }),
    ...from(() => require('../controllers/elections'), {
      electionHistory: 'explain past failovers and outages: cause, duration, loss, SyncStateSet changes',
      previewElection: 'list election candidates and the data each would lose',
    }),
    ...from(() => require('../controllers/membership'), {
      addControllerPeer: 'add a controller to the Raft group',
      removeControllerPeer: 'remove a controller from the Raft group',
      saveControllerState: 'back up the controller state to a file',
      restoreControllerState: 'restore the controller state from a file',
    }),
    ...from(() => require('../controllers/controllers'), {
      getControllerMetaData: 'show the active controller and its peers',
      getControllerConfig: 'show controller configuration',
      updateControllerConfig: 'change a controller configuration key',
    }),
  ],
  'Name servers': from(() => require('../name-servers/settings'), {
    getNamesrvConfig: 'show name server configuration',
    updateNamesrvConfig: 'change a name server configuration key',
    updateKvConfig: 'set a KV configuration entry',
    deleteKvConfig: 'delete a KV configuration entry',
    wipeWritePerm: 'revoke the write permission of a broker in routes',
    addWritePerm: 'restore the write permission of a broker in routes',
  }),
  'Users and ACLs': [
    ...from(() => require('../access/users'), {
      createUser: 'create a user',
      updateUser: 'update a user',
      deleteUser: 'delete a user',
      getUser: 'show a user',
      listUser: 'list users',
      copyUser: 'copy users to another broker',
    }),
    ...from(() => require('../access/acls'), {
      createAcl: 'create an ACL',
      updateAcl: 'update an ACL',
      deleteAcl: 'delete an ACL',
      getAcl: 'show the ACL of a user',
      listAcl: 'list ACLs',
      copyAcl: 'copy ACLs to another broker',
    }),
    ...from(() => require('../access/move-users'), {
      exportUsers: 'save the users and ACLs of a broker to a file',
      importUsers: 'replace the users and ACLs of a broker with those in a file',
    }),
    ...from(() => require('../access/quotas'), {
      updateQuota: 'limit the rates of a user, or of every user',
      deleteQuota: 'remove the quota of a user',
      listQuota: 'list quotas',
    }),
  ],
  Exports: [
    ...from(() => require('../export/exports'), {
      exportMetadata: 'export topics and groups as JSON',
      exportConfigs: 'export configurations as JSON',
      exportMetrics: 'export metrics as JSON',
    }),
    ...from(() => require('../export/export-messages'), {
      exportMessages: 'export the messages of a topic, one JSON object per line',
    }),
    ...from(() => require('../export/import-messages'), { importMessages: 'send exported messages to a topic' }),
    ...from(() => require('../export/truncated-messages'), {
      exportTruncatedMessages: 'export messages truncated after a failover from a local store',
    }),
  ],
};

/** Unsupported RocketMQ subcommands, with the reason or an alternative. */
export const unsupportedCommands: Readonly<Record<string, string>> = {
  dumpCompactionLog: 'reading local compaction logs is not supported: consume the topic instead',
  exportMetadataInRocksDB: 'brokers keep JSON: use exportMetadata',
  rocksDBConfigToJson: 'brokers keep JSON: use exportMetadata',
  checkRocksdbCqWriteProgress: 'brokers have no queues in RocksDB',
  exportPopRecord: 'brokers keep no pop records outside their log',
  switchTimerEngine: 'there is one timer engine',
  startMonitoring: 'use doctor --watch 60, or consumerProgress --watch',
};

/** Suggests the closest subcommand name. The config package is loaded only after a typo. */
export const nearest = (name: string): string | undefined => {
  const { nearestKey } = require('@batonmq/config') as typeof import('@batonmq/config');
  return nearestKey(
    name,
    allEntries().map((entry) => entry.name),
  );
};

export const allEntries = (): readonly Entry[] => Object.values(commandRegistry).flat();
