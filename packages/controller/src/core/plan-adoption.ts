import { compareLogs } from './compare-logs';
import type { ElectionSettings } from './replica-group-state';

/** The reported state of a broker whose id another controller group assigned. */
export interface UnregisteredBroker {
  readonly brokerId: number;
  readonly address: string;
  readonly isMaster: boolean;
  readonly epoch: number;
  readonly maxOffset: number;
  /** Its own HA address and its master's; undefined if not reported. */
  readonly haAddress?: string | undefined;
  readonly follows?: string | undefined;
  readonly settings?: ElectionSettings | undefined;
}

/** Indirect evidence of brokers that could not be probed. */
export interface ReportedState {
  /** Ids of recently seen brokers that do not respond. */
  readonly silent?: readonly number[];
  /** Addresses that name servers have for the master. */
  readonly registered?: readonly string[];
  /** A broker registered recently, so others may be starting too. */
  readonly isArriving?: boolean;
}

export type AdoptionPlan =
  /** The serving master, which has all acknowledged messages. */
  | { readonly master: number }
  /** No master is serving; these are the candidates. */
  | { readonly syncStateSet: readonly number[] }
  | { readonly wait: string };

/**
 * Plans the adoption of a replica group with unknown history. Two choices are safe: a serving master, unless another
 * broker has a later epoch; or the best log, once all replicas are present. Ids are sequential, so all are present if
 * there is no gap and no evidence of an unknown last master.
 * @param chosen the master designated by an operator
 */
export function planAdoption(
  brokers: readonly UnregisteredBroker[],
  reported: ReportedState = {},
  chosen?: number,
): AdoptionPlan {
  const { silent = [], registered = [], isArriving = false } = reported;
  if (chosen !== undefined && brokers.some(({ brokerId }) => brokerId === chosen)) return { syncStateSet: [chosen] };

  const best = brokers.reduce<UnregisteredBroker | undefined>(
    (a, b) => (a === undefined || compareLogs(b, a) > 0 ? b : a),
    undefined,
  );
  if (best === undefined) return { wait: 'none of its brokers can be reached' };

  const serving = brokers.filter(({ isMaster }) => isMaster);
  const master = serving.reduce<UnregisteredBroker | undefined>(
    (a, b) => (a === undefined || compareLogs(b, a) > 0 ? b : a),
    undefined,
  );
  if (master !== undefined && master.epoch >= best.epoch) return { master: master.brokerId };

  const ids = brokers.map(({ brokerId }) => brokerId);
  const missing = Array.from({ length: Math.max(...ids, ...silent) }, (_, at) => at + 1).filter(
    (id) => !ids.includes(id),
  );
  if (missing.length > 0) return { wait: `broker ${missing.join(', ')} may have the latest messages` };
  if (isArriving) return { wait: 'other members may be starting' };

  const unknownMaster = registered.find((address) => !brokers.some((one) => one.address === address));
  const followed = unknownMaster ?? unknownMasterAddress(brokers, best.epoch);
  if (followed !== undefined) return { wait: `the last master, at ${followed}, may have the latest messages` };

  const equals = brokers.filter(({ epoch, maxOffset }) => epoch === best.epoch && maxOffset === best.maxOffset);
  return { syncStateSet: equals.map(({ brokerId }) => brokerId) };
}

/** An unknown HA address that replicas in `epoch` follow. Replicas in older epochs may have a stale address. */
function unknownMasterAddress(brokers: readonly UnregisteredBroker[], epoch: number): string | undefined {
  const addresses = brokers.map(({ haAddress }) => haAddress);
  if (addresses.includes(undefined)) return undefined;
  return brokers.find((one) => one.epoch === epoch && one.follows !== undefined && !addresses.includes(one.follows))
    ?.follows;
}
