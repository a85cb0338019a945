import { InFlight } from './in-flight';

it('returns each operation once, and lists the others oldest first', () => {
  const calls = new InFlight<string[]>();
  const ids = [calls.add(['a']), calls.nextId(), calls.add(['b']), calls.add(['c'])];
  expect(ids).toEqual([1, 2, 3, 4]);
  expect([calls.take(3), calls.take(3), calls.take(2)]).toEqual([['b'], undefined, undefined]);
  expect([calls.size, calls.ids(), [...calls]]).toEqual([2, [1, 4], [['a'], ['c']]]);
});
