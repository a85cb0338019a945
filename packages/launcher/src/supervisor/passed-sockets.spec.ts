import type { ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';
import { silentLog } from '@batonmq/host';
import { SupervisedConnections } from './passed-sockets';
import type { SupervisorMessage } from './supervised';

/** A channel whose writes complete only when the test says so, as when its pipe is full. */
function setUp(alwaysResets: boolean) {
  const writes: (() => void)[] = [];
  const messages: SupervisorMessage[] = [];
  const send = (message: SupervisorMessage, ...rest: unknown[]): void => {
    messages.push(message);
    writes.push(rest.at(-1) as () => void);
  };
  const error = jest.fn();
  const given = new SupervisedConnections({ ...silentLog, error }, { send } as unknown as ChildProcess, alwaysResets);
  const give = () => {
    const socket = { destroy: jest.fn(), resetAndDestroy: jest.fn() };
    given.give(1, socket as unknown as Socket);
    return socket;
  };
  return { given, give, error, messages, flush: () => writes.splice(0).forEach((done) => done()) };
}

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

describe.each([
  ['a broker', true],
  ['a worker', false],
])('the sockets of %s', (_child, alwaysResets) => {
  it('stay open until every copy has been written to the channel', () => {
    const { given, give, flush } = setUp(alwaysResets);
    const socket = give();
    if (alwaysResets) flush();
    given.onMessage({ took: 1 });
    given.onMessage({ closed: 1 });
    expect(socket.destroy).not.toHaveBeenCalled();
    flush();
    expect([socket.destroy.mock.calls.length, given.size]).toEqual([1, 0]);
  });

  it('are reset and reported if they never arrive, but not while they are on their way', () => {
    const { given, give, flush, error, messages } = setUp(alwaysResets);
    const lost = give();
    const taken = give();
    given.startHeartbeats();
    const heartbeat = messages.at(-1) as SupervisorMessage;
    const later = give();
    flush();
    given.onMessage({ took: 2 });
    given.onMessage(heartbeat);
    expect([lost, taken, later].map((socket) => socket.resetAndDestroy.mock.calls.length)).toEqual([1, 0, 0]);
    expect(error.mock.calls).toEqual([[expect.objectContaining({ connections: 1 }), expect.any(String)]]);
    expect(given.size).toBe(2);
  });
});

it('queues one heartbeat at a time, and none after the exit', () => {
  const { given, flush, messages } = setUp(true);
  given.startHeartbeats();
  jest.advanceTimersByTime(60_000);
  expect(messages).toHaveLength(1);
  flush();
  jest.advanceTimersByTime(60_000);
  expect(messages).toHaveLength(2);
  given.onChildExit(() => {});
  flush();
  jest.advanceTimersByTime(60_000);
  expect(messages).toHaveLength(2);
});
