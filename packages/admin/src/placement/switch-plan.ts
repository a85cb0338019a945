import { ClientError } from '@batonmq/cluster-client';
import { textOf } from '@batonmq/host';
import type { AdminApis } from '../admin-apis';
import type { ClusterInfo } from '../cluster';
import { mapLimited } from '../concurrency';
import type { Replica } from '../controller-admin';
import { placeOf, type Place } from './place';
import { planDrain, planSpread, type PlacedGroup, type PlacedReplica, type SwitchPlan } from './plan-switches';

/** `drain`: no master stays on the machine (a `machineName`, or the host of an address) or in the zone. */
export type SwitchGoal =
  | { readonly kind: 'drain'; readonly domain: keyof Place; readonly name: string }
  | { readonly kind: 'spread' };

type Apis = Pick<AdminApis, 'brokers' | 'controllers'> & { clusterInfo(): Promise<ClusterInfo> };

/** Reads the place of every replica, and plans the switches. See `Admin.planSwitches`. */
export async function switchPlan(admin: Apis, goal: SwitchGoal): Promise<SwitchPlan> {
  const { groups, places, obstacles } = await readPlacement(admin);
  if (goal.kind === 'spread') return { ...planSpread(groups), obstacles };
  const { domain, name } = goal;
  const known = new Set(places.flatMap((place) => place[domain] ?? []));
  if (!known.has(name)) {
    throw new ClientError('NOT_FOUND', `no running broker reports the ${domain} ${name}`, {
      hint: known.size === 0 ? 'set ROCKETMQ_ZONE at the brokers' : `they report ${[...known].sort().join(', ')}`,
    });
  }
  // A replica that reports no zone may be in the drained one.
  const isDrained = (place: Place): boolean => (place[domain] ?? name) === name;
  const unknown = groups.filter(({ master }) => master[domain] === undefined);
  const plan = planDrain(
    groups.filter(({ master }) => master[domain] !== undefined),
    isDrained,
  );
  const unplaced = unknown.map(({ brokerName }) => `the master of ${brokerName} reports no ${domain}`);
  return { ...plan, obstacles: [...obstacles, ...unplaced, ...plan.obstacles] };
}

async function readPlacement(admin: Apis): Promise<{ groups: PlacedGroup[]; places: Place[]; obstacles: string[] }> {
  const registered = await admin.clusterInfo();
  const inventory = await admin.controllers.inventory([...registered.brokers.keys()]);
  const all = [...inventory.groups.values()].flatMap(({ inSync, notInSync }) => [...inSync, ...notInSync]);

  const obstacles: string[] = [];
  const configs = new Map<string, ReadonlyMap<string, string>>();
  await mapLimited(
    all.filter(({ alive }) => alive),
    ({ brokerAddress }) =>
      admin.brokers.config(brokerAddress).then(
        (config) => void configs.set(brokerAddress, config),
        (error: unknown) => void obstacles.push(`${brokerAddress} does not respond: ${textOf(error)}`),
      ),
  );

  const placed = ({ brokerId, brokerAddress: address }: Replica): PlacedReplica[] => {
    const config = configs.get(address);
    const priority = Number(config?.get('brokerElectionPriority') ?? 0);
    return config === undefined ? [] : [{ brokerId, address, priority, ...placeOf(address, config) }];
  };

  const groups = [...inventory.groups].flatMap(([brokerName, { inSync, masterBrokerId }]): PlacedGroup[] => {
    const members = inSync.flatMap(placed);
    const master = members.find(({ brokerId }) => brokerId === masterBrokerId);
    if (master === undefined) {
      obstacles.push(`${brokerName} has no master that responds`);
      return [];
    }
    const cluster = configs.get(master.address)?.get('brokerClusterName') ?? '';
    return [{ cluster, brokerName, master, slaves: members.filter((one) => one !== master) }];
  });

  return { groups, places: [...configs].map(([address, config]) => placeOf(address, config)), obstacles };
}
