import { groupNotifier } from './notify-group';

it('does not tell each member of every other that leaves in the same tick', () => {
  let sent = 0;
  const due: (() => void)[] = [];
  const host = {
    clock: { monotonicMs: () => sent },
    timers: { endOfTick: (task: () => void) => due.push(task) },
  };
  const notify = groupNotifier(host as never, { config: { notifyConsumerIdsChangedEnable: true }, groups: new Map() });
  const connections = new Map(Array.from({ length: 100 }, (_, id) => [id, { peer: { oneway: () => sent++ } }]));
  for (let id = 0; id < 97; id++) {
    connections.delete(id);
    notify({ group: 'g', connections } as never);
  }
  expect(sent).toBe(99);
  for (const task of due) task();
  expect(sent).toBe(99 + 3);
});
