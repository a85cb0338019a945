import { needsOf, type QueueFacts, type Reader } from './needs';

const reader = (group: string, offset: number, more: Partial<Reader> = {}): Reader => ({
  kind: 'group',
  group,
  offset,
  givenUpBelow: 0,
  ...more,
});
const UNREAD = { kind: 'topic', group: '', offset: 0 } as const;
const LETTERS = { kind: 'dead-letters', group: 'billing', offset: 12 } as const;

it.each<[string, Partial<QueueFacts>, string[]]>([
  ['nobody reads it', {}, ['topic  10-20 owed']],
  [
    'its values are compacted, and read',
    { waiting: { ...UNREAD, kind: 'values' }, readers: [reader('billing', 20)] },
    ['values  10-20 owed'],
  ],
  ['it has only copies', { waiting: undefined }, []],
  ['its last group was deleted', { waiting: { ...UNREAD, offset: 15 } }, ['topic  15-20 owed']],
  [
    'groups read it',
    { readers: [reader('a', 18), reader('b', 3), reader('c', 20)] },
    ['group b 10-20 owed', 'group a 18-20 owed'],
  ],
  ['its only group is given up', { readers: [reader('a', 12, { givenUpBelow: Infinity })] }, []],
  ['a group reads again', { readers: [reader('a', 12, { givenUpBelow: 16 })] }, ['group a 16-20 owed']],
  ['a group has popped', { readers: [reader('a', 20, { unfinishedFrom: 14 })] }, ['group a 14-20 owed received']],
  [
    'a member has fetched ahead',
    { readers: [reader('a', 18, { kind: 'member', unfinishedFrom: 14 })] },
    ['member a 14-18 received', 'member a 18-20 owed'],
  ],
  ['a member is absent', { readers: [reader('a', 18, { kind: 'member', isAbsent: true })] }, ['member a 18-20']],
  [
    'a group has read its dead letters',
    { waiting: LETTERS, readers: [reader('alerts', 20)] },
    ['dead-letters billing 12-20 owed'],
  ],
  ['it has traces', { isDiagnostic: true, readers: [reader('a', 18)] }, ['group a 18-20']],
])('a queue with the messages 10 to 19, if %s', (_name, facts, expected) => {
  const needs = needsOf({ first: 10, end: 20, readers: [], waiting: UNREAD, isDiagnostic: false, ...facts });
  const lines = needs.map(
    ({ kind, group, from, to, isOwed, isReceived }) =>
      `${kind} ${group} ${from}-${to}${isOwed ? ' owed' : ''}${isReceived ? ' received' : ''}`,
  );
  expect(lines).toEqual(expected);
});
