import { presentNameOf } from '@batonmq/message';

/** Properties that would delay or reroute a copy, or that the broker sets again. */
const NOT_COPIED =
  /^(DELAY|TIMER_(DEL|OUT|ENQUEUE|DEQUEUE|ROLL).*|REAL_(TOPIC|QID)|TRAN_MSG|PGROUP|INNER_(MULTI_.*|NUM|BASE)|POP_CK|1ST_POP_TIME|MSG_REGION|TRACE_ON|CLUSTER|RETRY_TOPIC|__(CRC32#|STARTDELIVERTIME)|baton(sendid|failurereason|deadsince))$/;

/** Whether a retry or a dead letter keeps a property of its original. */
export const isCopied = (name: string): boolean => !NOT_COPIED.test(presentNameOf(name));

/** The record of earlier deliveries, which a dead letter keeps, but a new message must not inherit. */
const DELIVERY_HISTORY =
  /^((MAX_)?RECONSUME_TIMES?|ORIGIN_(MESSAGE_ID|GROUP)|DLQ_ORIGIN_.*|CONSUME_START_TIME|TRANSACTION_CHECK_TIMES|batondeletecrc)$/;

/** Only client libraries and brokers set these, so properties that include one come from a received message. */
const SET_IN_TRANSIT = ['UNIQ_KEY', 'REAL_TOPIC', 'RETRY_TOPIC', 'ORIGIN_MESSAGE_ID', 'TIMER_OUT_MS', 'POP_CK'];

type Properties = Readonly<Record<string, string>>;

/** Whether an application passes on the properties of a message that it has received. */
export const areForwarded = (properties: Properties | undefined): properties is Properties =>
  properties !== undefined && SET_IN_TRANSIT.some((name) => properties?.[name] !== undefined);

/** Removes the delay, retry and transaction state of the message from which the properties were taken. */
export function withoutDeliveryState(properties: Properties): Properties {
  // A received message has the offsets beside the names of its LMQs, so names alone come from the application.
  const hasOwnLmqs = properties['INNER_MULTI_QUEUE_OFFSET'] === undefined;
  const isKept = (name: string): boolean =>
    name === 'INNER_MULTI_DISPATCH' ? hasOwnLmqs : isCopied(name) && !DELIVERY_HISTORY.test(presentNameOf(name));
  return Object.fromEntries(Object.entries(properties).filter(([name]) => isKept(name)));
}
