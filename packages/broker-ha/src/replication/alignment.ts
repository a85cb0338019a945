import { findConsistency, type Consistency } from '../epochs/consistent-point';
import type { EpochEntry } from '../epochs/epoch-entry';
import { HaError, SET_STORE_ASIDE } from '../errors';
import type { HandshakeResponse } from '../wire/ha-codec';

/** The slave's state when the handshake response arrives. */
export interface OwnHistory {
  readonly epochs: readonly EpochEntry[];
  /** -1: empty log. */
  readonly minOffset: number;
  readonly maxOffset: number;
  readonly confirmOffset: number;
  /** Highest epoch received from the controller. */
  readonly assignedEpoch: number;
  /** Accepts a last epoch below the assigned one, because Java masters do not record empty epochs. */
  readonly acceptUnrecorded: boolean;
  /** Whether data below the confirm offset is guaranteed to survive a failover. */
  readonly confirmIsGuaranteed: boolean;
  /** The last epoch whose election, according to the controller, was allowed to lose confirmed messages. */
  readonly lossyEpoch?: number | undefined;
  /** The last epoch whose master, according to the controller, may lack any amount of the group's history. */
  readonly unprovenEpoch?: number | undefined;
  /** Both this replica and the master have a history id, and the two differ. */
  readonly hasOtherHistory?: boolean;
  /** haTruncateBelowConfirm */
  readonly mayTruncateConfirmed: boolean;
}

/**
 * Validates the master's history and returns the point to truncate the local log to.
 * @throws HaError HA_STALE_MASTER, HA_NO_COMMON_EPOCH, HA_TRUNCATE_BELOW_CONFIRM: nothing was changed
 */
export function alignWith(master: HandshakeResponse, own: OwnHistory): Consistency {
  const ownLast = own.epochs.at(-1)?.epoch ?? -1;
  const needed = own.acceptUnrecorded ? ownLast : Math.max(ownLast, own.assignedEpoch);
  if (master.lastEpoch < needed) {
    throw new HaError('HA_STALE_MASTER', `its last epoch is ${master.lastEpoch}, this replica has seen ${needed}`, {
      hint: 'an older master or the wrong address; the log is not touched',
    });
  }

  const found = findConsistency(own.epochs, own.maxOffset, master.epochs, master.maxOffset, own.minOffset);
  if (found === undefined || (own.minOffset >= 0 && found.point < own.minOffset)) {
    const text = `no common epoch: own ${show(own.epochs)} up to ${own.maxOffset}, master's ${show(master.epochs)}`;
    throw new HaError('HA_NO_COMMON_EPOCH', text, { hint: SET_STORE_ASIDE });
  }

  // This replica may hold the last copy of what it confirmed, so it gives that up only for a loss that the controller
  // has recorded. Discarding the whole log always needs the operator's permission.
  const isGuaranteed = own.confirmIsGuaranteed && ownLast >= (own.lossyEpoch ?? -1);
  const isUnproven = ownLast < (own.unprovenEpoch ?? -1);
  // A restart can lower the confirm offset, so an unrelated master must not be trusted above it either.
  const keptEnd = found.point === 0 && own.hasOtherHistory === true ? own.maxOffset : own.confirmOffset;
  const broken = found.point < keptEnd && (isGuaranteed || isUnproven || found.point === 0);
  if (broken && !own.mayTruncateConfirmed) {
    const text = `the master has only ${found.point} of this log, of which ${own.confirmOffset} was confirmed`;
    const hint =
      'confirmed messages would be truncated; elect this replica, or allow it with haTruncateBelowConfirm=true';
    throw new HaError('HA_TRUNCATE_BELOW_CONFIRM', text, { hint });
  }
  return found;
}

function show(epochs: readonly EpochEntry[]): string {
  const last = epochs.slice(-5).map((entry) => `${entry.epoch}-${entry.startOffset}`);
  return `[${epochs.length > last.length ? '... ' : ''}${last.join(' ')}]`;
}
