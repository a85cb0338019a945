/**
 * An mqadmin command line and how strictly its output is compared. `{…}` is a placeholder for a cluster-specific value
 * (see state.ts); `-n` is added.
 */
export interface AdminCommand {
  readonly line: string;
  /** `facts` ignores times, ids and addresses; `shape` also ignores numbers; `names` compares only the keys. */
  readonly compare: 'facts' | 'shape' | 'names';
  /** Stores the first id in the output under this placeholder name. */
  readonly remember?: string;
  /** RocketMQ rejects it as well. */
  readonly rejected?: boolean;
  /**
   * Commands that cause the traffic that it counts. Brokers sample traffic every 10 s, and RocketMQ can forget it after
   * a minute.
   */
  readonly traffic?: readonly string[];
  /** The reason for an intended difference in BatonMQ's output. */
  readonly otherwise?: string;
}

const LATER = 'transaction system topics are created on first use; RocksDB topics do not exist';
const OTHER_KEYS = 'no keys for RocksDB, JRaft or thread pools; some additional keys';
const PASSWORDS = 'passwords are shown only to an authenticated super user';

const facts = (line: string, more: Partial<AdminCommand> = {}): AdminCommand => ({ line, compare: 'facts', ...more });
const shape = (line: string, more: Partial<AdminCommand> = {}): AdminCommand => ({ line, compare: 'shape', ...more });
const names = (line: string, more: Partial<AdminCommand> = {}): AdminCommand => ({ line, compare: 'names', ...more });

/** The commands clean up after themselves, so the list can be run again. */
export const COMMANDS: readonly AdminCommand[] = [
  // Topics
  facts('updateTopic -c DefaultCluster -t made -r 4 -w 4'),
  facts('updateTopicPerm -c DefaultCluster -t made -p 4'),
  facts('updateTopicList -c DefaultCluster -f {directory}/topics.json'),
  facts('topicList', { otherwise: LATER }),
  facts('topicList -c', { otherwise: LATER }),
  facts('topicRoute -t orders'),
  facts('topicRoute -t made -l'),
  facts('topicStatus -t orders'),
  facts('topicClusterList -t orders'),
  facts('allocateMQ -t orders -i 10.0.0.1,10.0.0.2'),
  facts('updateOrderConf -t orders -m put -v broker-a:2'),
  facts('updateOrderConf -t orders -m get'),
  facts('updateOrderConf -t orders -m delete'),
  facts('updateStaticTopic -t fixed -qn 2 -c DefaultCluster'),
  facts('topicRoute -t fixed'),
  facts('remappingStaticTopic -t fixed -c DefaultCluster'),
  facts('deleteTopic -c DefaultCluster -t fixed'),
  facts('deleteTopic -c DefaultCluster -t made'),
  facts('deleteTopic -c DefaultCluster -t listed'),
  facts('topicList', { otherwise: LATER }),

  // Groups and offsets
  facts('updateSubGroup -c DefaultCluster -g made-group -r 3 -d false'),
  facts('updateSubGroupList -c DefaultCluster -f {directory}/groups.json'),
  facts('getConsumerConfig -g made-group'),
  facts('getConsumerConfig -g listed-group'),
  facts('setConsumeMode -c DefaultCluster -t orders -g made-group -m POP -q 2'),
  facts('setConsumeMode -c DefaultCluster -t orders -g made-group -m PULL'),
  shape('consumerProgress', { otherwise: 'offsets of a deleted group do not come back with the next master' }),
  facts('consumerProgress -g halfway'),
  facts('consumerProgress -g readers'),
  facts('consumerProgress -g readers -s true'),
  facts('consumerConnection -g readers'),
  shape('consumerStatus -g readers'),
  shape('consumerStatus -g readers -i {client}'),
  facts('cloneGroupOffset -s halfway -d made-group -t orders'),
  facts('resetOffsetByTime -g halfway -t orders -s {started}'),
  facts('consumerProgress -g halfway'),
  facts('skipAccumulatedMessage -g halfway -t orders'),
  facts('consumerProgress -g halfway'),
  facts('brokerConsumeStats -b {master}'),
  facts('deleteSubGroup -c DefaultCluster -g made-group -r true'),
  facts('deleteSubGroup -c DefaultCluster -g listed-group -r true'),

  // Messages
  facts('queryMsgById -t orders -i {message}'),
  shape('queryMsgById -t orders -i {message} -g readers -d {client}'),
  facts('queryMsgByKey -t orders -k order-7'),
  facts('queryMsgByKey -t orders -k paid -p T -m 5'),
  facts('queryMsgByUniqueKey -t orders -i {message}'),
  facts('queryMsgByOffset -b broker-a -t orders -i 0 -o 3'),
  facts('printMsg -t orders -d true -s paid'),
  facts('printMsgByQueue -t orders -a broker-a -i 0 -p true -d true -f true'),
  facts('consumeMessage -t orders -b broker-a -i 0 -o 2 -c 2'),
  facts('queryCq -t orders -q 0 -i 0 -c 3 -b {master}'),
  facts('sendMessage -t orders -p hello -k sent-by-hand -c by-hand -b broker-a -i 0'),
  facts('sendMessage -t orders -p hello -k traced -c by-hand -b broker-a -i 0 -m true', { remember: 'traced' }),
  facts('queryMsgTraceById -i {traced}'),
  shape('sendMsgStatus -b broker-a -c 3'),
  shape('checkMsgSendRT -t broker-a -a 3'),

  // Cluster and brokers
  shape('clusterList'),
  shape('clusterList -m'),
  names('brokerStatus -b {master}', { otherwise: OTHER_KEYS }),
  names('getBrokerConfig -b {master}', { otherwise: OTHER_KEYS }),
  facts('updateBrokerConfig -b {master} -k fileReservedTime -v 71'),
  facts('producerConnection -g writers -t orders'),
  facts('producer -b {master}'),
  shape('statsAll -t orders'),
  shape('statsAll -a', {
    traffic: ['sendMessage -t orders -p counted -b broker-a -i 0 -m true', 'sendMsgStatus -b broker-a -c 1'],
  }),
  facts('cleanExpiredCQ -b {master}'),
  facts('cleanUnusedTopic -b {master}'),
  facts('deleteExpiredCommitLog -b {master}'),
  facts('resetMasterFlushOffset -b {slave} -o 0', {
    otherwise: 'rejected: slaves compare their logs with the master’s by epochs, and keep no such offset',
  }),
  facts('updateColdDataFlowCtrGroupConfig -b {master} -g readers -v 1000000'),
  shape('getColdDataFlowCtrInfo -b {master}'),
  facts('removeColdDataFlowCtrGroupConfig -b {master} -g readers'),
  facts('setCommitLogReadAheadMode -b {master} -m 0'),

  // Name servers
  names('getNamesrvConfig', { otherwise: OTHER_KEYS }),
  facts('updateNamesrvConfig -k needWaitForService -v false'),
  facts('updateKvConfig -s space -k colour -v blue'),
  facts('deleteKvConfig -s space -k colour'),
  shape('wipeWritePerm -b broker-a'),
  facts('topicRoute -t orders'),
  shape('addWritePerm -b broker-a'),

  // Controllers and replicas
  shape('haStatus -b {master}'),
  shape('haStatus -b {slave}'),
  facts('getSyncStateSet -a {controllers} -b broker-a'),
  shape('getBrokerEpoch -b broker-a'),
  facts('getControllerMetaData -a {controller}'),
  names('getControllerConfig -a {controller}', { otherwise: OTHER_KEYS }),
  facts('updateControllerConfig -a {controllers} -k scanNotActiveBrokerInterval -v 5000'),
  facts('cleanBrokerMetadata -a {controller} -b {slaveId} -bn broker-a -c DefaultCluster', { rejected: true }),

  // Export
  shape('exportMetadata -c DefaultCluster -f {directory}'),
  shape('exportConfigs -c DefaultCluster -f {directory}'),
  shape('exportMetrics -c DefaultCluster -f {directory}'),
  shape('exportPopRecord -b {master} -d false'),

  // Users and policies
  facts('createUser -b {master} -u alice -p of-wonderland'),
  facts('updateUser -b {master} -u alice -t Super'),
  facts('getUser -b {master} -u alice', { otherwise: PASSWORDS }),
  facts('copyUser -f {master} -t {master} -u alice', { otherwise: PASSWORDS }),
  facts('listUser -b {master}', { otherwise: PASSWORDS }),
  facts('createAcl -b {master} -s User:alice -r Topic:orders -a Pub -d Allow'),
  facts('updateAcl -b {master} -s User:alice -r Topic:orders -a Pub,Sub -d Allow'),
  facts('getAcl -b {master} -s User:alice'),
  facts('copyAcl -f {master} -t {master} -s User:alice', { otherwise: PASSWORDS }),
  facts('listAcl -b {master}'),
  facts('deleteAcl -b {master} -s User:alice'),
  facts('deleteUser -b {master} -u alice'),

  // Must be last: it changes the master.
  facts('electMaster -a {controller} -b {slaveId} -bn broker-a -c DefaultCluster', {
    otherwise: 'prints the result, where the tool fails at RocketMQ’s controller although the election is done',
  }),
];

/** Table rows for the documentation: subcommands that differ or are not run, with the reason. */
export function exceptions(): string[][] {
  const byReason = new Map<string, Set<string>>();
  const tell = (name: string, why: string): unknown => byReason.set(why, (byReason.get(why) ?? new Set()).add(name));
  for (const { line, otherwise } of COMMANDS) if (otherwise !== undefined) tell(`\`${line.split(' ')[0]}\``, otherwise);
  for (const [name, why] of Object.entries(NOT_RUN)) tell(`\`${name}\``, `not run: ${why}`);
  return [['subcommands', 'what is different'], ...[...byReason].map(([why, names]) => [[...names].join(', '), why])];
}

/** The tool's other subcommands, and why they are not run. */
export const NOT_RUN: Readonly<Record<string, string>> = {
  startMonitoring: 'runs until it is stopped, and writes to a log file',
  clusterRT: 'runs until it is stopped',
  addBroker: 'needs a broker container; the suite broker-containers runs it',
  removeBroker: 'needs a broker container; the suite broker-containers runs it',
  dumpCompactionLog: 'reads a local file and sends no request',
  exportMetadataInRocksDB: 'reads local RocksDB files and sends no request',
  rocksDBConfigToJson: 'of RocksDB, which BatonMQ does not use',
  checkRocksdbCqWriteProgress: 'of RocksDB, which BatonMQ does not use',
  switchTimerEngine: 'of RocksDB; RocketMQ’s broker rejects it too unless it is configured',
};
