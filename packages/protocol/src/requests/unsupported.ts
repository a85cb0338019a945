import { RequestCode } from '@batonmq/remoting';
import { bytesBody } from '../bodies/codecs';
import { defineRequest } from '../define-request';
import { readAllTopics, readCluster, updateCluster, type RequiredPermission } from '../permissions';

// RocketMQ requests that BatonMQ does not serve. They are declared so that a proxy in front of Java brokers can
// authorize them.

const unsupported = (code: number, ...permissions: RequiredPermission<never>[]) =>
  defineRequest({ code, body: bytesBody, servedBy: 'broker', retry: 'never', permissions });

export const PopRollback = unsupported(RequestCode.POP_ROLLBACK, updateCluster);
export const SwitchTimerEngine = unsupported(RequestCode.SWITCH_TIMER_ENGINE, updateCluster);
export const AckLiteMessage = unsupported(RequestCode.ACK_LITE_MESSAGE, updateCluster);
export const GetClientConfig = unsupported(RequestCode.GET_CLIENT_CONFIG, readCluster);
export const GetTopicConfigList = unsupported(RequestCode.GET_TOPIC_CONFIG_LIST, readAllTopics);
export const GetTopicNameList = unsupported(RequestCode.GET_TOPIC_NAME_LIST, readAllTopics);
export const TriggerDeleteFiles = unsupported(RequestCode.TRIGGER_DELETE_FILES, updateCluster);
export const CheckRocksdbCqWriteProgress = unsupported(RequestCode.CHECK_ROCKSDB_CQ_WRITE_PROGRESS, readCluster);
export const ExportRocksdbConfigToJson = unsupported(RequestCode.EXPORT_ROCKSDB_CONFIG_TO_JSON, readCluster);
export const BrokerCloseChannelRequest = unsupported(RequestCode.BROKER_CLOSE_CHANNEL_REQUEST, updateCluster);
export const CheckNotActiveBrokerRequest = unsupported(RequestCode.CHECK_NOT_ACTIVE_BROKER_REQUEST, updateCluster);
export const GetBrokerLiveInfoRequest = unsupported(RequestCode.GET_BROKER_LIVE_INFO_REQUEST, readCluster);
export const GetSyncStateDataRequest = unsupported(RequestCode.GET_SYNC_STATE_DATA_REQUEST, readCluster);
export const RaftBrokerHeartbeatEventRequest = unsupported(
  RequestCode.RAFT_BROKER_HEART_BEAT_EVENT_REQUEST,
  updateCluster,
);
export const QueryBrokerOffset = unsupported(RequestCode.QUERY_BROKER_OFFSET, readCluster);
export const SuspendConsumer = unsupported(RequestCode.SUSPEND_CONSUMER, updateCluster);
export const ResumeConsumer = unsupported(RequestCode.RESUME_CONSUMER, updateCluster);
export const ResetConsumerOffsetInConsumer = unsupported(RequestCode.RESET_CONSUMER_OFFSET_IN_CONSUMER, updateCluster);
export const ResetConsumerOffsetInBroker = unsupported(RequestCode.RESET_CONSUMER_OFFSET_IN_BROKER, updateCluster);
export const AdjustConsumerThreadPool = unsupported(RequestCode.ADJUST_CONSUMER_THREAD_POOL, updateCluster);
export const WhoConsumeTheMessage = unsupported(RequestCode.WHO_CONSUME_THE_MESSAGE, readCluster);
export const RegisterFilterServer = unsupported(RequestCode.REGISTER_FILTER_SERVER, updateCluster);
export const RegisterMessageFilterClass = unsupported(RequestCode.REGISTER_MESSAGE_FILTER_CLASS, updateCluster);
