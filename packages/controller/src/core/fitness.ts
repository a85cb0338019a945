// Compares how well two replicas would serve as master (docs/internals/replication.md, "Reports").
import type { FitnessReport } from './live-view';

/**
 * Whether `other` has unexpired files that `replica` has deleted or never copied. Consumers would skip their messages.
 * Expired files do not count, because each replica deletes them at a time of its own.
 */
export function lacksFilesOf(replica: FitnessReport, other: FitnessReport): boolean {
  return (replica.logStart ?? -Infinity) > (other.unexpiredStart ?? Infinity);
}

/** Whether it would help if the unfit `master` gave its role to `replica`. False if the master is fit. */
export function canDoBetter(replica: FitnessReport, master: FitnessReport): boolean {
  switch (master.unfit) {
    case undefined:
      return false;
    case 'unreachable':
      return replica.unfit === undefined;
    case 'deleting':
      return replica.unfit === undefined && replica.isLowOnSpace !== true && !lacksFilesOf(replica, master);
    default:
      // The master is known to acknowledge no sends, while the network of a former master may have been repaired.
      return replica.unfit === undefined || replica.unfit === 'unreachable';
  }
}
