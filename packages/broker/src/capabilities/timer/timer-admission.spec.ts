import { silentLimits } from '@batonmq/host/internals';
import { pair, TIMER_TOPIC } from '@batonmq/message';
import type { Random } from '@batonmq/host';
import { TimerAdmission } from './timer-admission';

function admit(count: number, user?: string): void {
  const host = { clock: { wallMs: () => 0, monotonicMs: () => 0 }, random: { next: () => 0.6 } as Random };
  const settings = { timerCongestNumEachSlot: 2, timerPrecisionMs: 1000, timerMaxDelaySec: 60 };
  const message = { topic: TIMER_TOPIC, body: Buffer.alloc(0), properties: pair('TIMER_OUT_MS', '5000') };
  new TimerAdmission({ ...host, limits: silentLimits() }, settings, (slotMs) => (slotMs === 5000 ? count : 0)).admit(
    message,
    user,
  );
}

it.each([undefined, 'shop'])(
  'rejects the messages of the user %s at random, between the limit and twice the limit',
  (user) => {
    expect(() => admit(3, user)).not.toThrow();
    expect(() => admit(4, user)).toThrow('flow control');
  },
);
