import type { QueueProgress } from '../../groups';
import { withObservedWaits } from '../../queue-waits';
import type { GroupMember } from '../../views/group-detail';
import type { GroupSnapshot } from '../snapshot';
import { consumerGaps, groupProblemsOf, groupWarningsOf } from './consumers';

const queue = (changes: Partial<QueueProgress> = {}): QueueProgress => ({
  topic: 'orders',
  brokerName: 'a',
  queueId: 0,
  brokerOffset: 9,
  consumerOffset: 7,
  pullOffset: 7,
  lastTimestamp: 0,
  waitedMs: 10_000,
  ...changes,
});
const member = (changes: Partial<GroupMember> = {}) =>
  ({ filters: { orders: 'TAG *' }, queues: [queue()], ...changes }) as GroupMember;
const online = (subString = '*', messageModel = 'CLUSTERING') =>
  ({ messageModel, subscriptionTable: { orders: { subString } } }) as never;
const one = (changes: Partial<QueueProgress>) => ({ queues: [queue(changes)] });
const silent = member({ problem: 'timeout', filters: {}, queues: [] });

it.each<[string, Partial<GroupSnapshot>, string[]]>([
  ['an offset that has not moved', {}, ['group-stuck']],
  ['a large backlog that moves', one({ brokerOffset: 1e9, waitedMs: 4000 }), []],
  ['an offset that may yet move', one({ waitedMs: 9999 }), ['progress-unknown']],
  ["one reading of RocketMQ's broker", one({ waitedMs: undefined }), ['progress-unknown']],
  ['a handler that is always slow', one({ usualWaitMs: 15_000, waitedMs: 20_000 }), []],
  ['a job that takes longer than usual', one({ usualWaitMs: 15_000, waitedMs: 25_000 }), ['progress-unknown']],
  ['a job of twenty minutes', one({ usualWaitMs: 1_200_000, waitedMs: 1_200_000 }), []],
  ['a stall after a long one', one({ usualWaitMs: 86_400_000, waitedMs: 3_600_000 }), ['group-stuck']],
  ['messages that a filter may exclude', { connection: online('paid') }, ['progress-unknown']],
  ['messages that have passed the filter', { connection: online('paid'), ...one({ pullOffset: 9 }) }, ['group-stuck']],
  ['no backlog', one({ consumerOffset: 9 }), []],
  ['offline', { connection: undefined }, ['no-consumers']],
  ['offline without a backlog', { connection: undefined, queues: [] }, []],
  ['disabled', { isDisabled: true }, ['group-disabled, group-stuck']],
  ['a queue without an owner', one({ queueId: 1 }), ['queues-unowned, group-stuck']],
  [
    'a silent member, which may own it',
    { ...one({ queueId: 1 }), members: [member(), silent] },
    ['group-stuck', 'subscriptions-unknown'],
  ],
  ['pop consumers, which own no queues', { members: [member({ queues: [] })] }, ['group-stuck']],
  ['a former topic', one({ topic: 'old' }), ['topics-dropped, group-stuck']],
  ['broadcasting', { connection: online('*', 'BROADCASTING') }, []],
  [
    'other filters',
    { queues: [], members: [member(), member({ filters: { orders: 'TAG a' } })] },
    ['subscriptions-differ'],
  ],
])('judges %s', (_, changes, expected) => {
  const group = {
    group: 'billing',
    cluster: 'c',
    isDisabled: false,
    queues: [queue()],
    members: [member()],
    connection: online(),
    ...changes,
  };
  expect(groupProblemsOf(group)).toEqual([]);
  const findings = [...groupWarningsOf(group), ...consumerGaps(group)];
  expect(findings.map((found) => [found, ...found.symptoms].map(({ kind }) => kind).join(', '))).toEqual(expected);
});

it.each([
  ['stood behind a backlog', {}, 13_000],
  ['has moved', { consumerOffset: 6 }, 0],
  ['had no backlog', { brokerOffset: 7 }, 0],
])('adds up its own readings of an offset that %s', (_, before, waitedMs) => {
  expect(withObservedWaits([queue({ waitedMs: undefined })], [queue(before)], 3000)).toMatchObject([{ waitedMs }]);
});

it.each<[string, GroupMember[], string]>([
  ['the owner', [member({ clientId: 'a' }), { ...silent, clientId: 'b' }], 'a'],
  ['a frozen member', [member({ clientId: 'a', queues: [] }), { ...silent, clientId: 'b' }], 'b'],
  ['all pop consumers', ['a', 'b'].map((clientId) => member({ clientId, queues: [] })), 'a, b'],
  ['the address for an id that is any text', [member({ clientId: 'a\nb', clientAddr: '10.0.0.1:5' })], '10.0.0.1:5'],
])('names %s for a stalled queue', (_, members, expected) => {
  const group = { group: 'g', cluster: 'c', isDisabled: false, queues: [queue()], members, connection: online() };
  expect(groupWarningsOf(group)[0]?.values['members']).toBe(expected);
});
