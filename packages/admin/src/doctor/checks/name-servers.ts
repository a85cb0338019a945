import { finding, type Check } from '../finding';
import type { NameServerSnapshot, Snapshot } from '../snapshot';

const brokersOf = ({ info }: NameServerSnapshot): string[] =>
  [...(info?.brokers ?? [])].flatMap(([name, members]) =>
    [...members].map(([id, address]) => `${name}:${id}=${address}`),
  );

/** Nothing is known about the registered brokers then, so no check may call one missing. */
export const hasNoNameServer = ({ nameServers }: Snapshot): boolean =>
  nameServers.length > 0 && nameServers.every(({ problem }) => problem !== undefined);

/** Reports name servers that are unreachable or lack brokers that others have. */
export const nameServersAgree: Check = (snapshot) => {
  const { nameServers, nameServerList } = snapshot;
  if (hasNoNameServer(snapshot)) {
    return [finding('name-servers-down', 'name servers', { nameServerList, problem: nameServers[0]?.problem ?? '' })];
  }
  const unreachable = nameServers
    .filter(({ problem }) => problem !== undefined)
    .map(({ address, problem }) =>
      finding('name-server-down', `name server ${address}`, {
        nameServer: address,
        problem: problem ?? '',
        port: address.split(':').at(-1) ?? '',
      }),
    );
  const reachable = nameServers.filter(({ info }) => info !== undefined);
  const all = new Set(reachable.flatMap(brokersOf));
  const partial = reachable.flatMap((one) => {
    const missing = [...all.difference(new Set(brokersOf(one)))];
    if (missing.length === 0) return [];
    return [
      finding('routes-differ', `routes of ${one.address}`, { nameServer: one.address, missing: missing.join(', ') }),
    ];
  });
  return [...unreachable, ...partial];
};
