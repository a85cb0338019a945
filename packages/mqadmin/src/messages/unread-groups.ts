import { codeOf } from '@batonmq/host';
import type { Context } from '../cli/subcommand';

/**
 * Names the replica groups that are entirely down. They are in no route, so a listing of a topic would look whole.
 * @returns whether there is one
 */
export async function noteUnreadGroups(
  { admin, printNote }: Context,
  topic: string,
  clusters: readonly string[],
): Promise<boolean> {
  const coverages = await Promise.all(clusters.map((cluster) => admin.coverageOf(cluster)));
  const queues = await admin.messages
    .queues(topic)
    .catch((error: unknown) => (codeOf(error) === 'NO_ROUTE' ? [] : Promise.reject(error)));
  const read = new Set(queues.map(({ brokerName }) => brokerName));
  const missed = coverages.flatMap((one) => one.missed).filter((brokerName) => !read.has(brokerName));
  const problem = coverages.find(({ isFault }) => isFault)?.problem;
  if (problem !== undefined) {
    printNote(`warning: a replica group may be missing, because the controllers could not be asked: ${problem}`);
  }
  if (missed.length === 0) return false;
  printNote(
    `mqadmin: any messages on ${missed.join(', ')} are missing: no master is registered (repeat the command when there is one)`,
  );
  return true;
}
