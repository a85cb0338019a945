import { MemberPosition } from './member-position';

const MINUTE_MS = 60_000;

it.each<[string, [offset: number, finishedBelow: number, minute: number][], number]>([
  ['may have finished nothing that it has just fetched', [[150, 0, 1]], 100],
  ['cannot have fetched further ahead than its client allows', [[5000, 0, 1]], 2900],
  [
    'has finished what it fetched long ago',
    [
      [150, 0, 1],
      [150, 0, 16],
      [180, 0, 32],
    ],
    150,
  ],
  ['may state its progress', [[150, 140, 1]], 140],
  [
    'may go back',
    [
      [150, 0, 16],
      [50, 0, 17],
      [160, 0, 33],
    ],
    50,
  ],
])('a member that began at 100 %s', (_name, pulls, unfinishedFrom) => {
  const position = new MemberPosition(100, 100, 0);
  for (const [offset, finishedBelow, minute] of pulls) position.pulled(offset, finishedBelow, minute * MINUTE_MS);
  expect(position.unfinishedFrom).toBe(unfinishedFrom);
});
