import type { ReplicaGroupState } from './replica-group-state';
import type { Departure } from './departure';

/**
 * How well a replica could serve as master (docs/internals/replication.md, "Reports"). Java brokers report none of it.
 */
export interface FitnessReport {
  /** Why it could not acknowledge sends, or `deleting` for a master that is about to delete unexpired files. */
  readonly unfit?: string | undefined;
  /** No slave reached it when it was last master. */
  readonly wasUnreachable?: boolean | undefined;
  /** Its disk is above diskMaxUsedSpaceRatio. */
  readonly isLowOnSpace?: boolean | undefined;
  /** The offset at which its log begins. */
  readonly logStart?: number | undefined;
  /** The offset at which its first unexpired file begins. */
  readonly unexpiredStart?: number | undefined;
}

/** The fields of a live broker's latest heartbeat that elections use. */
export interface LiveBroker extends FitnessReport {
  readonly clusterName: string;
  readonly brokerId: number;
  /** Last epoch in its epoch file; -1 if not reported. */
  readonly epoch: number;
  /** End of its commit log; -1 if not reported. Up to one heartbeat period old. */
  readonly maxOffset: number;
  /** The highest master epoch that it knew of; it acknowledges nothing for earlier masters. BatonMQ brokers only. */
  readonly assignedEpoch?: number | undefined;
  /**
   * It lost power and has not caught up with a master since, so it may lack what it acknowledged. BatonMQ brokers only.
   */
  readonly hasLostTail?: boolean | undefined;
  /**
   * Time since it registered, as long as this process has neither led nor caught up with a master. BatonMQ brokers
   * only.
   */
  readonly sinceRestartMs?: number | undefined;
  /** It lacks messages that another replica knows to be acknowledged (`stale-replicas.ts`). */
  readonly isStale?: boolean | undefined;
  /** Its log has damage that it has not repaired yet. BatonMQ brokers only. */
  readonly isDamaged?: boolean | undefined;
  /** It has announced a graceful stop. BatonMQ brokers only. */
  readonly isStopping?: boolean | undefined;
  /** Smaller is preferred. */
  readonly electionPriority: number;
}

/**
 * The leader's view of one group's liveness when it proposes a command. It is part of the command, so that applying is
 * deterministic (docs/decisions/0003-requests-evaluated-when-applied.md).
 */
export interface LiveView {
  readonly alive: readonly LiveBroker[];
  /** Brokers whose heartbeat expired or whose connection closed, with the time since their last heartbeat. */
  readonly lost: readonly { readonly clusterName: string; readonly brokerId: number; readonly silentMs?: number }[];
  /** Unix time by the proposer's clock; informational. */
  readonly atMs?: number | undefined;
  /** Informational, and kept for longer than `lost`. */
  readonly departures?: readonly Departure[] | undefined;
  /** A new leader's grace period is running: brokers in neither list may be alive (controller.md 15.11). */
  readonly isInGracePeriod: boolean;
  /** The replica that the leader's election policy prefers (`policy-candidates.ts`). */
  readonly policyChoice?: number | undefined;
}

/** The live record of a replica; undefined unless it has a live heartbeat under the group's own cluster name. */
export function liveBroker(view: LiveView, group: ReplicaGroupState, brokerId: number): LiveBroker | undefined {
  return view.alive.find((broker) => broker.brokerId === brokerId && broker.clusterName === group.clusterName);
}

/** The live records of all replicas. */
export function liveBrokers(view: LiveView, group: ReplicaGroupState): LiveBroker[] {
  return [...group.replicas.keys()].flatMap((id) => liveBroker(view, group, id) ?? []);
}

/** As {@link liveBroker}, but undefined for a learner or a stale replica. */
export function electable(view: LiveView, group: ReplicaGroupState, brokerId: number): LiveBroker | undefined {
  const broker = liveBroker(view, group, brokerId);
  return group.replicas.get(brokerId)?.learner === true || broker?.isStale === true ? undefined : broker;
}

/** True if the broker is alive, or not yet seen during a new leader's grace period. */
export function mayBeAlive(view: LiveView, group: ReplicaGroupState, brokerId: number): boolean {
  if (liveBroker(view, group, brokerId) !== undefined) return true;
  const lost = view.lost.some((broker) => broker.brokerId === brokerId && broker.clusterName === group.clusterName);
  return view.isInGracePeriod && !lost;
}
