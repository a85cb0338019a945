import { mergeCoverages } from '@batonmq/admin/internals';
import { codeOf } from '@batonmq/host';
import { silentControllers } from '../cli/silent-controllers';
import type { Context } from '../cli/subcommand';

/**
 * Names the replica groups that are entirely down. They are in no route, so a listing of a topic would look whole.
 * @returns whether there is one, or may be one
 */
export async function noteUnreadGroups(
  { admin, printNote }: Context,
  topic: string,
  clusters: readonly string[],
): Promise<boolean> {
  const coverage = mergeCoverages(await Promise.all(clusters.map((cluster) => admin.coverageOf(cluster))));
  const queues = await admin.messages
    .queues(topic)
    .catch((error: unknown) => (codeOf(error) === 'NO_ROUTE' ? [] : Promise.reject(error)));
  const read = new Set(queues.map(({ brokerName }) => brokerName));
  const missed = coverage.missed.filter((brokerName) => !read.has(brokerName));
  const { inventory } = coverage;
  if (inventory.kind === 'failed') printNote(silentControllers(inventory.problem));
  if (missed.length === 0) return inventory.kind === 'failed';
  printNote(
    `mqadmin: any messages on ${missed.join(', ')} are missing: no master is registered (repeat the command when there is one)`,
  );
  return true;
}
