import { parseAddress, textOf, type Host } from '@batonmq/host';
import { mapLimited } from '../../concurrency';
import { finding, type Check } from '../finding';
import { shortList } from '../short-list';
import type { BrokerSnapshot, ReplicationPort, Snapshot } from '../snapshot';

const CONNECT_MS = 2000;
/** Behind a firewall every attempt takes its whole time, which must not add up in a large cluster. */
const CONCURRENCY = 256;

/**
 * Connects to the replication port of each replica that can become the master of others. Slaves listen there too, but
 * nothing else connects to a slave's port until that slave is elected.
 */
export function tryReplicationPorts(
  { network }: Pick<Host, 'network'>,
  brokers: readonly BrokerSnapshot[],
): Promise<ReplicationPort[]> {
  const replicas = brokers.filter(({ config }) => config?.get('enableControllerMode') === 'true');
  const electable = replicas.filter(
    (one) =>
      one.config?.get('asyncLearner') !== 'true' &&
      replicas.some((other) => other !== one && other.brokerName === one.brokerName),
  );
  const connect = async (replica: BrokerSnapshot): Promise<ReplicationPort> => {
    const { address, brokerName } = replica;
    const { host, port } = replicationAddressOf(replica);
    const tried = { address, brokerName, haAddress: `${host}:${port}` };
    try {
      const connection = await network.connect({ host, port, timeoutMs: CONNECT_MS });
      connection.destroy();
      return tried;
    } catch (error) {
      return { ...tried, problem: textOf(error) };
    }
  };
  return mapLimited(electable, connect, CONCURRENCY);
}

/** The default port follows listenPort, and does not appear in the configuration. */
function replicationAddressOf({ address, config }: BrokerSnapshot): { host: string; port: number } {
  const own = parseAddress(address);
  const listenPort = Number(config?.get('listenPort')) || (own?.port ?? 0);
  return {
    host: config?.get('brokerIP2') || (own?.host ?? ''),
    port: Number(config?.get('haListenPort')) || listenPort + 1,
  };
}

/** A firewall may admit only the replicas of a group, so a failure counts only if another port of that group works. */
const reachedGroups = ({ replicationPorts = [] }: Snapshot): Set<string> =>
  new Set(replicationPorts.filter(({ problem }) => problem === undefined).map(({ brokerName }) => brokerName));

export const closedReplicationPorts: Check = (cluster) => {
  const reached = reachedGroups(cluster);
  return (cluster.replicationPorts ?? []).flatMap(({ address, brokerName: name, haAddress, problem }) =>
    problem === undefined || !reached.has(name)
      ? []
      : [finding('replication-port-closed', `replication port of ${address}`, { address, name, haAddress, problem })],
  );
};

export const unknownReplicationPorts: Check = (cluster) => {
  const reached = reachedGroups(cluster);
  const tried = new Set(cluster.replicationPorts?.map(({ brokerName }) => brokerName));
  const names = [...tried.difference(reached)];
  return names.length === 0 ? [] : [finding('replication-ports-unknown', 'ports', { names: shortList(names) })];
};
