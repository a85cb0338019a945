import type { AdminApis } from '../admin-apis';
import { locationsOf } from '../cluster';
import { isNotAdmitted } from '../errors';
import type { Reachability } from './reachability';

/**
 * The broker names of each cluster. All name servers are asked, because one that has just started knows only some.
 * @throws ClientError REQUEST_FAILED if none lists a broker, and one denies the request
 */
export async function registeredClusters(
  { nameServers }: AdminApis,
  reach: Reachability,
): Promise<Map<string, Set<string>>> {
  const answers = await Promise.allSettled(
    nameServers.addresses.map((address) => reach.promptly(nameServers.clusterInfo(address))),
  );
  const locations = answers.flatMap((answer) => (answer.status === 'fulfilled' ? locationsOf(answer.value) : []));
  const denial = answers.filter((answer) => answer.status === 'rejected').find(({ reason }) => isNotAdmitted(reason));
  if (locations.length === 0 && denial !== undefined) throw denial.reason;
  const clusters = new Map<string, Set<string>>();
  for (const { cluster, brokerName } of locations) {
    clusters.set(cluster, (clusters.get(cluster) ?? new Set<string>()).add(brokerName));
  }
  return clusters;
}
