import { writableQueueOfKey, type Delivery } from '@batonmq/client/internals';
import { orderedRoute, queueOfHash, type TopicRoute, type WritableQueue } from '@batonmq/cluster-client';
import { PROPERTY } from '@batonmq/message';

/** Proxies add it to each message of a gRPC producer, and retries, dead letters and copies keep it. */
export const GRPC_PRODUCER_MARK = '__BORNHOST';

/** The queue that a message's producer selects for an order key. gRPC and remoting producers hash it differently. */
export const queueOfOrderKey = (route: TopicRoute, key: string, isGrpc: boolean): WritableQueue | undefined =>
  isGrpc ? queueOfHash(orderedRoute(route), key) : writableQueueOfKey(route, key);

/** Whether the queue of a copy follows from a hash. */
export const hasKeyedQueue = ({ properties }: Pick<Delivery, 'properties'>): boolean =>
  properties.has('__SHARDINGKEY') || properties.has(PROPERTY.liteTopic);
