import type { LastingFault } from '../faults/fault';

/** The configured timeouts of brokers and controllers, in ms. */
export type Timeouts = Readonly<
  Record<
    | 'controllerHeartBeatTimeoutMills'
    | 'haHousekeepingInterval'
    | 'haMaxTimeSlaveNotCatchup'
    | 'registerNameServerPeriod'
    | 'syncBrokerMetadataPeriod'
    | 'scanNotActiveBrokerInterval'
    | 'jRaftElectionTimeoutMs',
    number
  >
>;

/** Linux's limit on the retransmission delay. No time limit here allows for it: silent connections must be replaced. */
export const MAX_BACKOFF_MS = 120_000;
/** For the round trips of an election and of a request, on the slowest network that a seed draws. */
export const ROUND_TRIPS_MS = 1500;
/** A request whose response is lost is repeated after this time. No key changes it. */
const REQUEST_TIMEOUT_MS = 3000;
/** Sends wait for a late slave for this long (docs/evaluation/durability.md). */
const LATE_SLAVE_LEAVES_MS = 5000;
/** With the default acknowledgements, any slave leaves once a send has waited 2 s, and the next check has run. */
export const OVERDUE_SLAVE_LEAVES_MS = 2400;
/** A master whose port is closed has been replaced after this time (docs/evaluation/durability.md). */
export const CLOSED_PORT_MS = 5000;
/** Without messages, a late slave returns after this time (docs/evaluation/failover.md). */
export const LATE_SLAVE_RETURNS_MS = 30_000;

/** The time to detect a lasting fault, and to act on it. */
export function serviceLimitMs({ target, how, withMinority }: LastingFault, timeouts: Timeouts): number {
  if (how === 'slow') return LATE_SLAVE_LEAVES_MS + (withMinority ? ROUND_TRIPS_MS : 0);
  if (target !== 'master' && target !== 'replica') return raftElectionMs(timeouts) + ROUND_TRIPS_MS;
  const detectionMs = target === 'master' ? masterSilenceMs(timeouts) : timeouts.haMaxTimeSlaveNotCatchup;
  // The controllers first elect a leader, and a broker may ask one that does not respond.
  return detectionMs + ROUND_TRIPS_MS + (withMinority ? raftElectionMs(timeouts) + REQUEST_TIMEOUT_MS : 0);
}

/**
 * The time from the end of all faults until every replica is in sync. In turn, the controllers elect a leader, dead
 * masters and connections are detected, and the brokers ask for their roles. Each of these steps can lose a request.
 */
export function recoveryLimitMs(timeouts: Timeouts): number {
  const detectionMs = Math.max(masterSilenceMs(timeouts), timeouts.haHousekeepingInterval);
  const stepsMs = raftElectionMs(timeouts) + detectionMs + timeouts.syncBrokerMetadataPeriod;
  return stepsMs + 3 * REQUEST_TIMEOUT_MS + ROUND_TRIPS_MS;
}

/** The longest lease of a master that acknowledges alone, under any timeout keys (docs/internals/replication.md). */
export const LEASE_MS = 800;

const masterSilenceMs = (timeouts: Timeouts): number =>
  timeouts.controllerHeartBeatTimeoutMills + timeouts.scanNotActiveBrokerInterval;

const raftElectionMs = (timeouts: Timeouts): number => 2 * timeouts.jRaftElectionTimeoutMs;
