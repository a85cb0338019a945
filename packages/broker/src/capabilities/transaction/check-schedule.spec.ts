import { nextStep } from './check-schedule';

/** The rounds in which a transaction is checked, until it is discarded. */
function checkedRounds(rounds: number, checkMax?: number): number[] {
  const checked: number[] = [];
  for (let round = 1; round <= rounds; round++) {
    const step = nextStep(checked.length, round - (checked.at(-1) ?? 0), checkMax);
    if (step === 'discard') break;
    if (step === 'check') checked.push(round);
  }
  return checked;
}

it('checks in every round up to a maximum that is set', () => {
  expect(checkedRounds(100, 0)).toEqual([]);
  expect(checkedRounds(100, 20)).toEqual(Array.from({ length: 20 }, (_, index) => index + 1));
});

it('checks at growing intervals without one', () => {
  expect(checkedRounds(40).slice(13)).toEqual([14, 15, 16, 18, 21, 25, 30, 36]);
  expect(checkedRounds(72 * 120)).toHaveLength(145);
});
