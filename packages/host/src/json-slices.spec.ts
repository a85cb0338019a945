import { jsonSlices } from './json-slices';

it.each([7, [[]], {}, { a: undefined, b: [undefined, null, NaN, 'é"'], c: { d: { e: { f: [1] } } }, g: new Date(0) }])(
  'encodes %j in one slice, as JSON.stringify does',
  (value) => {
    expect(Array.from(jsonSlices(value), String)).toEqual([JSON.stringify(value)]);
  },
);

it.each([
  ['string', `x${'😀'.repeat(1 << 20)}`],
  ['array', Array.from({ length: 100_000 }, (_, offset) => ({ offset, group: 'billing' }))],
])('divides a long %s', (_, table) => {
  const value = { snapshot: { table } };
  const slices = [...jsonSlices(value)];
  expect(Math.max(...slices.map(({ length }) => length))).toBeLessThan(1 << 20);
  expect(JSON.stringify(JSON.parse(String(Buffer.concat(slices)))) === JSON.stringify(value)).toBe(true);
});
