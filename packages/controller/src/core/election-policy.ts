import type { LiveBroker } from './live-view';

/** The elected broker id, or undefined, and the reason. */
export type ElectionChoice =
  | { readonly elected: number; readonly because: 'present-master' | 'designated' | 'best' }
  | { readonly elected: undefined; readonly because: 'no-live-candidate' | 'designated-not-eligible' };

/** Input of the election policy. All numbers are broker ids. */
export interface ElectionInput {
  readonly syncStateSet: readonly number[];
  /** Fallback candidates; empty unless unclean elections are allowed. */
  readonly others: readonly number[];
  /** The recorded master, unless it is known to be dead. */
  readonly presentMaster: number | undefined;
  readonly designated: number | undefined;
  /** The live record of an id, or undefined when it is not alive. */
  readonly live: (brokerId: number) => LiveBroker | undefined;
}

/**
 * Chooses a master from the SyncStateSet, falling back to `others`. A live master stays unless another is designated.
 * @source DefaultElectPolicy (controller.md 5.2)
 */
export function electMaster(input: ElectionInput): ElectionChoice {
  const first = electFrom(input.syncStateSet, input);
  if (first.elected !== undefined || input.others.length === 0) return first;
  return electFrom(input.others, input);
}

function electFrom(pool: readonly number[], { presentMaster, designated, live }: ElectionInput): ElectionChoice {
  const presentStands = presentMaster !== undefined && pool.includes(presentMaster);
  if (presentStands && (designated === undefined || designated === presentMaster)) {
    return { elected: presentMaster, because: 'present-master' };
  }
  const alive = pool.map(live).filter((broker) => broker !== undefined);
  if (alive.length === 0) return { elected: undefined, because: 'no-live-candidate' };
  if (designated !== undefined) {
    return alive.some(({ brokerId }) => brokerId === designated)
      ? { elected: designated, because: 'designated' }
      : { elected: undefined, because: 'designated-not-eligible' };
  }
  return { elected: alive.reduce((best, next) => (outranks(next, best) ? next : best)).brokerId, because: 'best' };
}

/**
 * Whether `a` is the better candidate: higher epoch, then undamaged, then higher maxOffset, then lower priority, then lower id. Does
 * not subtract; RocketMQ narrows a 64-bit difference to 32 bits (known-losses.md `offset-compare-32-bit`).
 */
export function outranks(a: LiveBroker, b: LiveBroker): boolean {
  if (a.epoch !== b.epoch) return a.epoch > b.epoch;
  if ((a.isDamaged === true) !== (b.isDamaged === true)) return b.isDamaged === true;
  if (a.maxOffset !== b.maxOffset) return a.maxOffset > b.maxOffset;
  if (a.electionPriority !== b.electionPriority) return a.electionPriority < b.electionPriority;
  return a.brokerId < b.brokerId;
}
