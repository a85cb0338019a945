import type { AdminApis } from '../admin-apis';
import { locationsOf } from '../cluster';
import { isNotAdmitted } from '../errors';
import type { Reachability } from './reachability';

/**
 * The broker names of each cluster. All name servers are asked, because one that has just started knows only some.
 * @throws ClientError REQUEST_FAILED if none lists a broker, and one denies the request
 */
export async function registeredClusters(
  { nameServers, brokers }: AdminApis,
  reach: Reachability,
): Promise<Map<string, Set<string>>> {
  const answers = await Promise.allSettled(
    nameServers.addresses.map((address) => reach.promptly(nameServers.clusterInfo(address))),
  );
  const listed = answers.flatMap((answer) => (answer.status === 'fulfilled' ? locationsOf(answer.value) : []));
  const denial = answers.filter((answer) => answer.status === 'rejected').find(({ reason }) => isNotAdmitted(reason));
  // A user with rights only on some topics and groups finds the brokers in a route.
  const locations =
    listed.length === 0 && denial !== undefined
      ? await brokers.find().catch(() => Promise.reject(denial.reason))
      : listed;
  const clusters = new Map<string, Set<string>>();
  for (const { cluster, brokerName } of locations) clusters.getOrInsert(cluster, new Set()).add(brokerName);
  return clusters;
}
