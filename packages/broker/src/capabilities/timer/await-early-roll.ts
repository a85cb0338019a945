import type { Host } from '@batonmq/host';
import { sleep } from '@batonmq/host/internals';
import type { StateHandle } from '../../state/derived-state';
import type { TimerWheel } from './files/timer-wheel';
import type { TimerLeader } from './timer-leader';
import type { TimerProgress } from './timer-progress';

const POLL_MS = 20;
/** A roll that takes longer goes on, and a later cleaning pass finds it done. */
const MAX_WAIT_MS = 10_000;

/** See `Mover.moveBelow`. The wheel forgets the originals only once their copies are confirmed. */
export async function awaitEarlyRoll(
  { clock, timers }: Pick<Host, 'clock' | 'timers'>,
  state: StateHandle<TimerProgress, TimerLeader>,
  wheel: TimerWheel,
  limits: { readonly logOffset: number; readonly maxBytes: number },
): Promise<boolean> {
  const { leader } = state;
  const roll = leader?.beginEarlyRoll(limits.logOffset, limits.maxBytes);
  state.wake();
  const deadlineMs = clock.monotonicMs() + MAX_WAIT_MS;
  const mayComplete = (): boolean => roll !== undefined && roll.state !== 'failed' && state.leader === leader;
  while (mayComplete() && clock.monotonicMs() < deadlineMs) {
    await sleep(timers, POLL_MS);
    if ((wheel.oldest?.firstPhy ?? Infinity) >= (roll?.below ?? Infinity)) return true;
  }
  return false;
}
