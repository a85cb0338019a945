import { brokerReleaseOf, releaseOf, type Release } from '../../release';
import { finding, type Check, type Finding } from '../finding';
import { shortList } from '../short-list';
import type { Snapshot } from '../snapshot';

/** The servers that run one release. */
export interface ReleaseUse {
  /** Undefined for RocketMQ's servers. */
  readonly release: Release | undefined;
  /** `host:port` of each. */
  readonly addresses: readonly string[];
}

/** Groups the servers that have responded by their release, the rarest first: that is where one was forgotten. */
export function releasesOf({ nameServers, controllers, brokers, proxies }: Snapshot): ReleaseUse[] {
  const servers = [
    ...[...nameServers, ...proxies].map(({ address, info }) => info && { address, release: info.release }),
    ...controllers.map(({ address, metadata }) => metadata && { address, release: releaseOf(metadata) }),
    ...brokers.map(({ address, status }) => status && { address, release: brokerReleaseOf(status) }),
  ];
  const uses = new Map<string, { release: Release | undefined; addresses: string[] }>();
  for (const { address, release } of servers.filter((server) => server !== undefined)) {
    uses.getOrInsert(nameOf(release), { release, addresses: [] }).addresses.push(address);
  }
  return [...uses.values()].sort((a, b) => a.addresses.length - b.addresses.length);
}

const nameOf = (release: Release | undefined): string =>
  release === undefined ? 'RocketMQ' : `BatonMQ ${release.version} (format version ${release.formatVersion})`;

/** A warning only, because every rolling upgrade and migration passes through this state. */
export const mixedReleases: Check = (snapshot) => {
  const uses = releasesOf(snapshot);
  if (uses.length < 2) return [];
  const releases = uses.map(({ release, addresses }) => `${nameOf(release)}: ${shortList(addresses)}`).join('; ');
  return [finding('releases-mixed', 'releases', { releases })];
};

/** Reports slaves that cannot read what their master has written, and therefore do not replicate. */
export const unknownFormats: Check = ({ brokers }) => {
  const masters = new Map(brokers.filter(({ brokerId }) => brokerId === 0).map((one) => [one.brokerName, one]));
  return brokers.flatMap(({ brokerName: name, brokerId: id, address, status }): Finding[] => {
    const release = status && brokerReleaseOf(status);
    const format = Number(masters.get(name)?.status?.get('batonmqStoreFormat') ?? 0);
    if (id === 0 || release === undefined || format <= release.formatVersion) return [];
    const values = { name, address, format, release: release.version, known: release.formatVersion };
    return [finding('format-unknown', `format of ${address}`, values, [`replica ${name}/${id}`])];
  });
};
