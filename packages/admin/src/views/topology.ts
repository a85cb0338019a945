import { textOf } from '@batonmq/host';
import { controllerMembers } from '@batonmq/protocol';
import type { AdminApis } from '../admin-apis';
import { locationsOf, type BrokerLocation } from '../cluster';
import type { ControllerMetadata, Inventory } from '../controller-admin';
import { isDenied } from '../errors';
import { releaseOf, type Release } from '../release';
import { UNLISTED_KEPT_MS, stateAfter, type NodeState, type Reachability } from './reachability';
import { withStatus, type Member, type Membership, type ReplicaGroupView } from './replica-group';

/** A name server, proxy or controller. */
export interface ServerView {
  readonly address: string;
  readonly state: NodeState;
  /** Undefined if it did not respond, or is RocketMQ's. */
  readonly release?: Release | undefined;
}

/** A member of the controller group. */
export interface ControllerView extends ServerView {
  readonly id: string | undefined;
  /** Undefined if it did not tell. */
  readonly role: 'leader' | 'follower' | 'learner' | undefined;
  /** RocketMQ controllers do not report it. */
  readonly term: number | undefined;
  /** `etcd`; undefined with Raft, or if it did not respond. */
  readonly consensus: string | undefined;
  /** Why it cannot use etcd or its Raft store. */
  readonly consensusProblem: string | undefined;
}

/** All nodes of a cluster and their state. */
export interface Topology {
  readonly atMs: number;
  readonly nameServers: readonly ServerView[];
  readonly controllers: readonly ControllerView[];
  /** Why the controllers did not report the replica groups. Undefined if they did, or if there are none. */
  readonly controllerProblem: string | undefined;
  readonly groups: readonly ReplicaGroupView[];
}

export async function readTopology(admin: AdminApis, reach: Reachability, previous?: Topology): Promise<Topology> {
  const atMs = reach.host.clock.wallMs();
  const [nameServers, controllers] = await Promise.all([readNameServers(admin, reach), readControllers(admin, reach)]);
  const registered = nameServers.flatMap(({ locations }) => locations);
  let controllerProblem: string | undefined;
  const names = [...new Set([...registered, ...(previous?.groups ?? [])].map(({ brokerName }) => brokerName))];
  const inventory =
    controllers.length === 0
      ? undefined
      : await reach.promptly(admin.controllers.inventory(names)).catch((error: unknown) => {
          controllerProblem = textOf(error);
          return undefined;
        });
  const groups = membershipsOf(registered, inventory, previous?.groups ?? [], atMs);
  reach.expect(groups.map(({ brokerName }) => brokerName));
  return {
    atMs,
    nameServers: nameServers.map(({ address, state, release }) => ({ address, state, release })),
    controllers,
    controllerProblem,
    groups: await Promise.all(groups.map((group) => withStatus(admin, reach, group))),
  };
}

/** Merges what controllers, name servers and the previous topology know, in that order of precedence. */
function membershipsOf(
  registered: readonly BrokerLocation[],
  inventory: Inventory | undefined,
  previous: readonly Membership[],
  nowMs: number,
): Membership[] {
  const names = [...registered, ...previous].map(({ brokerName }) => brokerName);
  return [...new Set([...names, ...(inventory?.groups.keys() ?? [])])].sort().flatMap((brokerName) => {
    const locations = registered.filter((one) => one.brokerName === brokerName);
    const before = previous.find((one) => one.brokerName === brokerName);
    const group = inventory?.groups.get(brokerName);

    const members: Member[] =
      group === undefined
        ? [
            ...(before?.replicas ?? [])
              .filter(({ listedAtMs }) => nowMs - listedAtMs < UNLISTED_KEPT_MS)
              .map((one) => ({ ...one, role: 'unknown' as const, inSync: undefined })),
            ...locations.map(({ brokerId, address }) => ({
              // With controllers, a replica keeps its id when it becomes master.
              brokerId: brokerId || (before?.replicas.find((one) => one.address === address)?.brokerId ?? 0),
              address,
              role: brokerId === 0 ? ('master' as const) : ('slave' as const),
              inSync: undefined,
              listedAtMs: nowMs,
            })),
          ]
        : [...group.inSync, ...group.notInSync].map((one) => ({
            brokerId: one.brokerId,
            address: one.brokerAddress,
            role: one.brokerId === group.masterBrokerId ? 'master' : 'slave',
            isAlive: one.alive,
            inSync: group.inSync.includes(one),
            listedAtMs: nowMs,
          }));

    if (members.length === 0) return [];
    return {
      cluster: inventory?.clusters?.get(brokerName) ?? locations[0]?.cluster ?? before?.cluster ?? '',
      brokerName,
      masterEpoch: group?.masterEpoch,
      syncStateSetEpoch: group?.syncStateSetEpoch,
      replicas: [...new Map(members.map((one) => [one.address, one])).values()],
    };
  });
}

/** @throws ClientError REQUEST_FAILED if the user may not list the brokers */
function readNameServers({ nameServers }: AdminApis, reach: Reachability) {
  return Promise.all(
    nameServers.addresses.map(async (address) => {
      try {
        const info = await reach.promptly(nameServers.clusterInfo(address));
        return { address, state: 'up' as NodeState, release: info.release, locations: locationsOf(info) };
      } catch (error) {
        if (isDenied(error)) throw error;
        return { address, state: stateAfter(error), locations: [] };
      }
    }),
  );
}

async function readControllers({ controllers }: AdminApis, reach: Reachability): Promise<ControllerView[]> {
  const inspect = (address: string): Promise<{ address: string; state: NodeState; metadata?: ControllerMetadata }> =>
    reach.promptly(controllers.metadata(address)).then(
      (metadata) => ({ address, state: 'up', metadata }),
      (error: unknown) => ({ address, state: stateAfter(error) }),
    );
  const given = await Promise.all((await reach.promptly(controllers.all()).catch(() => [])).map(inspect));
  const { metadata: group } = given.find((one) => one.metadata?.isLeader) ?? given.find((one) => one.metadata) ?? {};
  const members = controllerMembers(group ?? {});
  const others = members.filter(
    ({ id, address }) => !given.some((one) => one.address === address || one.metadata?.selfId === id),
  );
  const all = [...given, ...(await Promise.all(others.map(({ address }) => inspect(address))))];
  return all.map(({ address, state, metadata }) => {
    const member = members.find((one) => one.id === metadata?.selfId || one.address === address);
    const role = metadata?.isLeader ? 'leader' : member?.isLearner ? 'learner' : 'follower';
    const { term, consensus, consensusProblem } = metadata ?? {};
    const release = releaseOf(metadata);
    return { id: member?.id, address, state, release, role: metadata && role, term, consensus, consensusProblem };
  });
}
