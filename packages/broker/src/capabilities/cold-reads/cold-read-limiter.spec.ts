import { ColdReadLimiter, type ColdBounds } from './cold-read-limiter';

const BOUNDS = { cgColdReadThreshold: 100, globalColdReadThreshold: 1000, usePIDColdCtrStrategy: false };
const meterWith = (more: Partial<ColdBounds> = {}): ColdReadLimiter =>
  new ColdReadLimiter(() => ({ ...BOUNDS, coldCtrStrategyEnable: false, ...more }));

it('throttles a group over its quota until the next round', () => {
  const meter = meterWith();
  meter.add('greedy', 100, 0);
  meter.add('modest', 99, 0);
  expect(['greedy', 'modest', 'other'].map((group) => meter.isThrottled(group))).toEqual([true, false, false]);
  meter.next(5000);
  expect(meter.isThrottled('greedy')).toBe(false);
});

it('throttles all cold readers above the global threshold', () => {
  const meter = meterWith();
  for (let i = 0; i < 20; i++) meter.add(`group-${i}`, 50, 0);
  expect(meter.isThrottled('group-3')).toBe(true);
  expect(meter.isThrottled('reads recent ones')).toBe(false);
});

it('throttles only the users beyond their share of the global threshold', () => {
  const meter = meterWith({ cgColdReadThreshold: 10_000 });
  const read = (user: string, bytes: number): boolean => {
    meter.add(user, bytes, 0);
    return meter.isThrottled(user, user);
  };
  expect([read('greedy', 1), read('modest', 1), read('greedy', 900)]).toEqual([false, false, false]);
  expect([read('greedy', 100), read('modest', 100), read('modest', 400)]).toEqual([true, false, true]);
});

it('applies limits set by an operator', () => {
  const meter = meterWith();
  meter.setBound('greedy', 500);
  meter.add('greedy', 499, 0);
  expect(meter.isThrottled('greedy')).toBe(false);
  meter.removeBound('greedy');
  expect(meter.isThrottled('greedy')).toBe(true);
  expect(meter.toJson()).toMatchObject({ runtimeTable: { greedy: { coldAcc: 499 } }, globalAcc: 499, configTable: {} });
});

it('adapts limits to the spare capacity', () => {
  const meter = meterWith({ coldCtrStrategyEnable: true });
  const round = (bytes: number, others = 0): void => {
    meter.add('greedy', bytes, 0);
    if (others > 0) meter.add('others', others, 0);
    meter.next(0);
  };
  round(100);
  expect(meter.toJson()).toMatchObject({ configTable: { 'greedy||adaptive': 150 } });
  round(150);
  expect(meter.toJson()).toMatchObject({ configTable: { 'greedy||adaptive': 225 } });
  round(0, 2000);
  expect(meter.toJson()).toMatchObject({ configTable: { 'greedy||adaptive': 180 } });
  meter.next(60_000);
  expect(meter.toJson()).toMatchObject({ runtimeTable: {}, configTable: {} });
});
