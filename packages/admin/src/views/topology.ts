import { textOf } from '@batonmq/host';
import { controllerMembers } from '@batonmq/protocol';
import type { AdminApis } from '../admin-apis';
import { summarize, type BrokerSummary } from '../broker-status';
import { locationsOf, type BrokerLocation } from '../cluster';
import type { ControllerMetadata, Inventory } from '../controller-admin';
import { isDenied } from '../errors';
import { releaseOf, type Release } from '../release';
import { stateAfter, type NodeState, type Reachability } from './reachability';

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

/** A broker as a member of its replica group. */
export interface ReplicaView {
  /** The controller's id for it; without controllers, its registered id. */
  readonly brokerId: number;
  readonly address: string;
  readonly isMaster: boolean;
  /** Undefined without controllers. */
  readonly inSync: boolean | undefined;
  readonly state: NodeState;
  /** Commit log bytes behind the master; undefined unless both responded. */
  readonly lagBytes: number | undefined;
  /** Round trip of the status request. */
  readonly responseMs: number | undefined;
  readonly summary: BrokerSummary | undefined;
  /** When a name server or controller last listed it, in epoch ms. */
  readonly listedAtMs: number;
}

/** A replica group. The epochs are undefined unless the controllers reported it. */
export interface ReplicaGroupView {
  readonly cluster: string;
  readonly brokerName: string;
  readonly masterEpoch: number | undefined;
  readonly syncStateSetEpoch: number | undefined;
  readonly replicas: readonly ReplicaView[];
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

type Member = Pick<ReplicaView, 'brokerId' | 'address' | 'isMaster' | 'inSync' | 'listedAtMs'>;
/** A replica group before its brokers are asked for their status. */
type Membership = Omit<ReplicaGroupView, 'replicas'> & { readonly replicas: readonly Member[] };

/** Name servers drop a dead broker at once. Without controllers, only the previous topology knows it. */
const UNLISTED_KEPT_MS = 3_600_000;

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
              .map((one) => ({ ...one, isMaster: false, inSync: undefined })),
            ...locations.map(({ brokerId, address }) => ({
              brokerId,
              address,
              isMaster: brokerId === 0,
              inSync: undefined,
              listedAtMs: nowMs,
            })),
          ]
        : [...group.inSync, ...group.notInSync].map((one) => ({
            brokerId: one.brokerId,
            address: one.brokerAddress,
            isMaster: one.brokerId === group.masterBrokerId,
            inSync: group.inSync.includes(one),
            listedAtMs: nowMs,
          }));

    if (members.length === 0) return [];
    return {
      cluster: inventory?.clusters?.get(brokerName) ?? locations[0]?.cluster ?? before?.cluster ?? '',
      brokerName,
      masterEpoch: group?.masterEpoch,
      syncStateSetEpoch: group?.syncStateSetEpoch,
      replicas: [...new Map(members.map((one) => [one.address, one])).values()].sort((a, b) => a.brokerId - b.brokerId),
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

async function withStatus({ brokers }: AdminApis, reach: Reachability, group: Membership): Promise<ReplicaGroupView> {
  const { clock } = reach.host;
  const replicas = await Promise.all(
    group.replicas.map(async (member) => {
      const startMs = clock.monotonicMs();
      try {
        const summary = summarize(await reach.promptly(brokers.status(member.address)));
        return { ...member, state: 'up' as const, summary, responseMs: clock.monotonicMs() - startMs };
      } catch (error) {
        return { ...member, state: stateAfter(error), summary: undefined, responseMs: undefined };
      }
    }),
  );
  const masterEnd = replicas.find(({ isMaster }) => isMaster)?.summary?.logEnd;
  const lagOf = (end: number | undefined): number | undefined =>
    masterEnd === undefined || end === undefined ? undefined : Math.max(0, masterEnd - end);
  return { ...group, replicas: replicas.map((one) => ({ ...one, lagBytes: lagOf(one.summary?.logEnd) })) };
}
