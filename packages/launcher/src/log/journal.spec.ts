import { fstatSync } from 'node:fs';
import { markedAs, withPriority } from './journal';

afterEach(() => jest.restoreAllMocks());

it.each([
  [30, 6],
  [40, 4],
  [50, 3],
])('gives a line of level %d the priority %d', (level, priority) => {
  expect(withPriority(`{"level":${level}}\n`)).toBe(`<${priority}>{"level":${level}}\n`);
});

it('marks text only if stderr itself is the journal', () => {
  const { dev, ino } = fstatSync(2, { bigint: true });
  jest.replaceProperty(process, 'env', { JOURNAL_STREAM: `${dev}:${ino}` });
  expect(markedAs('error', 'one\ntwo')).toBe('<3>one\n<3>two');
  process.env['JOURNAL_STREAM'] = `${dev}:${ino + 1n}`;
  expect(markedAs('error', 'one\ntwo')).toBe('one\ntwo');
});
