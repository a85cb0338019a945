import { canRead } from '@batonmq/cluster-client';
import type { Timers } from '@batonmq/host';
import { yieldToEventLoop } from '@batonmq/host/internals';
import type { MetadataCache } from '../cluster/metadata-cache';
import type { Routes } from '../cluster/routes';
import { OK, StatusError } from '../errors';
import { groupName, topicName } from '../names';
import { Permission, type QueryAssignmentRequest } from '../proto/messaging.gen';
import { checkRouteSize } from './endpoints';

/**
 * Handles QueryAssignment. Every push consumer is assigned every broker, because pop distributes the messages. FIFO
 * groups get one assignment per queue.
 */
export class QueryAssignment {
  constructor(
    private readonly timers: Pick<Timers, 'endOfTick'>,
    private readonly routes: Pick<Routes, 'of'>,
    private readonly metadataCache: Pick<MetadataCache, 'group'>,
    private readonly endpointsFor: (requested: QueryAssignmentRequest['endpoints']) => object,
  ) {}

  readonly respond = async ({ topic, group, endpoints }: QueryAssignmentRequest): Promise<object> => {
    const name = topicName(topic);
    const consumerGroup = groupName(group);
    // Not in parallel: if one lookup failed, the other would outlive the admission of this call.
    const { queues } = await this.routes.of(name);
    const { isOrdered } = await this.metadataCache.group(consumerGroup, name);
    // Thousands of calls can wait for one lookup. Each large response must be sent and counted before the next is
    // built.
    await yieldToEventLoop(this.timers);
    const readable = queues.filter(canRead);
    if (readable.length === 0) throw new StatusError('FORBIDDEN', `the topic ${name} has no queue that can be read`);
    const count = readable.reduce((sum, one) => sum + (isOrdered ? one.readQueueNums : 1), 0);
    checkRouteSize(count, topic, endpoints);
    const here = this.endpointsFor(endpoints);
    const assignments = readable.flatMap(({ brokerName, readQueueNums }) => {
      const broker = { name: brokerName, id: 0, endpoints: here };
      const ids = isOrdered ? Array.from({ length: readQueueNums }, (_, id) => id) : [-1];
      return ids.map((id) => ({ messageQueue: { topic, id, permission: Permission.READ_WRITE, broker } }));
    });
    return { status: OK, assignments };
  };
}
