import { decodeMessages, pair } from '@batonmq/message';
import { Requests as R, standardRequests, withHandles, batchAcksOf, type RequestDeclaration } from '@batonmq/protocol';
import {
  decodeReply,
  writeJson,
  type OutgoingRequest,
  type RemotingCommand,
  type RequestBody,
  type RequestHeader,
} from '@batonmq/remoting';

/** The responses so far, by step name. */
export type Responses = ReadonlyMap<string, RemotingCommand>;

/** One request of the differential test. */
export interface Step {
  /** The request's name, then the case if it is sent several times. */
  readonly name: string;
  readonly type: RequestDeclaration;
  readonly to: 'master' | 'slave' | 'namesrv' | 'controller';
  /** Repeated until it succeeds, because it reads what an earlier step writes asynchronously. */
  readonly eventually?: boolean;
  request(earlier: Responses): OutgoingRequest;
}

function step<T extends RequestDeclaration>(
  type: T,
  header: RequestHeader<T> | ((earlier: Responses) => RequestHeader<T>),
  body?: RequestBody<T>,
): Step {
  const { name, servedBy } = type;
  const to = servedBy === 'namesrv' || servedBy === 'controller' ? servedBy : 'master';
  return {
    name,
    type,
    to,
    request: (earlier) => type.request(header instanceof Function ? header(earlier) : header, body),
  };
}
const variant = (label: string, ...all: Step[]): Step[] =>
  all.map((one) => ({ ...one, name: `${one.name}, ${label}` }));
const eventually = (one: Step): Step => ({ ...one, eventually: true });

export const clusterName = 'DefaultCluster';
const brokerName = 'broker-a';
const topic = 'Orders';
const group = 'billing';
const clientId = 'client-1';
const producerGroup = 'shop';
const consumerGroup = group;
const queue = { topic, queueId: 0 };
const consumed = { ...queue, consumerGroup };
const bytes = Buffer.from('order');
const subscriptionData = {
  topic,
  subString: '*',
  subVersion: 1,
  expressionType: 'TAG',
  classFilterMode: false,
  codeSet: [],
  tagsSet: [],
};
const locks = { consumerGroup, clientId, mqSet: [{ brokerName, ...queue }] };
export const topicSettings = {
  defaultTopic: 'TBW102',
  readQueueNums: 1,
  writeQueueNums: 1,
  perm: 6,
  topicFilterType: 'SINGLE_TAG',
  topicSysFlag: 0,
  order: false,
};
export const sendHeader = (id: string, more = '') => ({
  ...queue,
  producerGroup,
  defaultTopic: 'TBW102',
  defaultTopicQueueNums: 1,
  sysFlag: 0,
  bornTimestamp: 1,
  flag: 0,
  properties: pair('UNIQ_KEY', id) + pair('KEYS', 'key') + more,
  reconsumeTimes: 0,
  unitMode: false,
  batch: false,
});
/** Registers a client as a producer, and as a push consumer of one topic. */
export function heartbeat(
  client: Record<'clientId' | 'producerGroup' | 'group' | 'topic', string>,
): RequestBody<typeof R.Heartbeat> {
  return {
    clientID: client.clientId,
    producerDataSet: [{ groupName: client.producerGroup }],
    consumerDataSet: [
      {
        groupName: client.group,
        consumeType: 'CONSUME_PASSIVELY',
        messageModel: 'CLUSTERING',
        consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
        subscriptionDataSet: [{ ...subscriptionData, topic: client.topic }],
      },
    ],
  };
}
/** One message with the body `x`. */
const batch = Buffer.from('00000017' + '00000000'.repeat(3) + '00000001' + '78' + '0000', 'hex');
const pull = {
  ...consumed,
  queueOffset: 0,
  maxMsgNums: 1,
  sysFlag: 4,
  commitOffset: 0,
  suspendTimeoutMillis: 0,
  subscription: '*',
  subVersion: 0,
  expressionType: 'TAG',
};
const poll = () => ({ ...queue, consumerGroup: 'poppers', pollTime: 0, bornTime: Date.now() + 60_000, order: false });
const pop = () => ({ ...poll(), maxMsgNums: 2, invisibleTime: 600_000, initMode: 0 });
const query = { topic, key: 'key', maxNum: 1, beginTimestamp: 0, endTimestamp: Number.MAX_SAFE_INTEGER };
const user = { username: 'ann', password: 'secret', userType: 'Normal' };
const acl = {
  subject: 'User:ann',
  policies: [{ entries: [{ resource: 'Topic:Orders', actions: ['Pub'], decision: 'Allow' }] }],
};
const kv = { namespace: 'space', key: 'key' };
/** A second replica group, played by the test. */
const other = { clusterName, brokerName: 'broker-b', brokerAddr: '127.0.0.1:1', brokerId: 1 };
const dataVersion = { counter: 1, stateVersion: 1, timestamp: 1 };
const topicConfigTable = { A: { topicName: 'A', ...topicSettings }, B: { topicName: 'B', ...topicSettings } };

const sent = (earlier: Responses, name = 'SEND_MESSAGE') => R.SendMessage.response.header.of(earlier.get(name)!);
const logOffset = (earlier: Responses, name?: string): number => parseInt(sent(earlier, name).msgId.slice(-16), 16);
function popped(earlier: Responses, offset: number) {
  const { header, body } = decodeReply(R.PopMessage, earlier.get('POP_MESSAGE')!);
  return { ...poll(), offset, extraInfo: withHandles(decodeMessages(body), header, brokerName)[offset]!.handle };
}

const messaging: Step[] = [
  step(R.UpdateAndCreateTopic, { topic, ...topicSettings }),
  step(R.UpdateAndCreateTopicList, {}, { topicConfigList: [{ topicName: 'Listed', ...topicSettings }] }),
  step(R.UpdateAndCreateSubscriptionGroup, {}, { groupName: group }),
  step(R.UpdateAndCreateSubscriptionGroupList, {}, { groupConfigList: [{ groupName: 'poppers' }] }),
  step(R.Heartbeat, {}, heartbeat({ clientId, producerGroup, group, topic })),
  step(R.CheckClientConfig, {}, { clientId, group, subscriptionData }),
  eventually(step(R.SendMessage, sendHeader('1'), bytes)),
  step(R.SendMessageV2, sendHeader('2'), bytes),
  step(R.SendBatchMessage, { ...sendHeader('3'), batch: true }, batch),
  step(R.SendReplyMessage, sendHeader('4', pair('REPLY_TO_CLIENT', clientId)), bytes),
  step(R.SendReplyMessageV2, sendHeader('5', pair('REPLY_TO_CLIENT', clientId)), bytes),
  ...variant('timer', step(R.SendMessageV2, sendHeader('6', pair('TIMER_DELAY_SEC', '3600')), bytes)),
  step(R.RecallMessage, (earlier) => ({
    topic,
    producerGroup,
    recallHandle: sent(earlier, 'SEND_MESSAGE_V2, timer').recallHandle ?? '',
  })),
  ...variant(
    'half',
    step(
      R.SendMessageV2,
      { ...sendHeader('7', pair('TRAN_MSG', 'true') + pair('PGROUP', producerGroup)), sysFlag: 4 },
      bytes,
    ),
  ),
  step(R.EndTransaction, (earlier) => ({
    topic,
    producerGroup,
    tranStateTableOffset: sent(earlier, 'SEND_MESSAGE_V2, half').queueOffset,
    commitLogOffset: logOffset(earlier, 'SEND_MESSAGE_V2, half'),
    commitOrRollback: 8,
    fromTransactionCheck: false,
    msgId: '7',
  })),
  eventually(step(R.PullMessage, { ...pull, queueOffset: 2 })),
  step(R.LitePullMessage, pull),
  ...variant('past the end', step(R.PullMessage, { ...pull, queueOffset: 1000 })),
  step(R.ConsumerSendMsgBack, (earlier) => ({
    offset: logOffset(earlier),
    group,
    delayLevel: 18,
    originTopic: topic,
    unitMode: false,
    maxReconsumeTimes: 16,
  })),
  step(R.LockBatchMq, {}, locks),
  step(R.UnlockBatchMq, {}, locks),
  step(R.UpdateConsumerOffset, { ...consumed, commitOffset: 1 }),
  step(R.QueryConsumerOffset, consumed),
  step(R.GetMaxOffset, queue),
  step(R.GetMinOffset, queue),
  step(R.GetEarliestMsgStoreTime, queue),
  step(R.SearchOffsetByTimestamp, { ...queue, timestamp: 0 }),
  step(R.Notification, poll),
  step(R.PeekMessage, pop),
  step(R.PollingInfo, poll),
  step(R.PopMessage, pop),
  step(R.AckMessage, (earlier) => popped(earlier, 0)),
  step(R.ChangeMessageInvisibleTime, (earlier) => ({ ...popped(earlier, 1), invisibleTime: 600_000 })),
  {
    ...step(R.BatchAckMessage, {}),
    request: (earlier) =>
      R.BatchAckMessage.request(
        {},
        { brokerName, acks: batchAcksOf(topic, 'poppers', [popped(earlier, 0).extraInfo]) },
      ),
  },
  eventually(step(R.GetRouteInfoByTopic, { topic })),
  step(R.SetMessageRequestMode, {}, { topic, consumerGroup, mode: 'POP' }),
  step(R.QueryAssignment, {}, { topic, consumerGroup, clientId, strategyName: 'AVG', messageModel: 'CLUSTERING' }),
];

const queries = (topic: string, group: string): Step[] => [
  step(R.QueryConsumeQueue, { topic, queueId: 0, index: 0, count: 2, consumerGroup: group }),
  step(R.GetTopicConfig, { topic }),
  step(R.GetTopicStatsInfo, { topic }),
  step(R.GetConsumeStats, { topic, consumerGroup: group }),
  step(R.QueryConsumeTimeSpan, { topic, group }),
  step(R.QueryTopicConsumeByWho, { topic }),
  step(R.QueryTopicsByConsumer, { group }),
  step(R.QuerySubscriptionByConsumer, { topic, group }),
  step(R.GetConsumerListByGroup, { consumerGroup: group }),
  step(R.GetConsumerConnectionList, { consumerGroup: group }),
  step(R.GetConsumerRunningInfo, { consumerGroup: group, clientId, jstackEnable: false }),
  step(R.InvokeBrokerToGetConsumerStatus, { topic, group }),
  step(R.ViewBrokerStatsData, { statsName: 'TOPIC_PUT_NUMS', statsKey: topic }),
  step(R.InvokeBrokerToResetOffset, { topic, group, timestamp: 0, isForce: true, queueId: -1 }),
  step(R.GetSubscriptionGroupConfig, { group }),
];

const administration: Step[] = [
  eventually(step(R.QueryMessage, query)),
  step(R.ViewMessageById, (earlier) => ({ topic, offset: logOffset(earlier) })),
  step(R.ConsumeMessageDirectly, (earlier) => ({ consumerGroup, clientId, topic, msgId: sent(earlier).msgId })),
  step(R.GetProducerConnectionList, { producerGroup }),
  step(R.GetBrokerConsumeStats, { isOrder: false }),
  ...queries(topic, group),
  ...variant(
    'unknown names',
    ...queries('Missing', 'missing'),
    step(R.GetRouteInfoByTopic, { topic: 'Missing' }),
    step(R.PullMessage, { ...pull, topic: 'Missing' }),
    step(R.PopMessage, () => ({ ...pop(), topic: 'Missing' })),
    step(R.QueryMessage, { ...query, key: 'missing' }),
    step(R.UpdateConsumerOffset, { ...consumed, topic: 'Missing', commitOffset: 0 }),
  ),
  ...variant(
    'at a slave',
    step(R.SendMessageV2, sendHeader('8'), bytes),
    step(R.GetBrokerHaStatus, {}),
    step(R.UpdateAndCreateTopic, { topic, ...topicSettings }),
  ).map((one): Step => ({ ...one, to: 'slave' })),
  step(R.CloneGroupOffset, { srcGroup: group, destGroup: 'poppers', topic, offline: true }),
  step(R.QueryCorrectionOffset, { topic, compareGroup: group }),
  step(R.UpdateAndGetGroupForbidden, { topic: 'Listed', group, readable: false }),
  step(R.ResumeCheckHalfMessage, { topic, msgId: 'unknown' }),
  step(
    R.UpdateAndCreateStaticTopic,
    { ...topicSettings, topic: 'Static' },
    { topic: 'Static', bname: brokerName, epoch: 1, totalQueues: 1, hostedQueues: {} },
  ),
  step(R.GetAllTopicConfig, { from: 0, count: 1000 }),
  step(R.GetAllSubscriptionGroupConfig, { from: 0, count: 1000 }),
  step(R.UpdateBrokerConfig, {}, 'traceOn=true\n'),
  step(R.UpdateColdDataFlowCtrConfig, {}, 'billing=1\npoppers=1\n'),
  step(R.RemoveColdDataFlowCtrConfig, {}, group),
  step(R.SetCommitLogReadMode, { mode: '0' }),
  step(R.ResetMasterFlushOffset, { masterFlushOffset: 0 }),
  step(R.AuthCreateUser, user, user),
  step(R.AuthUpdateUser, user, user),
  step(R.AuthGetUser, user),
  step(R.AuthCreateAcl, acl, acl),
  step(R.AuthUpdateAcl, acl, acl),
  step(R.AuthGetAcl, acl),
];

const coordination: Step[] = [
  step(
    R.RegisterBroker,
    { ...other, brokerId: 0, haServerAddr: '127.0.0.1:2', compressed: false, bodyCrc32: 0 },
    writeJson({ topicConfigSerializeWrapper: { dataVersion, topicConfigTable } }),
  ),
  step(R.QueryDataVersion, other, dataVersion),
  step(R.RegisterTopicInNamesrv, { topic: 'C' }, { queueDatas: [{ brokerName: other.brokerName, ...topicSettings }] }),
  step(R.WipeWritePermOfBroker, other),
  step(R.AddWritePermOfBroker, other),
  step(R.GetBrokerMemberGroup, { clusterName, brokerName }),
  step(R.GetTopicsByCluster, { cluster: clusterName }),
  step(R.PutKvConfig, { ...kv, value: 'value' }),
  step(R.GetKvConfig, kv),
  step(R.GetKvListByNamespace, kv),
  step(R.UpdateNamesrvConfig, {}, 'orderMessageEnable=false\n'),
  step(R.ControllerGetNextBrokerId, other),
  step(R.ControllerApplyBrokerId, { ...other, appliedBrokerId: 1, registerCheckCode: `${other.brokerAddr};1` }),
  step(R.ControllerRegisterBroker, { ...other, brokerAddress: other.brokerAddr }),
  step(R.BrokerHeartbeat, { ...other, epoch: 0, maxOffset: 0, confirmOffset: 0, heartbeatTimeoutMills: 600_000 }),
  step(R.ControllerElectMaster, { ...other, designateElect: false }),
  step(
    R.ControllerAlterSyncStateSet,
    { ...other, masterBrokerId: 1, masterEpoch: 1 },
    { syncStateSet: [1, 2], syncStateSetEpoch: 1 },
  ),
  step(R.ControllerGetReplicaInfo, { brokerName }),
  step(R.ControllerGetSyncStateData, {}, [brokerName]),
  step(R.UpdateControllerConfig, {}, 'notifyBrokerRoleChanged=true\n'),
];

const deletions: Step[] = [
  step(R.CleanBrokerData, { ...other, isCleanLivingBroker: true }),
  step(R.UnregisterBroker, { ...other, brokerId: 0 }),
  step(R.DeleteKvConfig, kv),
  step(R.AuthDeleteAcl, acl),
  step(R.AuthDeleteUser, user),
  step(R.UnregisterClient, { clientID: clientId, consumerGroup, producerGroup }),
  step(R.DeleteSubscriptionGroup, { groupName: group, cleanOffset: true }),
  step(R.DeleteSubscriptionGroupList, {}, { groupNameList: ['poppers'], cleanOffset: true }),
  step(R.DeleteTopicInBroker, { topic }),
  step(R.DeleteTopicInBrokerList, {}, { topicList: ['Listed'] }),
  step(R.DeleteTopicInNamesrv, { topic }),
];

const liteConsumer = { clientId, consumerGroup: 'sessions', topic: 'Chats' };
const lite: Step[] = [
  ...variant(
    'lite',
    step(R.UpdateAndCreateTopic, { topic: 'Chats', ...topicSettings, attributes: '+message.type=LITE' }),
    step(
      R.UpdateAndCreateSubscriptionGroup,
      {},
      { groupName: 'sessions', attributes: { '+lite.bind.topic': 'Chats' } },
    ),
  ),
  step(
    R.LiteSubscriptionCtl,
    {},
    {
      subscriptionSet: [
        {
          action: 'PARTIAL_ADD',
          clientId,
          group: 'sessions',
          topic: 'Chats',
          liteTopicSet: ['one'],
          offsetOption: { type: 'POLICY', value: 0 },
        },
      ],
    },
  ),
  step(R.PopLiteMessage, () => ({ ...poll(), ...liteConsumer, maxMsgNum: 1, invisibleTime: 600_000 })),
];

const scripted = [...messaging, ...lite, ...administration, ...coordination];
const isOwn = (code: number): boolean => code >= 30_000 && code <= 32_767;
/** All other RocketMQ requests are sent without fields, so a new declaration is compared without being listed here. */
const remaining = [...standardRequests.values()]
  .filter(({ code, name }) => !isOwn(code) && ![...scripted, ...deletions].some((one) => one.name === name))
  .map((type) => step(type, {}));

/** The names of the steps that have no fields. */
export const stepsWithoutFields: ReadonlySet<string> = new Set(remaining.map(({ name }) => name));

/** The steps after which the topics and groups are gone. */
export const deletionSteps: readonly Step[] = deletions;

/** Every RocketMQ request at least once, in an order in which they succeed. */
export const steps: readonly Step[] = [...scripted, ...remaining, ...deletions];

const OTHER_CLIENT_STEPS = ['GET_CONSUMER_LIST_BY_GROUP', 'QUERY_MESSAGE', 'VIEW_MESSAGE_BY_ID', 'UNREGISTER_CLIENT'];

/** The requests of producers and consumers, each once. */
export const clientSteps: readonly Step[] = [
  ...steps.filter(({ name }) => OTHER_CLIENT_STEPS.includes(name)),
  ...[...messaging, ...lite].filter(({ name, type }) => name === type.name && type.kind !== 'change'),
];
