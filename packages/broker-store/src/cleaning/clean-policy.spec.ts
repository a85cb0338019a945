import { isDeleteHour, verdictOf } from './clean-policy';
import { Fullness } from './fullness';

const LEVELS = [Fullness.LOW, Fullness.SHORT, Fullness.NEEDED, Fullness.NEARLY_FULL, Fullness.FULL];

it.each([
  ['young', 'never', 'keep keep keep keep keep'],
  ['young', 'unowed', 'keep if-unneeded if-unneeded if-unowed if-unowed'],
  ['young', 'forced', 'keep delete delete delete delete'],
  ['old', 'never', 'if-unneeded if-unneeded for-space for-space for-space'],
  ['old', 'unowed', 'if-unneeded if-unneeded for-space for-space for-space'],
  ['old', 'forced', 'if-unneeded for-space for-space for-space for-space'],
  ['expired', 'never', 'delete delete delete delete delete'],
] as const)('decides about a file that is %s in the mode %s, as the disk fills', (age, mode, verdicts) => {
  expect(LEVELS.map((fullness) => verdictOf(age, mode, fullness)).join(' ')).toBe(verdicts);
});

it('deletes only in the listed hours, and does not take an empty entry for midnight', () => {
  expect([0, 4, 5, 16].filter((hour) => isDeleteHour('04;16; ', hour))).toEqual([4, 16]);
});
