import { standardRequests } from '@batonmq/protocol';
import { onlyForChanges } from '@batonmq/protocol/internals';
import type { RemotingCommand } from '@batonmq/remoting';

/** A replica group, as a controller knows it. */
export interface ControlledGroup {
  readonly clusterName: string;
  readonly brokerName: string;
  readonly masterAddress?: string | undefined;
}

/**
 * The clusters that a request to a controller can change: none for a query, and all unless it names a group. The
 * cluster in a header is only a claim, because handlers find a group by its name alone.
 * @throws RemotingError FIELD_MISSING
 */
export function affectedClusters(request: RemotingCommand, groups: readonly ControlledGroup[]): string[] {
  const type = standardRequests.get(request.code);
  if (type !== undefined && !onlyForChanges(type.permissions)) return [];
  const header = (type?.header.of(request) ?? {}) as Partial<ControlledGroup>;
  // The requests of nodes set the addresses to which the controller sends its own, which can be any cluster's brokers.
  const named = type?.nodesOnly ? undefined : groups.find(({ brokerName }) => brokerName === header.brokerName);
  // A group that is unknown here may be about to be adopted, and belong to any cluster.
  const clusters = (named === undefined ? groups : [named]).map(({ clusterName }) => clusterName);
  return header.clusterName ? [...clusters, header.clusterName] : clusters;
}
