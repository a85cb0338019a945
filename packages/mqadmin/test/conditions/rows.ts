/** One use of a subcommand. `{a}` and `{b}` are the two masters; see `Scene` for the other names. */
export interface Row {
  readonly line: string;
  /** Whether it concerns both replica groups. Otherwise it does not need `broker-b`. */
  readonly spans: boolean;
  /** What a complete result has. */
  readonly shows: readonly string[];
  /** The cause, if this cluster cannot do it at all. */
  readonly refusal?: RegExp;
  /** It succeeds with a result that marks what is missing. */
  readonly marksGaps?: boolean;
  /** It ends without a request, so that no failover can meet it. */
  readonly isOffline?: boolean;
}

const all = (line: string, ...shows: string[]): Row => ({ line, spans: true, shows });
const one = (line: string, ...shows: string[]): Row => ({ line, spans: false, shows });
const marking = (line: string, ...shows: string[]): Row => ({ ...all(line, ...shows), marksGaps: true });
const refused = (line: string, refusal: RegExp): Row => ({ ...one(line), refusal });

const C = '-c DefaultCluster';
const NAMES = ['broker-a', 'broker-b'];
const MASTERS = ['{a}', '{b}'];
const ORDERS = ['first of broker-a', 'last of broker-a', 'first of broker-b', 'last of broker-b'];
const LETTERS = ['bad of broker-a', 'bad of broker-b'];

/** In an order in which each finds what it needs. */
export const ROWS: readonly Row[] = [
  all('doctor --grace-period 0'),
  one('isSafeToStop {slave}'),
  refused('isDrained -b {a}', /not drained/),
  marking('topicList', 'orders', 'only-b'),
  one('topicRoute -t orders', 'broker-a'),
  marking('topicStatus -t orders', ...NAMES),
  one('topicClusterList -t orders', 'DefaultCluster'),
  marking('retention -t orders', ...NAMES),
  one('allocateMQ -t orders -i 10.0.0.1', 'broker-a'),
  marking(`getBrokerLiteInfo ${C}`, ...NAMES),
  marking('getParentTopicInfo -p chats', ...NAMES),
  marking('getLiteTopicInfo -p chats -l {lite}', 'broker-b'),
  marking('getLiteClientInfo -p chats -g lite -c {liteClient}', 'broker-b'),
  marking('getLiteGroupInfo -p chats -g lite'),
  all('triggerLiteDispatch -p chats -g lite'),
  marking('consumerProgress -g {group}', ...NAMES),
  one('consumerConnection -g {group}', '{client}'),
  one('consumerStatus -g {group}', '{client}'),
  one('consumer -g {group}', '{client}'),
  marking('getConsumerStatus -g {group} -t {topic}', ...NAMES),
  one('brokerConsumeStats -b {a}', 'pull'),
  one('producerConnection -g shop -t orders'),
  one('producer -b {a}'),
  marking('getConsumerConfig -g {group}', ...NAMES),
  all('listDeadLetters -g pull', ...LETTERS),
  all('exportDeadLetters -g pull', ...LETTERS),
  all('queryMsgById -t orders -i {id}', 'last of broker-b'),
  all('queryMsgByUniqueKey -t orders -i {id}', 'last of broker-b'),
  all('queryMsgByKey -t orders -k last', ...NAMES),
  all('queryMsgByOffset -t orders -b broker-b -i 0 -o 0', 'first of broker-b'),
  refused('queryMsgTraceById -i {id}', /RMQ_SYS_TRACE_TOPIC|no trace/),
  all('printMsg -t orders', ...ORDERS),
  all('printMsgByQueue -t orders -a broker-b -i 0', 'first of broker-b', 'last of broker-b'),
  all('consumeMessage -t orders', ...ORDERS),
  one('queryCq -t orders -q 0 -i 0 -b broker-a', 'min: 0'),
  all('exportMessages -t orders', ...ORDERS),
  { ...refused('exportTruncatedMessages {directory}', /no store/), isOffline: true },
  marking('clusterList', ...NAMES),
  marking('statsAll', 'orders', 'only-b'),
  marking(`brokerStatus ${C}`, ...MASTERS),
  marking(`getBrokerConfig ${C}`, ...MASTERS),
  one('listDamage -b {a}'),
  marking(`getColdDataFlowCtrInfo ${C}`, ...MASTERS),
  marking(`haStatus ${C}`, ...MASTERS),
  marking(`getBrokerEpoch ${C}`, ...NAMES),
  marking(`getSyncStateSet ${C}`, ...NAMES),
  one('electionHistory', 'broker-b'),
  one('previewElection -b broker-a'),
  one('getControllerMetaData'),
  one('getControllerConfig'),
  one('getNamesrvConfig'),
  all(`exportMetadata ${C}`, 'orders', 'only-b'),
  all(`exportConfigs ${C}`, ...NAMES),
  all(`exportMetrics ${C}`, ...NAMES),

  one('sendMessage -t spare -p hello', 'SEND_OK'),
  one('sendMsgStatus -b broker-a -c 1'),
  one('checkMsgSendRT -t spare -a 2'),
  marking('clusterRT -a 2', ...NAMES),
  one('importMessages -t spare -f -', '1 message imported'),
  all(`updateTopic ${C} -t made -r 1 -w 1`, ...MASTERS),
  all(`updateTopicList ${C} -f {directory}/topics.json`, ...MASTERS),
  all(`updateTopicPerm ${C} -t made -p 4`, ...MASTERS),
  one('updateOrderConf -t made -m put -v broker-a:1'),
  all(`deleteTopic ${C} -t made`),
  all(`updateStaticTopic ${C} -t fixed -qn 2`, ...NAMES),
  all(`remappingStaticTopic ${C} -t fixed`),
  all(`updateSubGroup ${C} -g made`, ...MASTERS),
  all(`updateSubGroupList ${C} -f {directory}/groups.json`, ...MASTERS),
  all(`setConsumeMode ${C} -t orders -g made -m POP`, ...MASTERS),
  all('cloneGroupOffset -s {group} -d made -t {topic}'),
  all('resetOffsetByTimeOld -g made -t orders -s 0', ...NAMES),
  all('resetOffsetByTime -g {group} -t {topic} -s now', ...NAMES),
  all('skipAccumulatedMessage -g {group} -t {topic}', ...NAMES),
  all(`deleteSubGroup ${C} -g made`, ...MASTERS),
  all('redriveDeadLetters -g pull -t spare -m 1', 'redrove 1'),
  all('discardDeadLetters -g pull --all', '0 remain'),
  all(`updateBrokerConfig ${C} -k fileReservedTime -v 71`, ...MASTERS),
  refused('addBroker -c {a} -b broker.conf', /not supported|container/),
  refused('removeBroker -c {a} -b DefaultCluster:broker-a:1', /not supported|container/),
  all(`keepFiles ${C}`, ...NAMES),
  all(`cleanExpiredCQ ${C}`, ...MASTERS),
  all(`cleanUnusedTopic ${C}`, ...MASTERS),
  all(`deleteExpiredCommitLog ${C}`, ...MASTERS),
  refused('resetMasterFlushOffset -b {slave} -o 0', /epoch|not supported/),
  all(`setCommitLogReadAheadMode ${C} -m 0`, ...MASTERS),
  refused('giveUpDamage -b {a} -o 0', /damage|corrupt/),
  one('giveUpMessages -b broker-a -t orders -g pull', 'gave up'),
  all(`updateColdDataFlowCtrGroupConfig ${C} -g pull -v 1000000`, ...MASTERS),
  all(`removeColdDataFlowCtrGroupConfig ${C} -g pull`, ...MASTERS),
  all(`createUser ${C} -u ann -p password`, ...MASTERS),
  all(`updateUser ${C} -u ann -s disable`, ...MASTERS),
  all(`createAcl ${C} -s User:ann -r Topic:orders -a Pub -d Allow`, ...MASTERS),
  all(`updateAcl ${C} -s User:ann -r Topic:orders -a Sub -d Allow`, ...MASTERS),
  all(`updateQuota ${C} -u ann --changes 5`, ...MASTERS),
  marking(`getUser ${C} -u ann`, 'ann'),
  marking(`listUser ${C}`, 'ann'),
  marking(`getAcl ${C} -s User:ann`, 'Topic:orders'),
  marking(`listAcl ${C}`, 'Topic:orders'),
  marking(`listQuota ${C}`, 'ann'),
  all('copyUser -f {a} -t {b} -u ann', 'ann'),
  all('copyAcl -f {a} -t {b} -s User:ann', 'ann'),
  one('exportUsers -b {a} -f {directory}/users.json --overwrite', 'saved'),
  one('importUsers -b {a} -f {directory}/users.json'),
  all(`deleteQuota ${C} -u ann`, ...MASTERS),
  all(`deleteAcl ${C} -s User:ann`, ...MASTERS),
  all(`deleteUser ${C} -u ann`, ...MASTERS),
  one('updateNamesrvConfig -k orderMessageEnable -v false'),
  one('updateKvConfig -s space -k colour -v blue'),
  one('deleteKvConfig -s space -k colour'),
  one('wipeWritePerm -b broker-a'),
  one('addWritePerm -b broker-a'),
  one('updateControllerConfig -k scanNotActiveBrokerInterval -v 500'),
  one('saveControllerState -f {directory}/state.json --overwrite', 'saved'),
  { ...one('restoreControllerState -f {directory}/state.json --dry-run'), isOffline: true },
  refused('addControllerPeer -i n0 -p 10.9.9.9:9878', /n0/),
  refused('removeControllerPeer -i n0', /n0|last|only/),
  refused(`cleanBrokerMetadata ${C} -bn broker-a`, /alive/),
  one('switchMasters --spread --dry-run'),
  one(`electMaster ${C} -bn broker-a -b {masterId}`, 'already master'),
  all('resumeLiteTopic -g lite -t chats -l {lite}', 'broker-b'),
];

/** Further uses, for the wildcard group `tenants`. It has a dead letter, and a suspended lite topic in each group. */
export const LITE_ROWS: readonly Row[] = [
  marking('consumerProgress -g tenants', ...NAMES, 'Diff Total: 2'),
  marking('consumerProgress', 'tenants', 'LITE'),
  all('skipAccumulatedMessage -g tenants -t chats -l {suspended}', 'broker-b'),
  all('resetOffsetByTime -g tenants -t chats -l {suspended} -s 0', 'broker-b'),
  all('redriveDeadLetters -g tenants', '0 remain'),
];
