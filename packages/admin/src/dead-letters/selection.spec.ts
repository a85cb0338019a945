import { deadLetterOf, matcherOf } from './selection';

const properties = new Map([
  ['batondeadsince', '1000'],
  ['__SHARDINGKEY', 'ann'],
]);
const letter = deadLetterOf({
  messageId: 'A1',
  keys: ['order-1'],
  failureReason: 'gateway timed out',
  storeTimestamp: 9000,
  properties,
} as never);

it.each([
  [{}, true],
  [{ ids: ['A0', 'A1'] }, true],
  [{ ids: ['A'] }, false],
  [{ key: 'order-1' }, true],
  [{ key: 'ann' }, true],
  [{ key: 'order' }, false],
  [{ reason: 'timed' }, true],
  [{ reason: 'timed', key: 'bob' }, false],
  [{ beginMs: 1000, endMs: 1000 }, true],
  [{ beginMs: 1001 }, false],
  [{ endMs: 999 }, false],
])('%j selects the letter: %s', (selection, isSelected) => {
  expect(matcherOf(selection)(letter)).toBe(isSelected);
});

it.each([{ ids: [] }, { ids: [''] }, { key: '' }, { reason: '' }, { beginMs: 2, endMs: 1 }, { endMs: NaN }])(
  'refuses %j',
  (selection) => {
    expect(() => matcherOf(selection)).toThrow(expect.objectContaining({ code: 'BAD_OPTION' }));
  },
);
