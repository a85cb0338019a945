import { textOf, type DiagnosticsReport } from '@batonmq/host';
import { readDiagnostics } from '@batonmq/protocol';
import type { AdminApis } from '../admin-apis';
import { mapLimited } from '../concurrency';
import type { Reachability } from '../views/reachability';
import type { ServerReport, Snapshot, Values } from './snapshot';

type Source = () => DiagnosticsReport | undefined | Promise<DiagnosticsReport>;

/** What a broker has told the controllers before it exited. */
const FOREIGN_STORE: DiagnosticsReport = {
  config: [
    { kind: 'doubtful', text: 'brokerClusterName or brokerName is not that of the store, so the broker has exited' },
  ],
  log: [],
  rejections: [],
};

const diagnosticsIn = (status: Values | undefined) => readDiagnostics(status?.get('batonmqDiagnostics'));

/** Takes each server's report from the responses in the snapshot, and asks the servers that are not in the routes. */
export function collectServerReports(
  admin: AdminApis,
  reach: Reachability,
  cluster: Snapshot,
  foreignStores: readonly string[] = [],
): Promise<ServerReport[]> {
  const { nameServers, controllers, proxies, brokers, unlisted } = cluster;
  const sources = new Map<string, Source>();
  for (const { address, info } of [...nameServers, ...proxies]) sources.set(address, () => info?.diagnostics);
  for (const { address, metadata } of controllers) {
    sources.set(address, () => readDiagnostics(metadata?.batonmqDiagnostics));
  }

  for (const { address, status } of [...brokers, ...unlisted]) {
    sources.set(address, () => diagnosticsIn(status));
    const containerPort = status?.get('containerPort');
    if (containerPort === undefined) continue;
    const container = address.replace(/:\d+$/, `:${containerPort}`);
    sources.set(container, () => reach.promptly(admin.brokers.containerDiagnostics(container)));
  }

  for (const address of runningBrokers(cluster)) {
    if (!sources.has(address)) {
      sources.set(address, () => reach.promptly(admin.brokers.status(address)).then(diagnosticsIn));
    }
  }
  for (const { brokerAddress: address } of replicasOf(cluster)) {
    if (!sources.has(address) && foreignStores.includes(address)) sources.set(address, () => FOREIGN_STORE);
  }

  return mapLimited(sources, async ([address, read]) => {
    try {
      const { config = [], log = [], rejections = [] } = (await read()) ?? {};
      return { address, config, log, rejections };
    } catch (error) {
      return { address, config: [], log: [], rejections: [], problem: textOf(error) };
    }
  });
}

const replicasOf = ({ replicaGroups }: Snapshot) =>
  [...(replicaGroups?.values() ?? [])].flatMap(({ inSync, notInSync }) => [...inSync, ...notInSync]);

function runningBrokers(cluster: Snapshot): string[] {
  const { cutOff, displacedMasters = [] } = cluster;
  const living = replicasOf(cluster)
    .filter(({ alive }) => alive)
    .map(({ brokerAddress }) => brokerAddress);
  return [...living, ...cutOff, ...displacedMasters.map(({ address }) => address)];
}
