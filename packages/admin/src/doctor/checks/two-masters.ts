import { splitAddresses } from '@batonmq/host/internals';
import type { AdminApis } from '../../admin-apis';
import { mapLimited } from '../../concurrency';
import { stateAfter, type Reachability } from '../../views/reachability';
import { finding, type Check } from '../finding';
import type { BrokerSnapshot, DisplacedMaster, NameServerSnapshot, Snapshot, Values } from '../snapshot';

/** Reports the brokers that run as master of a name whose route another broker has. */
export const twoMasters: Check = (cluster) =>
  (cluster.displacedMasters ?? [])
    .filter((one) => !isDeposed(cluster, one))
    .map(({ brokerName: name, address, routed }) => {
      // The broker that the controllers do not know would also be reported as unlisted.
      const explains = [`membership of ${address}`, `membership of ${routed}`];
      return finding('two-masters', `second master ${address}`, { name, address, routed }, explains);
    });

/**
 * Whether both brokers are replicas of one group at the same controllers. The displaced one has then not heard of a
 * failover yet, and other checks report it if that lasts.
 */
function isDeposed({ replicaGroups, brokers }: Snapshot, displaced: DisplacedMaster): boolean {
  const { brokerName, address, routed } = displaced;
  const group = replicaGroups?.get(brokerName);
  if (group === undefined) {
    const holder = brokers.find((one) => one.address === routed);
    return controllersOf(displaced).some((controller) => controllersOf(holder).includes(controller));
  }
  const replicas = [...group.inSync, ...group.notInSync].map(({ brokerAddress }) => brokerAddress);
  return replicas.includes(address) && replicas.includes(routed);
}

/** A loopback address means another controller on each machine, so it is replaced by the broker's address. */
function controllersOf(broker: BrokerSnapshot | undefined): string[] {
  const config = broker?.config;
  if (config?.get('enableControllerMode') !== 'true') return [];
  const addresses = splitAddresses(config.get('controllerAddr') ?? '');
  return addresses.map((address) => address.replace(/^(localhost|127\.0\.0\.1)(?=:)/, config.get('brokerIP1') ?? ''));
}

/** A master that a name server lists as displaced, and the broker that has its route there. */
interface Claim {
  readonly address: string;
  readonly isClaiming: boolean;
  readonly holder: BrokerSnapshot;
}

/** Asks the masters that have lost their route to one of `brokers`. Those that have stopped are left out. */
export async function inspectDisplacedMasters(
  admin: AdminApis,
  reach: Reachability,
  nameServers: readonly NameServerSnapshot[],
  brokers: readonly BrokerSnapshot[],
): Promise<DisplacedMaster[]> {
  const found = await mapLimited(claimsAt(nameServers, brokers), async (claim): Promise<DisplacedMaster[]> => {
    const { address, isClaiming, holder } = claim;
    const { cluster, brokerName } = holder;
    const displaced = { cluster, brokerName, brokerId: 0, address, routed: holder.address };
    try {
      const config = await reach.promptly(admin.brokers.config(address));
      // The address may now lead to another broker, or to the master that has restarted under a new address.
      if (config.get('brokerName') === brokerName && addressIn(config) !== addressIn(holder.config)) {
        return [{ ...displaced, cluster: config.get('brokerClusterName') ?? cluster, config }];
      }
    } catch (error) {
      // Another installation has other users, so a denial is likely, and shows that the broker runs.
      if (stateAfter(error) === 'up') return [displaced];
    }
    // This tool may not reach the network of another installation, although its broker reaches the name server.
    return isClaiming ? [displaced] : [];
  });
  return found.flat();
}

function claimsAt(nameServers: readonly NameServerSnapshot[], brokers: readonly BrokerSnapshot[]): Claim[] {
  const claims = new Map<string, Claim>();
  for (const { info } of nameServers) {
    for (const [brokerName, masters] of Object.entries(info?.displacedMasters ?? {})) {
      const routed = info?.brokers.get(brokerName)?.get(0);
      const holder = brokers.find(({ address }) => address === routed);
      if (holder === undefined) continue;
      for (const master of masters) {
        if (claims.get(master.address)?.isClaiming !== true) claims.set(master.address, { ...master, holder });
      }
    }
  }
  return [...claims.values()];
}

const addressIn = (config: Values | undefined): string => `${config?.get('brokerIP1')}:${config?.get('listenPort')}`;
