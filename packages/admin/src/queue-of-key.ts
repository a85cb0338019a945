import { writableQueueOfKey } from '@batonmq/client/internals';
import { orderedRoute, queueOfHash, type TopicRoute, type WritableQueue } from '@batonmq/cluster-client';

/** Proxies add it to each message of a gRPC producer, and retries, dead letters and copies keep it. */
export const GRPC_PRODUCER_MARK = '__BORNHOST';

/** The queue that a message's producer selects for an order key. gRPC and remoting producers hash it differently. */
export const queueOfOrderKey = (route: TopicRoute, key: string, isGrpc: boolean): WritableQueue | undefined =>
  isGrpc ? queueOfHash(orderedRoute(route), key) : writableQueueOfKey(route, key);
