import { ClientError } from '@batonmq/cluster-client';
import { splitAddresses } from '@batonmq/host/internals';
import type { AdminApis } from '../admin-apis';
import { mapLimited } from '../concurrency';
import type { DoctorOptions, DoctorReport } from './doctor';

/** The result of one cluster's health check. */
export interface ClusterReport extends DoctorReport {
  /** Absent if only one cluster was checked. */
  readonly cluster?: string;
}

interface Client extends AdminApis {
  registeredClusters(): Promise<Map<string, Set<string>>>;
  doctor(options: DoctorOptions): Promise<DoctorReport>;
  stop(): Promise<void>;
}

/** Without `controllers`, those in the configuration of the cluster's brokers are used. */
interface Scope {
  readonly cluster?: string;
  readonly controllers: string;
}

interface Deps {
  readonly admin: Client;
  /** The controllers that the caller has given. */
  readonly controllers: string | undefined;
  open(scope: Scope): Client;
}

interface Cluster {
  readonly brokerNames: Set<string>;
  controllers: string;
}

/** Failed lookups are ignored in this file, because the checks repeat them and report the failures. */
export async function diagnoseEach(deps: Deps, options: DoctorOptions): Promise<ClusterReport[]> {
  const { admin } = deps;
  const registered = await admin.registeredClusters().catch(() => undefined);
  if (registered === undefined || registered.size < 2) return [await admin.doctor(options)];
  const clusters = await findClusters(deps, registered);
  const names = [...clusters.keys()].sort();
  const served = await mapLimited(options.proxies ?? [], async (address) => {
    const info = await admin.nameServers.clusterInfo(address).catch(() => undefined);
    return names.filter((name) => info?.clusters.has(name));
  });
  const ownersOf = (brokerName: string) => names.filter((name) => clusters.get(name)?.brokerNames.has(brokerName));
  const reports: ClusterReport[] = [];
  for (const cluster of names) {
    // A group or proxy whose cluster is unknown is checked with the first, so that it is reported once.
    const isAmong = (owners: string[] = []) => (owners.length === 0 ? cluster === names[0] : owners.includes(cluster));
    const brokerNames = options.brokerNames?.filter((name) => isAmong(ownersOf(name)));
    const proxies = options.proxies?.filter((_, at) => isAmong(served[at]));
    const scope = { cluster, controllers: clusters.get(cluster)?.controllers ?? '' };
    const report = await within(deps, scope, (client) => client.doctor({ ...options, brokerNames, proxies }));
    reports.push({ ...report, cluster });
  }
  return reports;
}

/** Finds the controllers of each cluster, and through them the groups and clusters whose brokers are all down. */
async function findClusters(deps: Deps, registered: Map<string, Set<string>>): Promise<Map<string, Cluster>> {
  const clusters = new Map<string, Cluster>();
  for (const [cluster, brokerNames] of registered) {
    const own = await within(deps, { cluster, controllers: '' }, (client) => client.controllers.all().catch(() => []));
    clusters.set(cluster, { brokerNames, controllers: own.join(';') });
  }

  const given = deps.controllers ?? '';
  const lists = new Set([given, ...Array.from(clusters.values(), ({ controllers }) => controllers)]);
  lists.delete('');

  for (const controllers of lists) {
    const inventory = await within(deps, { controllers }, (client) =>
      client.controllers.inventory().catch(() => undefined),
    );
    for (const [brokerName, name] of inventory?.clusters ?? []) {
      const cluster = clusters.getOrInsert(name, { brokerNames: new Set(), controllers });
      cluster.brokerNames.add(brokerName);
      if (controllers === given) cluster.controllers = given;
    }
  }

  const used = [...clusters.values()].flatMap(({ controllers }) => splitAddresses(controllers));
  if (given === '' || splitAddresses(given).some((address) => used.includes(address))) return clusters;
  throw new ClientError(
    'BAD_OPTION',
    `none of ${[...clusters.keys()].join(', ')} is known to use the controllers ${given}`,
    {
      hint: 'name their cluster, with --cluster in mqadmin',
    },
  );
}

function within<T>(deps: Deps, scope: Scope, use: (client: Client) => Promise<T>): Promise<T> {
  const client = deps.open(scope);
  return use(client).finally(() => client.stop());
}
