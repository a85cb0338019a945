import type { Admin, BrokerLocation, TopicConfig } from '@batonmq/admin';
import { lagOf, type TopicExpansion } from '@batonmq/admin/internals';
import { textOf } from '@batonmq/host';
import type { Context } from '../cli/subcommand';

type Queues = Pick<TopicConfig, 'topicName' | 'readQueueNums'>;

/** Says what the operator must still do, so that consumer groups read a topic's new queues from their start. */
export function printRemainingSteps({ printNote }: Context, { remaining, warnings }: TopicExpansion): void {
  for (const step of new Set(warnings)) printNote(`warning: ${step}`);
  for (const step of remaining) printNote(`mqadmin: a step remains: ${step}`);
}

/** Warns of the messages that a change would leave in queues that consumers no longer read. */
export async function warnOfStrandedBacklog(
  { admin, printNote }: Context,
  { address }: BrokerLocation,
  before: Queues | undefined,
  { topicName: topic, readQueueNums }: Queues,
): Promise<void> {
  if (before === undefined || readQueueNums >= before.readQueueNums) return;
  const where = `the removed read queues of ${topic} at ${address}`;
  try {
    for (const group of await admin.topics.groupsAt(address, topic)) {
      const { queues } = await admin.groups.progressAt(address, group, topic);
      const removed = queues.filter((queue) => queue.topic === topic && queue.queueId >= readQueueNums);
      const unread = lagOf(removed);
      if (unread === 0) continue;
      printNote(
        `warning: the group ${group} has ${unread} unconsumed messages in ${where}; go back to -r ${before.readQueueNums} until it has read them`,
      );
    }
  } catch (error) {
    printNote(`warning: ${where} may have unconsumed messages, which could not be counted: ${textOf(error)}`);
  }
}

/**
 * Puts replica groups into a topic's order list. The others keep their entries, because a change moves order keys.
 * @param writeQueues by broker name
 * @param stopped for a change of a whole cluster, its groups without a master. Groups that are neither stopped nor
 * registered have been retired, and then leave the list
 */
export async function addToOrderList(
  admin: Admin,
  topic: string,
  writeQueues: ReadonlyMap<string, number>,
  stopped: readonly string[] | undefined,
): Promise<void> {
  const existing = stopped && [...stopped, ...(await admin.brokers.find()).map(({ brokerName }) => brokerName)];
  await admin.nameServers.editOrder(topic, (counts) => {
    for (const brokerName of counts.keys()) if (existing?.includes(brokerName) === false) counts.delete(brokerName);
    for (const [brokerName, count] of writeQueues) counts.set(brokerName, count);
  });
}
