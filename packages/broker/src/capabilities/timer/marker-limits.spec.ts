import { silentLimits } from '@batonmq/host/internals';
import { pair, TIMER_TOPIC } from '@batonmq/message';
import { MarkerLimits } from './marker-limits';

it('gives a user most of the delete markers of each slot, until that slot is past', () => {
  const limits = new MarkerLimits(silentLimits(), 8);
  const charge = (user: string, slotMs: number, nowMs = 0, key = 'a') =>
    limits.charge(
      { topic: TIMER_TOPIC, properties: pair('TIMER_OUT_MS', String(slotMs)) + pair('TIMER_DEL_UNIQKEY', key) },
      user,
      nowMs,
    );
  for (const slotMs of [...Array<number>(7).fill(500_000), 501_000]) charge('hostile', slotMs);
  expect(() => charge('hostile', 500_000, 400_000)).toThrow('[LIMIT recalls]');
  charge('hostile', 500_000, 400_000, '');
  charge('honest', 500_000, 400_000);
  charge('hostile', 500_000, 600_000);
});
