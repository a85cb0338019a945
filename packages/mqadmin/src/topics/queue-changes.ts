import type { Admin } from '@batonmq/admin';
import type { QueueChange, TopicExpansion } from '@batonmq/admin/internals';
import { flag } from '../cli/flags';
import type { Context } from '../cli/subcommand';

/** Says what the operator must still do, so that consumer groups read a topic's new queues from their start. */
export function printRemainingSteps({ printNote }: Context, { remaining, warnings }: TopicExpansion): void {
  for (const step of new Set(warnings)) printNote(`warning: ${step}`);
  for (const step of remaining) printNote(`mqadmin: a step remains: ${step}`);
}

export const allowUnread = flag('--allow-unread', 'remove read queues at once, and give up their unread messages');

/**
 * Checks the queue counts for all masters before any of them is changed. A master whose settings could not be read is
 * left out; it fails by itself when the change awaits its plan.
 * @param plans the changes at each master
 * @param confirm awaited if they are in order, before anything is changed
 * @throws BatonError HIDES_MESSAGES
 */
export async function checkQueueCounts(
  { admin, printNote }: Context,
  plans: readonly Promise<QueueChange | readonly QueueChange[]>[],
  allowsUnread: boolean,
  confirm: () => Promise<void>,
): Promise<void> {
  const resize = admin.queueResize({ allowsUnread, howToAllow: 'pass --allow-unread' });
  const settled = await Promise.allSettled(plans);
  await resize.prepare(
    settled.flatMap((plan) => (plan.status === 'fulfilled' ? plan.value : [])),
    confirm,
  );
  for (const warning of resize.warnings) printNote(`warning: ${warning}`);
}

/** Tells the operator why a master has more read queues than were asked for. */
export async function printDraining(
  { admin, printNote }: Context,
  { master, before, after }: QueueChange,
): Promise<void> {
  if (after.readQueueNums >= (before?.readQueueNums ?? 0)) return;
  // The change itself has succeeded, whether or not this can be read.
  const stored = await admin.topics.config(master.address, after.topicName).catch(() => after);
  if (stored.readQueueNums <= after.readQueueNums) return;
  printNote(
    `${after.topicName} keeps ${stored.readQueueNums} read queues at ${master.address} until the removed ones have been read`,
  );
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
