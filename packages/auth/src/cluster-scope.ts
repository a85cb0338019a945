import { Requests, standardRequests, onlyForChanges } from '@batonmq/protocol';
import type { RemotingCommand } from '@batonmq/remoting';
import type { Account } from './directory';

/** A replica group, as a controller or name server knows it. */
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
export function changedAtController(request: RemotingCommand, groups: readonly ControlledGroup[]): string[] {
  const type = standardRequests.get(request.code);
  if (type !== undefined && !onlyForChanges(type.permissions)) return [];
  const header = (type?.header.of(request) ?? {}) as Partial<ControlledGroup>;
  // The requests of nodes set the addresses to which the controller sends its own, which can be any cluster's brokers.
  const named = type?.nodesOnly ? undefined : groups.find(({ brokerName }) => brokerName === header.brokerName);
  // A group that is unknown here may be about to be adopted, and belong to any cluster.
  const clusters = (named === undefined ? groups : [named]).map(({ clusterName }) => clusterName);
  return header.clusterName ? [...clusters, header.clusterName] : clusters;
}

/** What access control needs of its name server. */
export interface GuardedNameServer {
  /** The registered groups; with a topic, those that have it. */
  groups(topic?: string): readonly ControlledGroup[];
}

/**
 * The registered clusters that a request to a name server can change: none for a query, and all unless it is about one
 * group or topic. A registration counts for all, because it can give any topic a route to the new broker.
 * @throws RemotingError FIELD_MISSING
 */
export function changedAtNameServer(request: RemotingCommand, server: GuardedNameServer): string[] {
  const type = standardRequests.get(request.code);
  if (type !== undefined && !onlyForChanges(type.permissions)) return [];
  return changedGroups(request, server).map(({ clusterName }) => clusterName);
}

function changedGroups(request: RemotingCommand, server: GuardedNameServer): readonly ControlledGroup[] {
  switch (request.code) {
    case Requests.WipeWritePermOfBroker.code:
    case Requests.AddWritePermOfBroker.code: {
      const { brokerName } = Requests.WipeWritePermOfBroker.header.of(request);
      return server.groups().filter((group) => group.brokerName === brokerName);
    }
    case Requests.DeleteTopicInNamesrv.code: {
      const { topic, clusterName } = Requests.DeleteTopicInNamesrv.header.of(request);
      return clusterName ? server.groups().filter((group) => group.clusterName === clusterName) : server.groups(topic);
    }
    case Requests.PutKvConfig.code:
    case Requests.DeleteKvConfig.code: {
      const { namespace, key } = Requests.DeleteKvConfig.header.of(request);
      return server.groups(namespace === 'ORDER_TOPIC_CONFIG' ? key : undefined);
    }
    default:
      return server.groups();
  }
}

/**
 * Authorizes a request on a node that several clusters share. Only the accounts with the signer's name and password
 * count. A change needs the permission of each cluster that it affects, and a query that of any cluster.
 * @param signer the first of the alternatives that matches the signature
 * @param changedClusters called only for a permitted request, because it throws if the header is malformed
 * @param denialFor why one account may not send the request; undefined if it may
 */
export function denialAcrossClusters<Denial>(
  signer: Account,
  changedClusters: () => readonly string[],
  denialFor: (account: Account) => Denial | undefined,
): Denial | string | undefined {
  const denials = new Map<string | undefined, Denial | undefined>();
  for (let one: Account | undefined = signer; one !== undefined; one = one.alternative) {
    if (one.user.password === signer.user.password) denials.set(one.cluster, denialFor(one));
  }
  if (![...denials.values()].includes(undefined)) return denials.get(signer.cluster);
  for (const cluster of changedClusters()) {
    if (!denials.has(cluster)) return `it also needs a user of the cluster "${cluster}", or the cluster credentials`;
    const denial = denials.get(cluster);
    if (denial !== undefined) return denial;
  }
  return undefined;
}
