import { SuspendedPulls } from './suspended-pulls';

it('resumes one expensive pull per tick, and lets other users go first', () => {
  const ticks: (() => void)[] = [];
  const woken: unknown[] = [];
  const timers = { after: (_ms: number, run: () => void) => ticks.push(run) };
  const pulls = new SuspendedPulls({ timers } as never, ({ reservation }) => woken.push(reservation.user));
  const filter = { work: () => woken.length * 2_000_000 };
  for (const user of 'aaab')
    pulls.suspend('T', 0, { peer: {}, offset: 0, filter, reservation: { user, release: () => {} } } as never);
  pulls.arrived('T', 0, 1, 0);
  expect(woken).toEqual(['a']);
  for (const tick of ticks) tick();
  expect([woken.join(''), pulls.size]).toEqual(['abaa', 0]);
});
