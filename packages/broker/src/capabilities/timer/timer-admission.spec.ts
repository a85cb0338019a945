import { pair } from '@batonmq/message';
import { TIMER_TOPIC } from '@batonmq/message/internals';
import type { Random } from '@batonmq/host';
import { TimerShares } from '../../core/timer-shares';
import { TimerAdmission } from './timer-admission';

function admit(count: number, user?: string): void {
  const host = { clock: { wallMs: () => 0, monotonicMs: () => 0 }, random: { next: () => 0.6 } as Random };
  const shares = new TimerShares(host.clock);
  shares.settings = { timerCongestNumEachSlot: 2, timerPrecisionMs: 1000, timerMaxDelaySec: 60 };
  const message = { topic: TIMER_TOPIC, body: Buffer.alloc(0), properties: pair('TIMER_OUT_MS', '5000') };
  new TimerAdmission(host, shares, (slotMs) => (slotMs === 5000 ? count : 0)).admit(message, user);
}

it('rejects messages without a user at random, between the limit and twice the limit', () => {
  expect(() => admit(3)).not.toThrow();
  expect(() => admit(4)).toThrow('flow control');
});

it("does not count others' messages against a user", () => {
  expect(() => admit(100, 'honest')).not.toThrow();
});
