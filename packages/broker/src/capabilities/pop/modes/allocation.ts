import type { MessageQueue } from '@batonmq/protocol';

/**
 * Allocates a topic's queues to the consumer at `index` of `count`. Queues and consumers must be sorted identically on
 * all brokers.
 */
export type Strategy = (queues: readonly MessageQueue[], count: number, index: number) => MessageQueue[];

/**
 * Allocates contiguous ranges; the first consumers get the remainder.
 * @source AllocateMessageQueueAveragely
 */
const averagely: Strategy = (queues, count, index) => {
  const rest = queues.length % count;
  const share = Math.floor(queues.length / count);
  const start = index * share + Math.min(index, rest);
  return queues.slice(start, start + share + (index < rest ? 1 : 0));
};

/**
 * Allocates round-robin.
 * @source AllocateMessageQueueAveragelyByCircle
 */
const byCircle: Strategy = (queues, count, index) =>
  Array.from(
    { length: Math.ceil((queues.length - index) / count) },
    (_, round) => queues[index + round * count] as MessageQueue,
  );

export const STRATEGIES: ReadonlyMap<string, Strategy> = new Map([
  ['AVG', averagely],
  ['AVG_BY_CIRCLE', byCircle],
]);

/**
 * Allocates queues to pop consumers, which can share them.
 * @param shared how many other consumers share each queue; if <= 0 or >= clients - 1, all consumers get all queues
 * @returns the queues; id -1 means all queues of a broker
 * @source QueryAssignmentProcessor.allocate4Pop
 */
export function allocateForPop(
  strategy: Strategy,
  queues: readonly MessageQueue[],
  clients: readonly string[],
  client: string,
  shared: number,
): MessageQueue[] {
  if (shared <= 0 || shared >= clients.length - 1) {
    const brokers = new Map(queues.map((queue) => [queue.brokerName, { ...queue, queueId: -1 }]));
    return [...brokers.values()];
  }
  const index = clients.indexOf(client);
  if (index < 0) return [];
  if (clients.length > queues.length) return [queues[index % queues.length] as MessageQueue];
  const owners = Array.from({ length: shared + 1 }, (_, next) => (index + next) % clients.length);
  return owners.flatMap((owner) => strategy(queues, clients.length, owner));
}

/**
 * Sorts queues in Java's order.
 * @source MessageQueue.compareTo
 */
export function inOrder(queues: readonly MessageQueue[]): MessageQueue[] {
  const byText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
  return [...queues].sort(
    (a, b) => byText(a.topic, b.topic) || byText(a.brokerName, b.brokerName) || a.queueId - b.queueId,
  );
}
