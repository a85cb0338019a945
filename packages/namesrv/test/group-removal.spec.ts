import { runToCompletion, type Steps } from '@batonmq/host/internals';
import { NO_TOPICS } from '@batonmq/protocol';
import type { TopicDelta } from '../src/registration';
import { routeBody } from '../src/route-responses';
import { RouteTable } from '../src/route-table';
import { registration } from './route-script';
import { MANY_TOPICS } from './simulated-name-server';

const CALLER = { connection: 1, host: 'home' };
const NOW_MS = 0;

let table: RouteTable;
let cleanups: Steps<void>[];
let allChanged: jest.Mock;
beforeEach(() => {
  cleanups = [];
  allChanged = jest.fn();
  table = new RouteTable({
    topicChanged: () => {},
    allChanged,
    runInBackground: (steps) => cleanups.push(steps),
    minBrokerIdChanged: () => {},
  });
});

function registering(topics: readonly string[], delta?: TopicDelta) {
  const master = registration('b', 0, 'A', new Map([['topics', topics.join()]]));
  return table.register({ ...master, delta }, CALLER, NOW_MS);
}

const route = () => routeBody(table, 'T', { actingMaster: false, orderTopicConf: undefined });

describe('a removed group whose topics are cleaned up in the background', () => {
  beforeEach(() => {
    runToCompletion(registering(MANY_TOPICS));
    table.connectionLost(CALLER.connection, NOW_MS);
  });

  it('is out of all routes before the cleanup', () => {
    expect(cleanups).toHaveLength(1);
    expect(allChanged).toHaveBeenCalledTimes(1);
    expect(route()).toBeUndefined();
  });

  it('can register again, and the cleanup leaves its new routes', () => {
    runToCompletion(registering(['T', 'U']));
    expect(table.queuesOf('T')).toHaveLength(1);

    for (const cleanup of cleanups) runToCompletion(cleanup);

    expect(route()).toBeDefined();
    expect([...table.topics.names()]).toEqual(['T', 'U']);
  });
});

it.each([
  ['a full', undefined],
  ['an incremental', { since: NO_TOPICS, upTo: 'v1', more: false }],
])('a group that is removed between the steps of %s registration leaves no topics', (_kind, delta) => {
  const steps = registering(MANY_TOPICS, delta);
  expect(steps.next().done).toBe(false);

  table.connectionLost(CALLER.connection, NOW_MS);
  runToCompletion(steps);

  expect([...table.topics.names()]).toEqual([]);
});
