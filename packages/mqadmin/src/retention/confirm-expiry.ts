import type { ExpiryPreview } from '@batonmq/admin';
import { mapLimited, reserveHoursAfter, reserveHoursOf, type QueueChange } from '@batonmq/admin/internals';
import type { Context } from '../cli/subcommand';
import { counted } from '../output/counted';

type AttributeChanges = Readonly<Record<string, string>> | undefined;

function expiryText({ brokerName, topic, hours, messages, unread, problem }: ExpiryPreview): string {
  const age = `older than ${hours === undefined ? "the broker's retention" : `${hours} h`}`;
  const place = `${topic} on ${brokerName}`;
  if (messages === undefined) return `${place}: the messages ${age} could not be counted: ${problem}`;
  const reading = unread === undefined ? `unknown how many are unread: ${problem}` : `up to ${unread} unread`;
  return `${place}: ${counted(messages, 'message')} ${age} to delete, ${unread === 0 ? 'none unread' : reading}`;
}

/**
 * Prints the previews, also where nobody is asked for a confirmation.
 * @returns the action to confirm, if there is one
 */
export function showDeletions({ printNote }: Context, deletions: readonly ExpiryPreview[]): string[] {
  if (deletions.length === 0) return [];
  for (const deletion of deletions) printNote(expiryText(deletion));
  const total = deletions.reduce((sum, { messages }) => sum + (messages ?? NaN), 0);
  return [`delete ${Number.isNaN(total) ? 'an unknown number of messages' : counted(total, 'message')}`];
}

/**
 * Asks for a confirmation if a change of topics shortens a retention, and so deletes messages. A dry run ends here.
 * @param what the whole change, as an action
 * @param plans the changes at each master. One that has failed fails the change at its master too
 * @throws Declined
 */
export async function confirmRetention<Change extends QueueChange>(
  context: Context,
  what: string,
  plans: readonly Promise<Change | readonly Change[]>[],
  attributeChangesIn: (change: Change) => AttributeChanges,
): Promise<void> {
  const settled = await (context.isDryRun ? Promise.all(plans) : Promise.all(plans.map((one) => one.catch(() => []))));
  const previews = await mapLimited(settled.flat() as Change[], async (change) => {
    const present = change.before?.attributes;
    const hours = reserveHoursAfter(present, attributeChangesIn(change));
    if (change.before === undefined || hours === reserveHoursOf(present)) return [];
    const { master, after } = change;
    const named = { ...master, brokerName: master.brokerName || master.address };
    return (await context.admin.retention.preview(named, after.topicName, hours)) ?? [];
  });
  const deleting = showDeletions(context, previews.flat());
  if (deleting.length > 0 || context.isDryRun) await context.confirmAction(what, ...deleting);
}
