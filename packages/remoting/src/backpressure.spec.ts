import { FakeConnection, FakeHost, MIB } from '../test/fakes';
import { Backpressure } from './backpressure';
import { inputBudgetOf } from './client-memory';
import { RemotingPeer } from './remoting-peer';
import { commandOf } from './relay';
import { ResponseCode } from './response-code';
import { RequestRouter } from './router';

/** Longer than a poll and the ticks that follow it. */
const A_WHILE_MS = 10;
/** Two such requests exceed both the read-ahead of a connection and what one tick releases. */
const LARGE = Buffer.alloc(MIB / 2);

function setUp(dropsAbandoned = false) {
  const host = new FakeHost();
  const router = new RequestRouter();
  const isOverloaded = jest.fn(() => true);
  const backpressure = new Backpressure(host, router, {
    limit: 'memory.requests',
    appliesTo: () => true,
    isOverloaded,
    dropsAbandoned,
  });
  const handled: unknown[] = [];
  router.intercept(backpressure.intercept);
  router.handleDefault(({ extFields }) => void handled.push(extFields['name']));

  function connect() {
    const connection = new FakeConnection();
    const peer = new RemotingPeer(host, connection, router, () => {});
    const send = (name: string, body = Buffer.alloc(0)) =>
      router.dispatch(commandOf({ code: 1, header: { name }, body }), peer);
    return { connection, peer, send };
  }
  function recover(ms = A_WHILE_MS): Promise<void> {
    isOverloaded.mockReturnValue(false);
    return host.pass(ms);
  }
  return { host, router, backpressure, handled, connect, recover };
}

it('serves connections in rotation, and lets no request overtake the waiting ones of its connection', async () => {
  const { host, handled, connect, recover } = setUp();
  const a = connect();
  const b = connect();
  a.send('a1');
  a.send('a2');
  b.send('b1');

  await recover(0);
  a.send('a3');
  connect().send('c1');
  await host.pass(A_WHILE_MS);

  expect(handled).toEqual(['c1', 'a1', 'b1', 'a2', 'a3']);
});

it('holds memory, a timer and the peer only while requests wait', async () => {
  const { host, backpressure, connect, recover } = setUp();
  const { peer, send } = connect();

  send('first', LARGE);
  send('second');
  await host.pass(A_WHILE_MS);
  expect(host.usedBytes).toBeGreaterThan(LARGE.length);
  expect(host.pendingTimers()).toBe(1);
  expect(backpressure.delayedPeers).toEqual([peer]);
  expect(backpressure.isDelaying(peer)).toBe(true);

  await recover();
  expect([host.usedBytes, host.pendingTimers()]).toEqual([0, 0]);
  expect(backpressure.delayedPeers).toEqual([]);
  expect(backpressure.isDelaying(peer)).toBe(false);
});

it('stops reading a connection while more than its read-ahead waits', async () => {
  const { connect, recover } = setUp();
  const { connection, peer, send } = connect();

  send('first', LARGE);
  expect(connection.isPaused).toBe(false);

  send('second', LARGE);
  send('third', LARGE);
  expect(connection.isPaused).toBe(true);

  await recover();
  expect(connection.isPaused).toBe(false);

  // This would have no effect if the pause had been ended twice.
  peer.pause();
  expect(connection.isPaused).toBe(true);
});

it('allows no read-ahead while the whole process has a backlog', async () => {
  const { host, connect, recover } = setUp();
  const { connection, send } = connect();
  inputBudgetOf(host).addWaiting('other', host.limits.bytesOf('memory.input'));

  send('small');
  expect(connection.isPaused).toBe(true);

  await recover();
  expect(connection.isPaused).toBe(false);
});

it('releases a limited amount in each tick', async () => {
  const { host, handled, connect, recover } = setUp();
  const { send } = connect();
  for (const name of ['a', 'b', 'c']) send(name, LARGE);

  await recover(1);
  expect(handled).toEqual(['a', 'b']);

  await host.pass(1);
  expect(handled).toEqual(['a', 'b', 'c']);
});

it('with dropsAbandoned drops only the requests of closed connections, and frees their memory', async () => {
  const { host, handled, connect, recover } = setUp(true);
  const gone = connect();
  gone.send('abandoned');
  connect().send('wanted');

  gone.peer.close();
  await recover();

  expect(handled).toEqual(['wanted']);
  expect(host.usedBytes).toBe(0);
});

it('does not hold the requests of unauthenticated connections', () => {
  const { router, handled, connect } = setUp();
  router.identifyWith(() => {});

  connect().send('anonymous');

  expect(handled).toEqual(['anonymous']);
});

it.each([
  ['rejects requests while closed connections have left too much waiting', 2, true, [ResponseCode.SYSTEM_BUSY]],
  ['delays requests while closed connections have left little waiting', 1, true, []],
  ['delays requests however much open connections have waiting', 2, false, []],
])('%s', async (_rule, count, closes, responses) => {
  const { host, connect } = setUp();
  jest.spyOn(host.limits, 'bytesOf').mockReturnValue(MIB);
  const earlier = connect();
  for (let sent = 0; sent < count; sent += 1) earlier.send('earlier', LARGE);
  if (closes) earlier.peer.close();
  await host.pass(A_WHILE_MS);

  const { connection, send } = connect();
  send('next');

  expect(connection.sent.map(({ code }) => code)).toEqual(responses);
});
