import { ClientError } from '@batonmq/cluster-client';
import { Requests } from '@batonmq/protocol';
import type { AdminRpc } from './admin-rpc';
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
export async function clusterInfo(rpc: AdminRpc, nameServer?: string): Promise<ClusterInfo> {
  const body =
    nameServer === undefined
      ? await rpc.nameServerJson('the cluster info', Requests.GetBrokerClusterInfo, { withRelease: true })
      : await rpc.json(nameServer, 'the cluster info', Requests.GetBrokerClusterInfo, { withRelease: true });
  const brokers = Object.entries(body.brokerAddrTable).map(([name, data]): [string, Map<number, string>] => [
    name,
    new Map(Object.entries(data.brokerAddrs).map(([id, address]) => [Number(id), address])),
  ]);
  const { clusterAddrTable, limitReachedAgoMs, certificateExpiresMs } = body;
  const clusters = new Map(Object.entries(clusterAddrTable));
  const release = releaseOf(body);
  return {
    brokers: new Map(brokers),
    clusters,
    ...(release && { release }),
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

/**
 * Lists the matching brokers, sorted by name and id.
 * @throws ClientError NOT_FOUND, listing the known names
 */
export async function findBrokers(
  rpc: AdminRpc,
  { address, cluster, brokerName }: BrokerSelector,
): Promise<BrokerLocation[]> {
  const { clusters, brokers } = await clusterInfo(rpc);
  const selected = locationsOf({ clusters, brokers }).filter(
    (one) =>
      (address === undefined || one.address === address) &&
      (cluster === undefined || one.cluster === cluster) &&
      (brokerName === undefined || one.brokerName === brokerName),
  );
  // Allow unregistered addresses, such as a VIP channel port or a broker that is still starting.
  if (selected.length === 0 && address !== undefined) {
    return [{ cluster: cluster ?? '', brokerName: brokerName ?? '', brokerId: 0, address }];
  }
  if (brokers.size === 0) {
    const which = rpc.cluster ? `broker of the cluster ${rpc.cluster}` : 'broker';
    throw new ClientError('NOT_FOUND', `no ${which} is registered with the name server`, {
      hint: 'run mqadmin doctor',
    });
  }
  if (selected.length === 0) {
    const wanted = brokerName === undefined ? `cluster ${cluster ?? ''}` : `broker ${brokerName}`;
    const known = brokerName === undefined ? [...clusters.keys()] : [...brokers.keys()];
    throw new ClientError('NOT_FOUND', `there is no ${wanted} with a broker; there are: ${known.join(', ') || 'none'}`);
  }
  return selected.sort((a, b) => compare(a.brokerName, b.brokerName) || a.brokerId - b.brokerId);
}

/**
 * Lists the matching masters; a broker selected by address may have any role.
 * @throws ClientError NOT_FOUND
 */
export async function mastersOf(rpc: AdminRpc, selector: BrokerSelector): Promise<BrokerLocation[]> {
  const locations = await findBrokers(rpc, selector);
  if (selector.address !== undefined) return locations;
  const masters = locations.filter(({ brokerId }) => brokerId === 0);
  if (masters.length > 0) return masters;
  throw new ClientError('NOT_FOUND', `none of ${locations.map((one) => one.brokerName).join(', ')} has a master now`);
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
