import { retainedEntries } from './retained-entries';

it('counts the entries of nested collections, but no bytes', () => {
  const unit = { byName: new Map([['a', new Set([1, 2])]]), part: { list: [null, Buffer.alloc(8)] } };

  expect(retainedEntries(unit)).toBe(5);
});

it('counts a cycle once, and leaves out what is excluded', () => {
  const host = { timers: [1, 2, 3] };
  const unit: object[] = [host];
  unit.push(unit);

  expect(retainedEntries(unit, host)).toBe(2);
});
