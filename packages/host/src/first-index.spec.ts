import { firstIndex } from './first-index';

it('finds every boundary in short ranges, and tests no index outside them', () => {
  for (let length = 0; length <= 9; length++) {
    for (let boundary = 0; boundary <= length; boundary++) {
      const isReached = jest.fn((index: number) => index >= boundary);
      expect(firstIndex(length, isReached)).toBe(boundary);
      expect(isReached.mock.calls.filter(([index]) => index < 0 || index >= length)).toEqual([]);
    }
  }
});

it('bisects a range beyond 32 bits', () => {
  const isReached = jest.fn((index: number) => index >= 2 ** 39 + 5);
  expect(firstIndex(2 ** 40, isReached)).toBe(2 ** 39 + 5);
  expect(isReached.mock.calls.length).toBeLessThanOrEqual(41);
});
