import type { StateComparison } from './compare-controllers';
import type { ReplicaGroup } from './controller-admin';

/** Why a node should not be stopped now. */
export interface StopRisk {
  /**
   * - `quorum`: too few controllers would be left to elect a master
   * - `state`: the controllers' states differ, and one with the wrong state could become the leader
   * - `last-in-sync`: no other replica has all acknowledged messages
   * - `files`: no other replica has old commit log files with pending or unread messages
   * - `sends`: the group could not accept messages
   * - `routes`: no name server would be left that lists all its replica groups
   * - `users`: a group with Java brokers would lose users or policies
   * - `unchecked`: a server does not report what the decision depends on
   */
  readonly kind: 'quorum' | 'state' | 'last-in-sync' | 'files' | 'sends' | 'routes' | 'users' | 'unchecked';
  readonly text: string;
}

/** Options of `admin.stopRisks`. */
export interface StopOptions {
  /** Omits the risk `files`. Default: false. */
  readonly allowMissingFiles?: boolean | undefined;
}

export interface Voter {
  readonly id: string;
  /** Currently reachable, able to use its store or etcd, and caught up with the leader. */
  readonly alive: boolean;
}

/**
 * @param id the controller to stop; a non-voter is always safe
 * @param usesEtcd one controller is then enough
 */
export function quorumRisks(id: string, voters: readonly Voter[], usesEtcd = false): StopRisk[] {
  if (!voters.some((voter) => voter.id === id)) return [];
  const needed = usesEtcd ? 1 : Math.floor(voters.length / 2) + 1;
  const left = voters.filter((voter) => voter.id !== id && voter.alive).length;
  if (left >= needed) return [];
  const text = `${left} of ${voters.length} controllers would be left, and an election needs ${needed}`;
  return [{ kind: 'quorum', text }];
}

/**
 * While states differ, only the controllers that differ from the leader may stop, which their repair needs.
 * @param address the controller to stop, as `comparison` names it
 */
export function stateRisks(address: string, comparison: StateComparison | undefined): StopRisk[] {
  if (comparison === undefined || comparison.differing.length === 0) return [];
  const { reference, hasLeader, index, agreeing, differing } = comparison;
  if (hasLeader && address !== reference && !agreeing.includes(address)) return [];
  const advice = hasLeader ? 'repair that first, as mqadmin doctor describes' : 'wait until one of them leads';
  const text = `at index ${index}, the state of ${differing.join(', ')} differs from that of ${reference}: ${advice}`;
  return [{ kind: 'state', text }];
}

/** The master's settings that determine how many replicas a send needs. */
export interface SendRule {
  readonly allAckInSyncStateSet: boolean;
  readonly inSyncReplicas: number;
  readonly minInSyncReplicas: number;
}

/**
 * @param address the broker's registered address
 * @param group as reported by the controller
 */
export function replicaRisks(name: string, address: string, group: ReplicaGroup, rule: SendRule): StopRisk[] {
  const isIt = ({ brokerAddress }: { brokerAddress: string }): boolean => brokerAddress === address;
  if (group.masterAddress === undefined) {
    return [{ kind: 'sends', text: `${name} has no master now; wait for the election` }];
  }
  if (!group.inSync.some(isIt)) return [];
  const left = group.inSync.filter((one) => one.alive && !isIt(one)).length;
  if (left === 0) {
    return [{ kind: 'last-in-sync', text: `no other live replica of ${name} has all its messages` }];
  }
  const wanted = rule.allAckInSyncStateSet ? 1 : rule.inSyncReplicas;
  const [key, needed] =
    rule.minInSyncReplicas >= wanted
      ? ['minInSyncReplicas', rule.minInSyncReplicas]
      : ['inSyncReplicas', rule.inSyncReplicas];
  if (left >= needed) return [];
  return [{ kind: 'sends', text: `${name} would have ${left} in sync and reject sends: ${key}=${needed}` }];
}

/**
 * Risks for a broker without a controller, and so without failover.
 * @param slaves number of slaves connected to the master
 */
export function classicRisks(name: string, role: string, slaves: number, inSyncReplicas: number): StopRisk[] {
  if (role !== 'SLAVE') {
    const text = `${name} has no controller and cannot fail over: its queues are not writable while it is stopped`;
    return [{ kind: 'sends', text }];
  }
  // After this slave stops, `slaves` replicas remain, including the master.
  if (inSyncReplicas <= 1 || slaves >= inSyncReplicas) return [];
  return [
    { kind: 'sends', text: `the master of ${name} waits for ${inSyncReplicas} replicas, and would have ${slaves}` },
  ];
}

/** A stop that cannot be judged is not safe. */
export function uncheckedRisk(what: string): StopRisk {
  return { kind: 'unchecked', text: `could not check ${what}, because the broker does not report it` };
}

/**
 * A name server that has just restarted lists nothing, and would tell clients that their topics do not exist.
 * @param own the replica groups that the name server to stop lists
 * @param all those of each reachable name server, including that one, which may have another address among them
 */
export function routeRisks(own: ReadonlySet<string>, all: readonly ReadonlySet<string>[]): StopRisk[] {
  if (all.filter((listed) => listed.isSupersetOf(own)).length > 1) return [];
  // After a restart, other name servers cannot be discovered until a broker has registered.
  const text =
    all.length > 1
      ? 'no other name server lists all its replica groups yet: route lookups might fail'
      : 'no other name server is known to be reachable: route lookups might fail';
  return [{ kind: 'routes', text }];
}
