import { groupNotifier } from './notify-group';

function groupOf(size: number) {
  const notified: number[] = [];
  const timers = new Set<{ atMs: number; task: () => void }>();
  let nowMs = 0;
  const after = (delayMs: number, task: () => void) => {
    const timer = { atMs: nowMs + delayMs, task };
    timers.add(timer);
    return () => timers.delete(timer);
  };
  const host = { clock: { monotonicMs: () => nowMs }, timers: { after } };
  const notify = groupNotifier(host as never, { config: { notifyConsumerIdsChangedEnable: true }, groups: new Map() });
  const member = (id: number) => ({ peer: { oneway: () => id === 0 && notified.push(nowMs) } });
  const state = { group: 'g', connections: new Map(Array.from({ length: size }, (_, id) => [id, member(id)])) };
  return {
    /** The times at which the first member was notified. */
    notified,
    timers,
    leave(): void {
      state.connections.delete(state.connections.size - 1);
      notify(state as never);
    },
    advance(ms: number): void {
      nowMs += ms;
      for (const timer of timers) if (timer.atMs <= nowMs && timers.delete(timer)) timer.task();
    },
  };
}

it('merges the changes of a large group, and announces the last one', () => {
  const group = groupOf(501);
  for (let left = 0; left < 400; left++) {
    group.leave();
    group.advance(1);
  }
  group.advance(600);
  group.advance(10_000);
  expect(group.notified).toEqual([0, 1000]);
});

it('does not delay the changes of a small group', () => {
  const group = groupOf(4);
  group.leave();
  group.advance(10);
  group.leave();
  expect(group.notified).toEqual([0, 10]);
});

it('leaves no timer when all members have left', () => {
  const group = groupOf(100);
  for (let left = 0; left < 100; left++) group.leave();
  expect([group.notified, group.timers.size]).toEqual([[0], 0]);
});
