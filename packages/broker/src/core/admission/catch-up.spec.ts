import { CatchUp } from './catch-up';

const FAR = 1 << 30;

/** Each step: the bytes not copied, whether dispatch is behind, and whether the replica may be in the set. */
it.each<[string, ...[number, boolean, boolean][]]>([
  ['a new process first processes its own log', [0, true, false], [0, false, true]],
  ['a member stays despite a dispatch lag', [0, false, true], [0, true, true], [1 << 20, true, true]],
  ['a member stays despite a replication lag', [0, false, true], [FAR, false, true]],
  [
    'a bulk copy must be complete and processed',
    [0, false, true],
    [FAR, true, false],
    [FAR, false, false],
    [0, true, false],
    [0, false, true],
  ],
])('%s', (_name, ...steps) => {
  const catchUp = new CatchUp();
  let lags = false;
  catchUp.add('dispatch', () => lags);
  for (const [uncopiedBytes, isBehind, isCaughtUp] of steps) {
    lags = isBehind;
    expect(catchUp.update(uncopiedBytes)).toBe(isCaughtUp);
  }
});
