import type { Scope } from '@batonmq/host';
import type { Charges } from '../../core/limits/table-limits';
import type { LeaderQueue } from './mapping';
import type { MappingTable } from './mapping-table';
import type { PhysicalQueues } from './physical-queues';

/**
 * Removes the oldest mapping item of each queue once all its messages have expired, so that its broker can be retired.
 * Groups with an offset only in that item move to the start of the next.
 * @param turn awaited before each queue, because local queues respond without returning to the event loop
 * @throws Error if a broker does not respond; safe to retry
 * @source TopicQueueMappingCleanService
 */
export async function dropExpired(
  table: MappingTable,
  physical: PhysicalQueues,
  charges: Charges,
  scope: Scope,
  turn: () => Promise<void> | undefined,
): Promise<void> {
  let failure: unknown;
  for (const { topic, hostedQueues } of [...table.all()]) {
    const expired: LeaderQueue[] = [];
    try {
      for (const id of Object.keys(hostedQueues)) {
        await turn();
        const queue = table.leaderQueue(topic, Number(id));
        const [oldest, next] = queue?.items ?? [];
        if (queue === undefined || oldest === undefined || next === undefined || next.logicOffset < 0) continue;
        if ((await physical.minOffset(topic, oldest)) !== (await physical.maxOffset(topic, oldest))) continue;
        for (const group of await physical.consumerGroups(topic, oldest)) {
          const isOnlyThere =
            (await physical.committedOffset(topic, oldest, group)) !== undefined &&
            (await physical.committedOffset(topic, next, group)) === undefined;
          scope.throwIfEnded();
          if (isOnlyThere) await physical.commit(topic, next, group, next.startOffset, charges);
        }
        scope.throwIfEnded();
        expired.push(queue);
      }
    } catch (error) {
      // One mapping with an unknown broker must not stop the cleanup of other topics.
      scope.throwIfEnded();
      failure ??= error;
    }
    scope.throwIfEnded();
    // Each change writes the topic's whole mapping.
    await table.dropOldest(topic, expired).catch((error: unknown) => {
      failure ??= error;
      return failure;
    });
  }
  if (failure !== undefined) throw failure;
}
