import type { Host, Scope } from '@batonmq/host';
import type { ControllerSession } from '../controller/controller-session';
import { isStep, stateAfter } from '../core/handover-machine';
import type {
  HandoverEvent,
  HandoverOutcome,
  HandoverPlan,
  HandoverState,
  HandoverStep,
} from '../core/handover-machine';
import { LOST_PROPOSAL_MS } from '../core/sync-state-set';
import type { ReplicaLog } from '../replica-log';
import type { Mastership } from './mastership';
import { waitUntil } from './wait-until';

interface Attempt {
  readonly mastership: Mastership;
  readonly masterEpoch: number;
  readonly plan: HandoverPlan;
  /** Ends by itself when a later epoch begins. */
  readonly pause: Scope;
}

/** Performs the steps of `handover-machine.ts`, for a planned stop, an unfit master and an operator's election. */
export class Handover {
  constructor(
    private readonly host: Pick<Host, 'clock' | 'timers' | 'log'>,
    private readonly log: Pick<ReplicaLog, 'maxOffset' | 'durableOffset'>,
    private readonly session: Pick<ControllerSession, 'resign' | 'suspendLease' | 'suspendHeartbeats'>,
  ) {}

  /**
   * Makes one attempt. Each has its own pause, so a failure does not resume sends under a stop that began meanwhile.
   * Never rejects.
   * @param onCaughtUp called when the successors have the whole log, before any resignation
   */
  async run(mastership: Mastership, plan: HandoverPlan, onCaughtUp?: () => void): Promise<HandoverOutcome> {
    const attempt = { mastership, masterEpoch: mastership.set.masterEpoch, plan, pause: mastership.pause() };
    let state: HandoverState = 'catching-up';
    let hasCaughtUp = false;
    while (isStep(state)) {
      const event = await this.perform(state, attempt);
      if (event === 'caught-up') {
        hasCaughtUp = true;
        onCaughtUp?.();
      }
      state = stateAfter(event, plan);
    }

    if (state === 'disconnected') this.session.suspendHeartbeats(hasCaughtUp ? 'transfer' : 'stop');
    if (state === 'resumed') this.resume(attempt, hasCaughtUp);
    return state;
  }

  private async perform(step: HandoverStep, attempt: Attempt): Promise<HandoverEvent> {
    const { masterEpoch, plan, pause } = attempt;
    switch (step) {
      case 'catching-up':
        return this.catchUp(attempt);
      case 'resigning':
        return this.session.resign(masterEpoch, plan.resignsAs === 'unfit' || undefined);
      case 'awaiting-election':
        await waitUntil(this.host, () => pause.hasEnded, plan.electionMs);
        return pause.hasEnded ? 'replaced' : 'no-election';
      default:
        return step satisfies never;
    }
  }

  private async catchUp({ mastership, plan, pause }: Attempt): Promise<HandoverEvent> {
    const { log } = this;
    const { set } = mastership;
    const { successorId, catchUpMs } = plan;
    if (catchUpMs === undefined) return 'caught-up';

    const copiedEnd = (): number => (successorId === undefined ? set.replicatedToAll() : set.ackOf(successorId));
    const lagBytes = (): number => log.maxOffset() - copiedEnd();
    const isDurable = (): boolean => (log.durableOffset?.() ?? Infinity) >= log.maxOffset();
    // Sends in progress may wait for any member, which must not delay a named successor.
    const awaitsSends = (): boolean => successorId === undefined && (mastership.waiting > 0 || !isDurable());
    await waitUntil(this.host, () => pause.hasEnded || (lagBytes() <= 0 && !awaitsSends()), catchUpMs);

    if (pause.hasEnded) return 'replaced';
    if (lagBytes() <= 0) return 'caught-up';
    this.host.log.warn({ lagBytes: lagBytes() }, 'not all in-sync replicas have caught up for the handover');
    return 'lagging';
  }

  private resume({ masterEpoch, plan, pause }: Attempt, hasCaughtUp: boolean): void {
    // A resignation may still be applied, and any member may then be elected. So all of them need what follows.
    if (hasCaughtUp && plan.resignsAs !== undefined) this.session.suspendLease(LOST_PROPOSAL_MS);
    pause.end();
    this.host.log.warn({ epoch: masterEpoch, hasCaughtUp }, 'the handover has failed; resuming as master');
  }
}
