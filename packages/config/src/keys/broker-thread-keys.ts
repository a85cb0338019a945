import { flag, int, long } from '../key-spec';
import { type Defaults } from '../machine-defaults';
import { noRequestQueues, noThreads, unsupported } from './no-effect';

const cores = (machine: Defaults) => machine.cores ?? 1;
const atMostFour = (machine: Defaults) => Math.min(cores(machine), 4);
const twicePlus16 = (machine: Defaults) => 16 + cores(machine) * 2;

/** Thread pools, request queues and flow control. @source BrokerConfig */
export const brokerThreadKeys = {
  sendMessageThreadPoolNums: int(atMostFour, { ...noThreads, defaultText: 'min(cores, 4)', doc: 'threads for sends' }),
  putMessageFutureThreadPoolNums: int(atMostFour, {
    ...noThreads,
    defaultText: 'min(cores, 4)',
    doc: 'threads for send responses',
  }),
  pullMessageThreadPoolNums: int(twicePlus16, { ...noThreads, defaultText: '16 + 2 cores', doc: 'threads for pulls' }),
  litePullMessageThreadPoolNums: int(twicePlus16, {
    ...noThreads,
    defaultText: '16 + 2 cores',
    doc: 'threads for lite pulls',
  }),
  processReplyMessageThreadPoolNums: int(twicePlus16, {
    ...noThreads,
    defaultText: '16 + 2 cores',
    doc: 'threads for replies',
  }),
  ackMessageThreadPoolNums: int(16, { ...noThreads, doc: 'threads for acks' }),
  queryMessageThreadPoolNums: int((machine) => 8 + cores(machine), {
    ...noThreads,
    defaultText: '8 + cores',
    doc: 'threads for queries',
  }),
  adminBrokerThreadPoolNums: int(16, { ...noThreads, doc: 'threads for administration' }),
  clientManageThreadPoolNums: int(32, { ...noThreads, doc: 'threads for clients' }),
  consumerManageThreadPoolNums: int(32, { ...noThreads, doc: 'threads for consumers' }),
  loadBalanceProcessorThreadPoolNums: int(32, { ...noThreads, doc: 'threads for load balancing' }),
  recoverThreadPoolNums: int(32, { ...noThreads, doc: 'threads for recovery' }),
  heartbeatThreadPoolNums: int((machine) => Math.min(32, cores(machine)), {
    ...noThreads,
    defaultText: 'min(32, cores)',
    doc: 'threads for heartbeats',
  }),
  endTransactionThreadPoolNums: int((machine) => Math.max(8 + cores(machine) * 2, atMostFour(machine) * 4), {
    ...noThreads,
    defaultText: '8 + 2 cores',
    doc: 'threads for END_TRANSACTION requests',
  }),
  sendThreadPoolQueueCapacity: int(10000, {
    ...noRequestQueues,
    min: 1,
    unit: 'requests',
    doc: 'queue capacity for sends',
  }),
  putThreadPoolQueueCapacity: int(10000, {
    ...noRequestQueues,
    min: 1,
    unit: 'requests',
    doc: 'queue capacity for send responses',
  }),
  pullThreadPoolQueueCapacity: int(100000, {
    ...noRequestQueues,
    min: 1,
    unit: 'requests',
    doc: 'queue capacity for pulls',
  }),
  litePullThreadPoolQueueCapacity: int(100000, {
    ...noRequestQueues,
    min: 1,
    unit: 'requests',
    doc: 'queue capacity for lite pulls',
  }),
  ackThreadPoolQueueCapacity: int(100000, {
    ...noRequestQueues,
    min: 1,
    unit: 'requests',
    doc: 'queue capacity for acks',
  }),
  endTransactionPoolQueueCapacity: int(100000, {
    ...noRequestQueues,
    min: 1,
    unit: 'requests',
    doc: 'queue capacity for END_TRANSACTION requests',
  }),
  loadBalanceThreadPoolQueueCapacity: int(100000, {
    ...noRequestQueues,
    min: 1,
    unit: 'requests',
    doc: 'queue capacity for load balancing requests',
  }),
  replyThreadPoolQueueCapacity: int(10000, {
    ...noRequestQueues,
    min: 1,
    unit: 'requests',
    doc: 'queue capacity for replies',
  }),
  queryThreadPoolQueueCapacity: int(20000, {
    ...noRequestQueues,
    min: 1,
    unit: 'requests',
    doc: 'queue capacity for queries',
  }),
  clientManagerThreadPoolQueueCapacity: int(1000000, {
    ...noRequestQueues,
    min: 1,
    unit: 'requests',
    doc: 'queue capacity for client requests',
  }),
  consumerManagerThreadPoolQueueCapacity: int(1000000, {
    ...noRequestQueues,
    min: 1,
    unit: 'requests',
    doc: 'queue capacity for consumer requests',
  }),
  heartbeatThreadPoolQueueCapacity: int(50000, {
    ...noRequestQueues,
    min: 1,
    unit: 'requests',
    doc: 'queue capacity for heartbeats',
  }),
  adminBrokerThreadPoolQueueCapacity: int(10000, {
    ...noRequestQueues,
    min: 1,
    unit: 'requests',
    doc: 'queue capacity for administration requests',
  }),
  brokerFastFailureEnable: flag(true, { ...noRequestQueues, doc: 'rejects requests that waited too long' }),
  waitTimeMillsInSendQueue: long(200, { ...noRequestQueues, min: 0, unit: 'ms', doc: 'queue timeout for a send' }),
  waitTimeMillsInPullQueue: long(5000, { ...noRequestQueues, min: 0, unit: 'ms', doc: 'queue timeout for a pull' }),
  waitTimeMillsInLitePullQueue: long(5000, {
    ...noRequestQueues,
    min: 0,
    unit: 'ms',
    doc: 'queue timeout for a lite pull',
  }),
  waitTimeMillsInHeartbeatQueue: long(31000, {
    ...noRequestQueues,
    min: 0,
    unit: 'ms',
    doc: 'queue timeout for a heartbeat',
  }),
  waitTimeMillsInTransactionQueue: long(3000, {
    ...noRequestQueues,
    min: 0,
    unit: 'ms',
    doc: 'queue timeout for END_TRANSACTION',
  }),
  waitTimeMillsInAckQueue: long(3000, { ...noRequestQueues, min: 0, unit: 'ms', doc: 'queue timeout for an ack' }),
  waitTimeMillsInAdminBrokerQueue: long(5000, {
    ...noRequestQueues,
    min: 0,
    unit: 'ms',
    doc: 'queue timeout for an administration request',
  }),
  startAcceptSendRequestTimeStamp: long(0, {
    ...unsupported,
    min: 0,
    unit: 'ms since 1970',
    doc: 'sends before this moment are rejected',
  }),
  transferMsgByHeap: flag(true, {
    accepted: 'no effect',
    reason: 'responses always reference slices of the commit log',
    doc: 'copies messages into the response',
  }),
  highSpeedMode: flag(false, { accepted: 'no effect', reason: 'RocketMQ does not use it either', doc: 'unused' }),
  enableNetWorkFlowControl: flag(false, {
    accepted: 'no effect',
    reason: 'RocketMQ does not use it either',
    doc: 'unused',
  }),
};
