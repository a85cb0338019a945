import { NAME } from '../../test/group-states';
import { heartbeatOf } from '../../test/heartbeats';
import { Departures } from './departures';

const NOW_MS = 5000;
const MAX_PER_NAME = 16;

let departures: Departures;
beforeEach(() => {
  departures = new Departures({ wallMs: () => NOW_MS });
});

it.each([
  [['disk'], 'disk-failed', undefined],
  [['stop'], 'stopped', undefined],
  [['stop', 'transfer'], 'stopped', true],
  [['transfer', 'stop'], 'stopped', true],
])('the announcements %j count as %s, although the connection then closes', (announcements, reason, isReplicated) => {
  for (const leaving of announcements) departures.heard(heartbeatOf(1, { leaving }));

  departures.add(heartbeatOf(1), 'disconnected');

  expect(departures.of(NAME)).toMatchObject([{ reason, isReplicated }]);
});

it('a return ends the departure of that broker only', () => {
  const silentMs = 1000;
  departures.add(heartbeatOf(1), 'disconnected');
  departures.add(heartbeatOf(2), 'unresponsive', silentMs);

  departures.heard(heartbeatOf(1));

  expect(departures.of(NAME)).toMatchObject([{ brokerId: 2, atMs: NOW_MS - silentMs }]);
});

it('the departures of one group are bounded', () => {
  for (let id = 0; id <= MAX_PER_NAME; id++) departures.add(heartbeatOf(id), 'disconnected');

  expect(departures.of(NAME)).toHaveLength(MAX_PER_NAME);
});
