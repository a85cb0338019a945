import { type FileHead, chooseStartFile } from './start-file';

const OLDEST = 0;
const head = (start: number, storeTimestamp: number, physicalOffset = start): FileHead => ({
  start,
  record: { physicalOffset, storeTimestamp },
});

it.each([
  [{ clean: true, lastDispatched: 200 }, 200],
  [{ clean: true, lastDispatched: 199 }, 100],
  [{ clean: false, safeTimestamp: 20, atMost: 200 }, 200],
  [{ clean: false, safeTimestamp: 19, atMost: 200 }, 100],
  [{ clean: false, safeTimestamp: 20, atMost: 199 }, 100],
  [{ clean: false, safeTimestamp: 9, atMost: 200 }, OLDEST],
] as const)('starts at the newest file that is known to be dispatched: %j', (known, start) => {
  expect(chooseStartFile([head(200, 20), head(100, 10)], OLDEST, known)).toBe(start);
});

it.each([
  ['is invalid', { start: 100, record: undefined }],
  ['has no time', head(100, 0)],
  ['belongs to another offset', head(100, 10, 0)],
])('does not start at a file whose first record %s', (_what, first) => {
  expect(chooseStartFile([first], OLDEST, { clean: true, lastDispatched: Infinity })).toBe(OLDEST);
});
