import { nextRewrite, type FileFacts } from './shrink-policy';

const LIMITS = { isUrgent: false, logFileSize: 1 << 30 };
const file = (liveBytes: number, more: Partial<FileFacts> = {}): FileFacts => ({
  liveBytes,
  deadBytes: 0,
  hasDead: (more.deadBytes ?? 0) > 0,
  isCondemned: false,
  isIsolated: false,
  ageMs: 0,
  load: 0,
  ...more,
});

it.each([
  ['is half dead', { deadBytes: 100 }, false, 1],
  ['is a little dead', { deadBytes: 20 }, false, 0],
  ['is a little dead on a full disk', { deadBytes: 20 }, true, 1],
  ['has a dead byte and is old', { deadBytes: 1, ageMs: 90_000_000 }, false, 1],
  ['is only old', { ageMs: 90_000_000 }, false, 0],
  ['has a byte of a deleted topic', { deadBytes: 1, isCondemned: true }, false, 1],
])('a file that %s', (_name, facts, isUrgent, rewritten) => {
  expect(nextRewrite([file(100, facts)], { ...LIMITS, isUrgent })).toHaveLength(rewritten);
});

it.each([{ isIsolated: true }, { load: 0.6 }, { liveBytes: 64 << 20 }])('a file with %j is not merged', (facts) => {
  expect(nextRewrite([file(100), file(100, facts)], LIMITS)).toEqual([]);
});

it('a thousand tiny files become a few, and each byte is copied a few times', () => {
  let files: FileFacts[] = [];
  let copied = 0;
  for (let count = 0; count < 1000; count++) {
    files.push(file(1));
    for (let group = nextRewrite(files, LIMITS); group.length > 0; group = nextRewrite(files, LIMITS)) {
      const bytes = group.reduce((sum, { liveBytes }) => sum + liveBytes, 0);
      files = files.toSpliced(files.indexOf(group[0]!), group.length, file(bytes));
      copied += bytes;
    }
  }
  expect(files.length).toBeLessThanOrEqual(10);
  expect(copied).toBeLessThan(12_000);
});
