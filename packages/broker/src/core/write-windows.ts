import type { Cancel, Host } from '@batonmq/host';
import type { AckWaiter } from './ack-waiter';

/** A user's window is two of these: enough for about 250 MiB/s at a round trip of 30 ms. */
const STEP_BYTES = 8 << 20;
/** Records of `putReserved` change tables, which takes a replica much longer than storing a message. */
const RESERVED_WEIGHT = 16;
/** A hung disk never answers, and a suspended user cannot read either. */
const MAX_SUSPENSION_MS = 3000;

/** Consecutive records of a user. */
interface Step {
  isSettled: boolean;
  resume?: Cancel;
}

interface Window {
  /** Written since the last complete step. */
  bytes: number;
  last?: Step;
}

/**
 * Suspends a user's turns while too much of what it wrote is not yet replicated or flushed. The log is replicated in order, so
 * one user's backlog would make everyone's sends time out.
 */
export class WriteWindows {
  private readonly windows = new Map<string, Window>();

  constructor(
    private readonly host: Pick<Host, 'network' | 'timers'>,
    private readonly acks: Pick<AckWaiter, 'whenSafe'>,
  ) {}

  /** Counts a record for the user whose turn it is, if any. */
  readonly written = (bytes: number, endOffset: number, isReserved: boolean): void => {
    const shares = this.host.network.timeShares;
    const user = shares?.owner;
    if (shares === undefined || typeof user !== 'string') return;
    let window = this.windows.get(user);
    if (window === undefined) this.windows.set(user, (window = { bytes: 0 }));
    window.bytes += isReserved ? RESERVED_WEIGHT * bytes : bytes;
    if (window.bytes < STEP_BYTES) return;

    if (window.last?.isSettled === false) {
      const resume = shares.suspend();
      const cancelTimer = this.host.timers.after(MAX_SUSPENSION_MS, resume);
      window.last.resume = () => (cancelTimer(), resume());
    }
    const step: Step = { isSettled: false };
    this.windows.set(user, { bytes: window.bytes % STEP_BYTES, last: step });
    this.acks.whenSafe(endOffset, true, () => {
      step.isSettled = true;
      step.resume?.();
    });
  };
}
