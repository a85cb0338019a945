import { Reviver, type ReviverDeps } from './reviver';

/** A new master clamps offsets to the end of their queue, but a revive offset names the last record that was processed. */
it.each([
  [0, []],
  [5, [4]],
])('reads the next record of a queue that a power loss has cut to %i records', (end, commits) => {
  let maxOffset = end;
  const committed: number[] = [];
  const offsets = { query: () => end, commit: (...args: unknown[]) => committed.push(args[3] as number) };
  const deps = { store: { maxOffsetInQueue: () => maxOffset }, offsets } as unknown as ReviverDeps;
  const reviver = new Reviver(deps, 'revive', 0);
  maxOffset++;
  expect(reviver.unread).toBe(1);
  expect(committed).toEqual(commits);
});
