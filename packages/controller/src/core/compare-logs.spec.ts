import { liveView } from '../../test/group-states';
import { preferredOf } from './compare-logs';

const TIB = 2 ** 40;
const elected = (...alive: Parameters<typeof liveView>[0]): number | undefined =>
  preferredOf(liveView(alive).alive)?.brokerId;

describe('the order of candidates (controller.md 5.2)', () => {
  test('1 no live candidate', () => expect(elected()).toBeUndefined());
  test('4 higher epoch first', () =>
    expect(elected({ id: 1, epoch: 1, maxOffset: 10 ** 12 }, { id: 2, epoch: 2, maxOffset: 10 })).toBe(2));
  test('4 then higher offset', () => expect(elected({ id: 1, maxOffset: 9 }, { id: 2, maxOffset: 10 })).toBe(2));
  test('4 then lower priority', () => expect(elected({ id: 1, priority: 2 }, { id: 2, priority: 1 })).toBe(2));
  test('4 no priority is the last', () => expect(elected(1, { id: 2, priority: 2 })).toBe(2));
  test('4 negative priorities do not overflow', () =>
    expect(elected({ id: 1, priority: 2_147_483_647 }, { id: 2, priority: -2_147_483_648 })).toBe(2));
  test('4 priority does not beat a longer log', () =>
    expect(elected({ id: 1, maxOffset: 9, priority: 0 }, { id: 2, maxOffset: 10 })).toBe(2));
  test('4 a heartbeat without a log position ranks last', () =>
    expect(elected({ id: 1, epoch: -1, maxOffset: -1 }, { id: 2, epoch: 0, maxOffset: 0 })).toBe(2));
  test('5 equal in all: the lower id', () => expect(elected(3, 2)).toBe(2));
});

describe('known-losses: offset-compare-32-bit', () => {
  test.each([2 ** 31 - 1, 2 ** 31, 2 ** 31 + 1, 2 ** 32, 2 ** 33, TIB])('logs that are %d bytes apart', (gap) => {
    expect(elected({ id: 1, maxOffset: 5 }, { id: 2, maxOffset: 5 + gap })).toBe(2);
    expect(elected({ id: 1, maxOffset: 5 + gap }, { id: 2, maxOffset: 5 })).toBe(1);
  });
});
