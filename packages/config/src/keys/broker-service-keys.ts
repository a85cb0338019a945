import { flag, int, long, optional, optionalFlag } from '../key-spec';
import { metricsKeys } from './metrics-keys';
import { noOpBatches, noStatistics, notNeeded } from './no-effect';

/** Transactions, replies, recalls. @source BrokerConfig */
export const brokerTransactionKeys = {
  rejectTransactionMessage: flag(false, { live: true, doc: 'rejects transactional messages' }),
  transactionTimeOut: long(6000, {
    min: 1,
    unit: 'ms',
    live: true,
    doc: 'age at which an open transaction is first checked',
  }),
  transactionCheckMax: optional(
    'none; the checks after the 15th become rarer, until the message expires',
    int(15, { min: 0, live: true, doc: 'maximum checks before a transaction is discarded' }),
  ),
  transactionCheckInterval: long(30000, { min: 1, unit: 'ms', live: true, doc: 'interval between transaction checks' }),
  transactionMetricFlushInterval: long(10000, {
    ...notNeeded,
    min: 1,
    unit: 'ms',
    doc: 'interval for saving the metrics',
  }),
  transactionOpMsgMaxSize: int(4096, {
    ...noOpBatches,
    min: 1,
    unit: 'B',
    doc: 'maximum size of a transaction op message',
  }),
  transactionOpBatchInterval: int(3000, {
    ...noOpBatches,
    min: 0,
    unit: 'ms',
    doc: 'batching interval for transaction op messages',
  }),
  storeReplyMessageEnable: flag(true, { live: true, doc: 'stores replies too' }),
  bindRepliesToUser: optionalFlag('true without haTrustedAddresses', {
    doc: 'with access control, delivers a reply only to the user that sent the request; needs BatonMQ on all masters',
  }),
  recallMessageEnable: flag(false, { live: true, doc: 'allows delayed messages to be recalled' }),
  appendTopicForTimerDeleteKey: flag(false, {
    live: true,
    doc: 'a recall names its message as `topic+id`, which RocketMQ 5.3.2 to 5.3.4 need; both forms are always read',
  }),
  allowRecallWhenBrokerNotWriteable: flag(true, { live: true, doc: 'allows recalls while the broker is not writable' }),
};

/** Metrics and statistics. @source BrokerConfig */
export const brokerMetricsKeys = {
  ...metricsKeys,
  enableRemotingMetrics: flag(true, { doc: 'metrics of the protocol' }),
  enableMessageStoreMetrics: flag(true, { doc: 'metrics of the store' }),
  enablePopMetrics: flag(true, { doc: 'metrics of pop' }),
  enableConnectionMetrics: flag(true, { doc: 'metrics of connections' }),
  enableTransactionMetrics: flag(true, { doc: 'metrics of transactions' }),
  enableStatsMetrics: flag(true, { doc: 'metrics of rates' }),
  enableRequestMetrics: flag(true, { doc: 'metrics of requests' }),
  enableLagAndDlqMetrics: flag(true, { doc: 'metrics of backlogs and dead letters' }),
  accountStatsEnable: flag(true, { ...noStatistics, doc: 'statistics by account' }),
  accountStatsPrintZeroValues: flag(true, { ...noStatistics, doc: 'also logs account statistics that are zero' }),
  enableDetailStat: flag(true, { ...noStatistics, doc: 'statistics by queue' }),
  enableLmqStats: flag(false, { ...noStatistics, doc: 'LMQ statistics' }),
  autoDeleteUnusedStats: flag(true, { ...noStatistics, doc: 'drops statistics of deleted topics and groups' }),
  maxStatsIdleTimeInMinutes: int(-1, {
    ...noStatistics,
    unit: 'min',
    doc: 'idle time after which statistics are dropped; -1: never',
  }),
  commercialBaseCount: int(1, { ...noStatistics, doc: 'unit of the account statistics' }),
  commercialSizePerMsg: int(4096, {
    ...noStatistics,
    min: 1,
    unit: 'B',
    doc: 'size of a unit in the account statistics',
  }),
  isolateLogEnable: flag(false, {
    accepted: 'no effect',
    reason: 'each broker is a process with its own log',
    doc: 'one log per broker of a container',
  }),
};
