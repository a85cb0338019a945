import { parseAddress } from '@batonmq/host';
import { isLoopback } from '@batonmq/host/internals';
import { placeOf, type Place } from '../../placement/place';
import { finding, type Check, type Finding } from '../finding';
import type { Snapshot } from '../snapshot';

const DOMAINS = ['machine', 'zone'] as const;

/** A cluster that no other machine can reach is for development, and is meant to be on one machine. */
const isOnLoopback = ({ brokers, controllers }: Snapshot): boolean =>
  [...brokers, ...controllers].every(({ address }) => isLoopback(parseAddress(address)?.host ?? ''));

/** The machine, or else the zone, that holds at least `count` of the places, as in `the zone eu-1a`. */
function domainWith(count: number, places: readonly Place[]): string | undefined {
  for (const domain of DOMAINS) {
    const names = places.flatMap((place) => place[domain] ?? []);
    const name = names.find((one) => names.filter((other) => other === one).length >= count);
    if (name !== undefined) return `the ${domain} ${name}`;
  }
  return undefined;
}

/** Reports SyncStateSets that are entirely on one machine or in one zone. */
export const replicaPlacement: Check = (cluster) => {
  if (isOnLoopback(cluster)) return [];
  const { replicaGroups, brokers } = cluster;
  const configs = new Map(brokers.map(({ address, config }) => [address, config]));
  return [...(replicaGroups ?? [])].flatMap(([name, { inSync }]): Finding[] => {
    const places = inSync.map(({ brokerAddress }) => placeOf(brokerAddress, configs.get(brokerAddress)));
    const domain = domainWith(inSync.length, places);
    if (domain === undefined) return [];
    return [finding('replicas-together', `placement of ${name}`, { domain, name })];
  });
};

/** Reports a machine or zone without which too few controllers are left to elect masters. */
export const controllerPlacement: Check = (cluster) => {
  if (isOnLoopback(cluster)) return [];
  const { controllers } = cluster;
  const usesEtcd = controllers.some(({ metadata }) => metadata?.consensus === 'etcd');
  const needed = usesEtcd ? 1 : Math.floor(controllers.length / 2) + 1;
  const places = controllers.map(({ address, config }) => placeOf(address, config));
  const domain = domainWith(controllers.length - needed + 1, places);
  if (domain === undefined) return [];
  return [
    finding(usesEtcd ? 'etcd-controllers-together' : 'controllers-together', 'placement of the controllers', {
      domain,
    }),
  ];
};
