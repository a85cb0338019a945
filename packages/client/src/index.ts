export { ClientError, responseCodeOf, type ClientErrorCode } from './errors';
export type { Client } from './session/client';
export type { Delivery } from './message/received';
export { Producer } from './producer/producer';
export {
  BatchConsumer,
  Consumer,
  type BatchHandler,
  type MessageHandler,
  type TypedDelivery,
  type PushConsumer,
} from './consumer/consumer';
export { PullConsumer } from './consumer/pull-consumer';
export { SimpleConsumer, type LeasedDelivery } from './consumer/simple-consumer';
export { LiteConsumer } from './lite/lite-consumer';
export {
  type LiteConsumerOptions,
  type LiteDelivery,
  type LiteHandler,
  type LiteSubscribeOptions,
} from './lite/options';
export { Worker } from './worker/worker';
export { NonRetryableError, RetryLaterError, SuspendError } from './consumer/retry-policy';
export { json, parseValue } from './message/json';

export type { ClientEvents } from './session/events';
export type { ClientStatus } from './session/status';
export type { HandlerContext } from './consumer/handler-call';
export type { OpenTelemetryApi, Span } from './telemetry/open-telemetry';
export type { MessageQueue } from './consumer/message-queue';
export type { ClientLogger, ClientOptions } from './session/options';
export type { Message, MessageFields } from './message/message';
export type {
  AutoBatchOptions,
  ProducerOptions,
  SendOptions,
  SendReceipt,
  TransactionResolution,
} from './producer/options';
export type { Reply } from './producer/pending-replies';
export type {
  BatchConsumerOptions,
  ConsumerOptions,
  Expression,
  GroupOptions,
  HandlerOptions,
  ReceiveOptions,
  SimpleConsumerOptions,
} from './consumer/options';
export type { LeaseOptions } from './leases/options';
export type { WorkerOptions } from './worker/options';
export type { Credentials } from '@batonmq/remoting';
