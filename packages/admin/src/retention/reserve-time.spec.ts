import { obstacleToKeeping } from './kept-state';
import { attributeChangesOf, limitAfter, reserveHoursAfter } from './reserve-time';

it.each([
  [undefined, 24],
  ['+message.type=FIFO', 24],
  ['+a=b,+reserve.time=5', 5],
  ['+reserve.time=-1', undefined],
  ['+reserve.time=0', undefined],
  ['-reserve.time', undefined],
  ['-reserve.time,+reserve.time=5', 5],
  ['+reserve.time=HOURS', 24],
])('after the changes %s, a reserve.time of 24 is %s', (changes, hours) => {
  expect(reserveHoursAfter({ 'reserve.time': '24' }, attributeChangesOf(changes))).toBe(hours);
});

const unset = { keepsFiles: true, brokerHours: undefined };
const set = { keepsFiles: true, brokerHours: 48 };

it.each([
  ['a first time, even a long one', undefined, 500, unset, { hours: 500, sparesUnread: false }],
  ['a lower time', 100, 99, set, { hours: 99, sparesUnread: false }],
  ['the same time', 100, 100, set, undefined],
  ['a higher time', 1, 2, set, undefined],
  ['the removal of a short time', 24, undefined, set, undefined],
  ['the removal of a long time', 60, undefined, set, { hours: 48, sparesUnread: false }],
  ['a return to the default', 100, undefined, unset, { hours: 72, sparesUnread: true }],
  ['a return to an unknown retention', 1, undefined, undefined, { hours: undefined, sparesUnread: false }],
  ['a time without effect', 100, 1, { ...unset, keepsFiles: false }, undefined],
])('the limit that %s brings', (_, before, after, broker, limit) => {
  expect(limitAfter(before, after, broker)).toEqual(limit);
});

const current = { batonmqRelease: '0.2.0', batonmqFormatVersion: '4', keptFiles: 'off' };

it.each([
  [current, undefined],
  [{}, 'runs RocketMQ'],
  [{ batonmqRelease: '0.1.0', batonmqFormatVersion: '3' }, expect.stringContaining('0.1.0 (format version 3)')],
  [{ ...current, tieredBehindMs: '0' }, expect.stringContaining('has tiered storage')],
])('the obstacle of a replica with the status %j', (status, obstacle) => {
  expect(obstacleToKeeping(new Map(Object.entries(status)))).toEqual(obstacle);
});
