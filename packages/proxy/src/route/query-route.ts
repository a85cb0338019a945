import type { QueueRoute } from '@batonmq/cluster-client';
import type { Timers } from '@batonmq/host';
import { yieldToEventLoop } from '@batonmq/host/internals';
import type { MetadataCache } from '../cluster/metadata-cache';
import type { Routes } from '../cluster/routes';
import { OK } from '../errors';
import { topicName } from '../names';
import { Permission, type QueryRouteRequest } from '../proto/messaging.gen';
import { checkRouteSize } from './endpoints';

/** Handles QueryRoute, with this proxy as the endpoint of every queue. */
export class QueryRoute {
  constructor(
    private readonly timers: Pick<Timers, 'endOfTick'>,
    private readonly routes: Pick<Routes, 'of'>,
    private readonly metadataCache: Pick<MetadataCache, 'typesOf'>,
    private readonly endpointsFor: (requested: QueryRouteRequest['endpoints']) => object,
  ) {}

  readonly respond = async ({ topic, endpoints }: QueryRouteRequest): Promise<object> => {
    const name = topicName(topic);
    const { queues } = await this.routes.of(name);
    const acceptMessageTypes = await this.metadataCache.typesOf(name);
    // Thousands of calls can wait for one lookup. Each large response must be sent and counted before the next is
    // built.
    await yieldToEventLoop(this.timers);
    const count = queues.reduce((sum, one) => sum + Math.max(1, one.readQueueNums, one.writeQueueNums), 0);
    checkRouteSize(count, topic, endpoints);
    const here = this.endpointsFor(endpoints);
    const messageQueues = queues.flatMap((route) => {
      const broker = { name: route.brokerName, id: 0, endpoints: here };
      return permissionsOf(route).map((permission, id) => ({ topic, id, permission, broker, acceptMessageTypes }));
    });
    return { status: OK, messageQueues };
  };
}

/**
 * Returns the permission of each queue, by id. Read-only and write-only queues come first.
 * @source RouteActivity
 */
function permissionsOf({ perm, readQueueNums, writeQueueNums }: QueueRoute): number[] {
  const reads = (perm & 4) === 0 ? 0 : readQueueNums;
  const writes = (perm & 2) === 0 ? 0 : writeQueueNums;
  const both = Math.min(reads, writes);
  if (reads + writes === 0) {
    return new Array<number>(Math.max(1, readQueueNums, writeQueueNums)).fill(Permission.NONE);
  }
  return [
    ...new Array<number>(reads - both).fill(Permission.READ),
    ...new Array<number>(writes - both).fill(Permission.WRITE),
    ...new Array<number>(both).fill(Permission.READ_WRITE),
  ];
}
