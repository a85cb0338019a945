import type { Clock } from '@batonmq/host';
import { operatorPlan } from '../core/handover-machine';
import type { Handover } from './handover';
import type { Mastership } from './mastership';

/** The wait after a failed transfer, so that repeated requests cannot block sends. */
const COOLDOWN_MS = 30_000;
/** A successor that lags more cannot catch up in time. */
const MAX_LAG_BYTES = 16 << 20;
const BUSY = 'not an active master, or a transfer is in progress';

/** Admits the handovers that a controller requests before an operator's election. */
export class RequestedTransfer {
  /** The earliest time of each mastership's next transfer. Infinity during one. */
  private readonly notBeforeMs = new WeakMap<Mastership, number>();

  constructor(
    private readonly clock: Pick<Clock, 'monotonicMs'>,
    private readonly handover: Pick<Handover, 'run'>,
  ) {}

  /**
   * Resolves when broker `id` has the whole log. Sends then stay paused for its election.
   * @returns the reason for failure; undefined on success
   */
  async prepare(mastership: Mastership, id: number): Promise<string | undefined> {
    const objection = this.objectionTo(mastership, id);
    if (objection !== undefined) return objection;

    const plan = operatorPlan(id);
    this.notBeforeMs.set(mastership, Infinity);
    return new Promise((resolve) => {
      const onCaughtUp = (): void => resolve(mastership.isActive ? undefined : BUSY);
      void this.handover.run(mastership, plan, onCaughtUp).then((outcome) => {
        this.notBeforeMs.set(mastership, outcome === 'replaced' ? -Infinity : this.clock.monotonicMs() + COOLDOWN_MS);
        resolve(`broker ${id} did not catch up within ${plan.catchUpMs} ms`);
      });
    });
  }

  private objectionTo(mastership: Mastership, id: number): string | undefined {
    const { set } = mastership;
    const notBeforeMs = this.notBeforeMs.get(mastership) ?? -Infinity;
    if (!mastership.isActive || notBeforeMs === Infinity) return BUSY;
    if (this.clock.monotonicMs() < notBeforeMs) return 'a recent master transfer failed; retry later';
    if (!set.ids.includes(id)) return `broker ${id} is not in the SyncStateSet`;
    const lagBytes = set.written - set.ackOf(id);
    return lagBytes > MAX_LAG_BYTES ? `broker ${id} lacks ${lagBytes} B` : undefined;
  }
}
