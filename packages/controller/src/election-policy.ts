/** A running replica that may become master. Its log position is that of its last heartbeat. */
export interface Candidate {
  readonly brokerId: number;
  /** The `host:port` at which clients reach it. */
  readonly address: string;
  /** The last master epoch in its log; -1 if it has reported none. */
  readonly epoch: number;
  /** The end of its log, in bytes. */
  readonly maxOffset: number;
  /** Its `brokerElectionPriority`. The built-in order prefers the lowest. */
  readonly electionPriority: number;
}

/** A replica group that needs a new master. */
export interface ElectionChoice {
  readonly clusterName: string;
  readonly brokerName: string;
  /** The replicas that are equally safe to elect. There is at least one, and the first is the built-in choice. */
  readonly candidates: readonly Candidate[];
}

/**
 * Chooses the successor of a failed master, for example by its zone. It runs on the controller leader, and must be
 * synchronous and fast, because the group has no master meanwhile.
 *
 * A policy can neither lose a message nor prevent a failover. If it throws or returns anything but a candidate's id,
 * the controller logs an error and elects the first candidate. It is not asked for a group's first master, for an
 * operator's or an unclean election, or when `brokerElectionPriority` moves the role back to a preferred broker.
 *
 * @returns the `brokerId` of one candidate, or undefined for the built-in choice
 * @example const sameZone: ElectionPolicy = ({ candidates }) => candidates.find((one) =>
 * one.address.startsWith('10.1.'))?.brokerId;
 * @source ElectPolicy
 */
export type ElectionPolicy = (choice: ElectionChoice) => number | undefined;
