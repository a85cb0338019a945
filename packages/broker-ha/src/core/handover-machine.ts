// The one way in which a master gives up its role without losing a message (docs/internals/replication.md, "A
// handover").

/** The states in which a handover waits. Sends are paused in all of them. */
export type HandoverStep =
  /** The possible successors are copying the rest of the log. */
  | 'catching-up'
  /** The master has asked the controller to replace it. */
  | 'resigning'
  /** The master has no confirmation that it will be replaced, but a new epoch may still arrive. */
  | 'awaiting-election';

/** How a handover ends without an election. */
type Fallback =
  /** The master accepts sends again. */
  | 'resumed'
  /** Sends stay paused, for another attempt or until the broker stops. */
  | 'paused'
  /** The master has left the controllers, which replace it as if it had died. */
  | 'disconnected';

export type HandoverOutcome = 'replaced' | Fallback;
export type HandoverState = HandoverStep | HandoverOutcome;

/** What ends a step. `unsupported` is the response of RocketMQ's controller, which knows no resignation. */
export type HandoverEvent = 'caught-up' | 'lagging' | 'replaced' | 'unsupported' | 'failed' | 'no-election';

/** All that differs between the occasions for a handover. */
export interface HandoverPlan {
  /** The replica that needs the whole log. Default: every member, because the controller may elect any of them. */
  readonly successorId?: number;
  /** Without it, the master does not wait. That loses nothing only if each acknowledged message is on a slave. */
  readonly catchUpMs?: number;
  /** What the master tells the controller. Without it, the master does not ask for the election. */
  readonly resignsAs?: 'stopping' | 'unfit';
  readonly electionMs: number;
  /** For a successor that lags, or a controller that knows no resignation. */
  readonly ifImpossible: Fallback;
  readonly ifNoElection: Fallback;
}

/** A stopping master cannot resume, so it tries again or lets the controllers treat the stop as a failure. */
export const stopPlan = (catchUpMs: number): HandoverPlan => ({
  catchUpMs,
  resignsAs: 'stopping',
  electionMs: 100,
  ifImpossible: 'disconnected',
  ifNoElection: 'paused',
});

/** The members are stopping too. They still need the whole log, because any of them may be the first to start again. */
export const groupStopPlan = (catchUpMs: number): HandoverPlan => ({
  catchUpMs,
  electionMs: 0,
  ifImpossible: 'paused',
  ifNoElection: 'paused',
});

/** An unfit master waits only briefly: it can try again later, and its pops pause too. */
export const UNFIT_PLAN: HandoverPlan = {
  catchUpMs: 1000,
  resignsAs: 'unfit',
  electionMs: 0,
  ifImpossible: 'resumed',
  ifNoElection: 'resumed',
};

/** The slaves' acks cannot arrive at a closed port. What they lack was never acknowledged, and is truncated later. */
export const CLOSED_PORT_PLAN: HandoverPlan = {
  resignsAs: 'unfit',
  electionMs: 0,
  ifImpossible: 'resumed',
  ifNoElection: 'resumed',
};

/** The controller has asked for the pause, and elects the successor when it hears that this one has caught up. */
export const operatorPlan = (successorId: number): HandoverPlan => ({
  successorId,
  catchUpMs: 500,
  electionMs: 3000,
  ifImpossible: 'resumed',
  ifNoElection: 'resumed',
});

/**
 * The state that follows an event. Pure.
 *
 * | step | event | next state |
 * |---|---|---|
 * | any | replaced | replaced |
 * | catching-up | caught-up | resigning, or awaiting-election if the plan has no resignation |
 * | catching-up | lagging | `ifImpossible` |
 * | resigning | unsupported | `ifImpossible` |
 * | resigning | failed | awaiting-election, because the request may have been applied |
 * | awaiting-election | no-election | `ifNoElection` |
 */
export function stateAfter(event: HandoverEvent, plan: HandoverPlan): HandoverState {
  switch (event) {
    case 'replaced':
      return 'replaced';
    case 'caught-up':
      return plan.resignsAs === undefined ? 'awaiting-election' : 'resigning';
    case 'lagging':
    case 'unsupported':
      return plan.ifImpossible;
    case 'failed':
      return 'awaiting-election';
    case 'no-election':
      return plan.ifNoElection;
    default:
      return event satisfies never;
  }
}

export const isStep = (state: HandoverState): state is HandoverStep =>
  state === 'catching-up' || state === 'resigning' || state === 'awaiting-election';
