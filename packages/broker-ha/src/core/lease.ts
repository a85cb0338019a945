import { promisesCopies, type AckRule } from './ack-rule';

/** The keys that decide what a master may do without the controllers. Times are in ms. */
export interface LeaseOptions extends AckRule {
  readonly controllerHeartBeatTimeoutMills: number;
  /** Set if the watchdog runs, with which the controllers replace a silent master after about a second. */
  readonly watchdogProbeFile?: string | undefined;
  /** See `HaOptions`. */
  readonly haContinueWhenCutOff?: boolean | undefined;
}

/** A master's last contact with the controllers. */
export interface Contact {
  /** Time since it sent the last request that the controller leader responded to. */
  readonly msSinceContact: number;
  /** Whether its connection to that leader or to a member has closed since it sent that request. */
  readonly hasSeenClose: boolean;
}

/** What a master knows about its connections. */
export interface Reachability extends Contact {
  /** What the controller said about itself in that response. */
  readonly isOnlyVoter: boolean;
  /** Whether a member of the SyncStateSet is disconnected or has stopped acknowledging. */
  readonly hasSilentMember: boolean;
}

/** How often the owner must call `Lease.check`. */
export const LEASE_CHECK_INTERVAL_MS = 200;
/** Shorter than the silence after which the controllers replace a master that has a watchdog. */
const SHORT_LEASE_MS = 800;
/** The master polls the controllers four times during these checks. */
const CHECKS_BEFORE_CONTINUING = 5;
/** By then a controller that is only cut off from the master has elected a successor. */
const CHECKS_BEFORE_PROBING = 2;
/** How long a master rejects all sends before it withdraws from the name servers. */
const WITHDRAW_AFTER_MS = 5000;

/**
 * Whether the lease lasts at most `SHORT_LEASE_MS`. With one copy, nothing but the lease fences a replaced master, and
 * a closed connection causes an election at once, however long the heartbeat timeout is.
 */
export function hasShortLease(options: LeaseOptions): boolean {
  return !options.allAckInSyncStateSet && (options.inSyncReplicas <= 1 || options.watchdogProbeFile !== undefined);
}

/**
 * Decides whether a master may acknowledge messages that some members of its SyncStateSet lack
 * (docs/internals/replication.md, "Fencing"). Performs no I/O.
 *
 * The controllers may have elected any member without this master's knowledge. The master therefore acknowledges
 * without a member only while its last contact with the controllers is too recent for that. Afterwards it waits for all
 * members: a successor would be among them, and would have stopped acknowledging.
 *
 * A closed connection starts an election before any lease has run out, so with one copy it also ends the lease. The
 * master sees either its connection to the controller close, or that of its successor. If the network hides both, two
 * masters acknowledge until the lease runs out.
 *
 * The one exception gives up this protection for RocketMQ's availability, under settings that promise no second copy.
 */
export class Lease {
  /** Counted in checks rather than in time, so that a master that was only paused first tries to reach the others. */
  private checksWithoutLease = 0;
  private checksCutOff = 0;
  private continues = false;
  private wantsToContinue = false;
  /** What the other replicas have said since the lease expired. */
  private probe: 'none' | 'no-successor' | 'successor' = 'none';

  constructor(private readonly options: LeaseOptions) {}

  /**
   * Whether the master continues although it reaches neither the controllers nor every member, and may have been
   * replaced.
   */
  get isContinuing(): boolean {
    return this.continues;
  }

  /**
   * Whether the owner should ask the other replicas for their epochs, and pass the result to `probed`. A member that
   * has been elected falls silent just like one that has failed.
   */
  get needsProbe(): boolean {
    return this.wantsToContinue && this.checksWithoutLease > CHECKS_BEFORE_PROBING && !this.hasSuccessor;
  }

  get hasSuccessor(): boolean {
    return this.probe === 'successor';
  }

  /** Whether the master has rejected sends for so long that clients should stop coming. */
  get shouldWithdraw(): boolean {
    return this.checksCutOff * LEASE_CHECK_INTERVAL_MS > WITHDRAW_AFTER_MS;
  }

  /** Whether `haContinueWhenCutOff` applies under the present settings. */
  get isContinuingPossible(): boolean {
    return !promisesCopies(this.options) && this.options.minInSyncReplicas <= 1;
  }

  /** @param isRejecting the present result of `isCutOff` */
  check({ isOnlyVoter, hasSilentMember, ...contact }: Reachability, isRejecting: boolean): void {
    this.checksWithoutLease = this.isValid(contact) ? 0 : this.checksWithoutLease + 1;
    const isAllowed = this.isContinuingPossible && (this.options.haContinueWhenCutOff ?? isOnlyVoter);
    if (this.checksWithoutLease === 0) this.probe = 'none';
    this.wantsToContinue = isAllowed && hasSilentMember;
    this.continues =
      this.wantsToContinue && this.checksWithoutLease > CHECKS_BEFORE_CONTINUING && this.probe === 'no-successor';
    this.checksCutOff = isRejecting && !this.continues ? this.checksCutOff + 1 : 0;
  }

  /** @param hasLaterEpoch a replica has responded with an epoch above this master's */
  probed(hasLaterEpoch: boolean): void {
    this.probe = hasLaterEpoch ? 'successor' : 'no-successor';
    this.continues &&= !hasLaterEpoch;
  }

  /**
   * Whether acknowledgements, and what consumers see, must wait for every member whatever the acknowledgement rule
   * allows.
   */
  needsAllMembers(contact: Contact): boolean {
    return !this.options.allAckInSyncStateSet && !this.continues && !this.isValid(contact);
  }

  /**
   * Whether a send could only time out. Rejecting it lets the client try another broker.
   * @param hasSilentMember called only if the controllers have been silent for the heartbeat timeout
   */
  isCutOff(msSinceContact: number, hasSilentMember: () => boolean): boolean {
    return !this.continues && msSinceContact > this.options.controllerHeartBeatTimeoutMills && hasSilentMember();
  }

  private isValid({ msSinceContact, hasSeenClose }: Contact): boolean {
    const { options } = this;
    if (hasSeenClose && !promisesCopies(options)) return false;
    if (msSinceContact > options.controllerHeartBeatTimeoutMills) return false;
    return msSinceContact <= SHORT_LEASE_MS || !hasShortLease(options);
  }
}
