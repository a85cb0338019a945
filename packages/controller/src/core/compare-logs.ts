import type { LiveBroker } from './live-view';

/** The last epoch in a replica's epoch file, and the end of its log in bytes. */
export interface LogPosition {
  readonly epoch: number;
  readonly maxOffset: number;
}

/**
 * The one order of logs: by last epoch, then by length. A longer log of an earlier epoch is less complete, because a
 * later election has discarded its surplus. Does not subtract offsets; RocketMQ narrows their 64-bit difference to 32
 * bits (known-losses.md `offset-compare-32-bit`).
 * @returns 1 if `a` is more complete than `b`, -1 if it is less complete, 0 if they are equal
 */
export function compareLogs(a: LogPosition, b: LogPosition): number {
  if (a.epoch !== b.epoch) return a.epoch > b.epoch ? 1 : -1;
  return a.maxOffset === b.maxOffset ? 0 : a.maxOffset > b.maxOffset ? 1 : -1;
}

/**
 * The preferred one of several replicas that may all be elected: an undamaged one of the latest epoch, then the most
 * complete log, then one that has not lost power, then the lowest brokerElectionPriority, then the lowest id.
 * @source DefaultElectPolicy (controller.md 5.2)
 */
export function preferredOf(brokers: readonly LiveBroker[]): LiveBroker | undefined {
  return brokers.reduce<LiveBroker | undefined>(
    (best, next) => (best && !outranks(next, best) ? best : next),
    undefined,
  );
}

function outranks(a: LiveBroker, b: LiveBroker): boolean {
  if (a.epoch === b.epoch && (a.isDamaged === true) !== (b.isDamaged === true)) return b.isDamaged === true;
  if (compareLogs(a, b) !== 0) return compareLogs(a, b) > 0;
  if ((a.hasLostTail === true) !== (b.hasLostTail === true)) return b.hasLostTail === true;
  if (a.electionPriority !== b.electionPriority) return a.electionPriority < b.electionPriority;
  return a.brokerId < b.brokerId;
}
