import { ClientError, succeeded } from '@batonmq/cluster-client';
import type { DiagnosticsReport } from '@batonmq/host';
import { DEFAULT_TOPIC } from '@batonmq/message';
import { Requests, readDiagnostics } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import type { AdminRpc } from './admin-rpc';
import { suggestedCommand } from './doctor/with-name-servers';
import { releaseOf, type Release } from './release';

/** The brokers and clusters registered with a name server. */
export interface ClusterInfo {
  /** brokerName → broker id → address */
  readonly brokers: ReadonlyMap<string, ReadonlyMap<number, string>>;
  /** cluster → broker names */
  readonly clusters: ReadonlyMap<string, readonly string[]>;
  /** What the responding server runs; absent if it is RocketMQ's. */
  readonly release?: Release;
  /** Only from a BatonMQ proxy: by limit, how long ago that proxy last reached it. */
  readonly limitReachedAgoMs?: Readonly<Record<string, number>>;
  /** Only from a BatonMQ server: when one of its certificates expires, in epoch ms, if that is within two weeks. */
  readonly certificateExpiresMs?: number;
  /** Only from a BatonMQ proxy: the port on which it serves gRPC. */
  readonly grpcPort?: number;
  /** Only from a BatonMQ server, and on request: its configuration warnings and a summary of its log. */
  readonly diagnostics?: DiagnosticsReport;
  /**
   * Only from a BatonMQ name server: by broker name, the masters whose route another broker has. `isClaiming` means
   * that it has registered since, and so was running beside that broker.
   */
  readonly displacedMasters?: Readonly<Record<string, readonly { address: string; isClaiming: boolean }[]>>;
}

/** A registered broker. `address` is `host:port`. */
export interface BrokerLocation {
  readonly cluster: string;
  readonly brokerName: string;
  /** 0 is the master. */
  readonly brokerId: number;
  readonly address: string;
}

/** Selects brokers by address, cluster or broker name. An empty selector matches all. */
export interface BrokerSelector {
  readonly address?: string | undefined;
  readonly cluster?: string | undefined;
  readonly brokerName?: string | undefined;
}

/** Fetches the registered brokers and clusters from one name server. */
export async function clusterInfo(rpc: AdminRpc, nameServer?: string, withDiagnostics?: true): Promise<ClusterInfo> {
  const header = { withRelease: true, withDiagnostics };
  const body =
    nameServer === undefined
      ? await rpc.nameServerJson('the cluster info', Requests.GetBrokerClusterInfo, header)
      : await rpc.json(nameServer, 'the cluster info', Requests.GetBrokerClusterInfo, header);

  const brokers = Object.entries(body.brokerAddrTable).map(([name, data]): [string, Map<number, string>] => [
    name,
    new Map(Object.entries(data.brokerAddrs).map(([id, address]) => [Number(id), address])),
  ]);
  const { clusterAddrTable, limitReachedAgoMs, certificateExpiresMs, displacedMasters, grpcPort, batonmqDiagnostics } =
    body;
  const clusters = new Map(Object.entries(clusterAddrTable));
  const release = releaseOf(body);

  return {
    brokers: new Map(brokers),
    clusters,
    ...(grpcPort !== undefined && { grpcPort }),
    ...(batonmqDiagnostics !== undefined && { diagnostics: readDiagnostics(batonmqDiagnostics) }),
    ...(release && { release }),
    ...(displacedMasters && { displacedMasters }),
    ...(limitReachedAgoMs && { limitReachedAgoMs }),
    ...(certificateExpiresMs !== undefined && { certificateExpiresMs }),
  };
}

export function locationsOf({ clusters, brokers }: ClusterInfo): BrokerLocation[] {
  return [...clusters].flatMap(([name, members]) =>
    members.flatMap((member) =>
      [...(brokers.get(member) ?? [])].map(([brokerId, at]) => ({
        cluster: name,
        brokerName: member,
        brokerId,
        address: at,
      })),
    ),
  );
}

/** The brokers in a topic's route; none if it has no route. @throws ClientError REQUEST_FAILED, NO_NAME_SERVER */
export async function routedBrokers(rpc: AdminRpc, topic: string): Promise<BrokerLocation[]> {
  const { response, route } = await rpc.session.nameServers.routeResponse({ topic });
  if (response.code !== ResponseCode.TOPIC_NOT_EXIST) succeeded(response, `the route of ${topic}`);
  return (route?.brokerDatas ?? []).flatMap(({ cluster = '', brokerName, brokerAddrs }) =>
    Object.entries(brokerAddrs).map(([id, address]) => ({ cluster, brokerName, brokerId: Number(id), address })),
  );
}

/**
 * A user with rights only on some topics or groups may not list the brokers, but finds them in routes. Each broker has
 * a topic with its cluster's name, and by default the template topic, whose route every user may read.
 */
function visibleBrokers(rpc: AdminRpc, selector: BrokerSelector, topic: string | undefined): Promise<BrokerLocation[]> {
  const inRoutes = async (): Promise<BrokerLocation[] | undefined> => {
    const cluster = selector.cluster ?? (rpc.cluster || undefined);
    const names = [topic, cluster, DEFAULT_TOPIC].filter((one) => one !== undefined);
    const routes = await Promise.all(names.map((name) => routedBrokers(rpc, name).catch(() => [])));
    // Without a selection, the template topic's route would add other clusters, which do not know this user.
    const isSelective = cluster !== undefined || selector.address !== undefined;
    const listed = isSelective ? routes.flat() : (routes.find((route) => route.length > 0) ?? []);
    const routed = new Map(listed.map((one) => [one.address, one]));
    return routed.size > 0 || selector.address !== undefined ? [...routed.values()] : undefined;
  };
  return rpc.denials.orNarrower('brokers', async () => locationsOf(await clusterInfo(rpc)), inRoutes);
}

/**
 * Lists the matching brokers, sorted by name and id.
 * @param topic the result may be limited to the brokers that have this topic
 * @throws ClientError NOT_FOUND, listing the known names
 */
export async function findBrokers(rpc: AdminRpc, selector: BrokerSelector, topic?: string): Promise<BrokerLocation[]> {
  const { address, cluster, brokerName } = selector;
  const brokers = await visibleBrokers(rpc, selector, topic);
  const selected = brokers.filter(
    (one) =>
      (address === undefined || one.address === address) &&
      (cluster === undefined || one.cluster === cluster) &&
      (brokerName === undefined || one.brokerName === brokerName),
  );

  // Allow unregistered addresses, such as a VIP channel port or a broker that is still starting.
  if (selected.length === 0 && address !== undefined) {
    const actual = brokers.find((one) => one.address === address)?.cluster ?? cluster;
    if (cluster !== undefined && actual !== cluster) {
      throw new ClientError('NOT_FOUND', `${address} is in the cluster ${actual}, not in ${cluster}`);
    }
    return [{ cluster: cluster ?? '', brokerName: brokerName ?? '', brokerId: 0, address }];
  }

  if (brokers.length === 0) {
    const which = rpc.cluster ? `broker of the cluster ${rpc.cluster}` : 'broker';
    throw new ClientError('NOT_FOUND', `no ${which} is registered with the name server`, {
      hint: `run ${suggestedCommand(['doctor'], rpc.session.nameServers.all)}`,
    });
  }
  if (selected.length === 0) {
    const wanted = brokerName === undefined ? `cluster ${cluster ?? ''} with a broker` : `broker ${brokerName}`;
    const known = new Set(brokers.map((one) => (brokerName === undefined ? one.cluster : one.brokerName)));
    throw new ClientError('NOT_FOUND', `there is no ${wanted}; there are: ${[...known].join(', ')}`);
  }

  return selected.sort((a, b) => compare(a.brokerName, b.brokerName) || a.brokerId - b.brokerId);
}

/**
 * Lists the matching masters; a broker selected by address may have any role.
 * @param topic as for `findBrokers`
 * @throws ClientError NOT_FOUND
 */
export async function mastersOf(rpc: AdminRpc, selector: BrokerSelector, topic?: string): Promise<BrokerLocation[]> {
  const locations = await findBrokers(rpc, selector, topic);
  if (selector.address !== undefined) return locations;
  const masters = locations.filter(({ brokerId }) => brokerId === 0);
  const served = new Set(masters.map(({ brokerName }) => brokerName));
  for (const { brokerName } of locations) if (!served.has(brokerName)) rpc.skippedGroups.add(brokerName);
  if (masters.length > 0) return masters;
  throw new ClientError('NOT_FOUND', `none of ${locations.map((one) => one.brokerName).join(', ')} has a master now`);
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
