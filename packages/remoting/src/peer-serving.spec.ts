import type { Connection } from '@batonmq/host';
import { FakeConnection, FakeHost, FakeShares, KIB, MIB, frameOf } from '../test/fakes';
import { clientMemoryOf, inputBudgetOf } from './client-memory';
import { FLAG_ONEWAY, whenAnswered, type RemotingCommand } from './command';
import { RequestRejected } from './errors';
import { MAX_SYNC_JSON_BYTES } from './json';
import { LargeBodyParser } from './large-body-parser';
import type { PeerOptions } from './peer';
import { RemotingPeer } from './remoting-peer';
import { commandOf } from './relay';
import { ResponseCode } from './response-code';
import { RequestRouter } from './router';

const OK = { code: ResponseCode.SUCCESS };

function setUp(options: PeerOptions = {}, shares?: FakeShares) {
  const host = new FakeHost();
  const connection = new FakeConnection();
  const router = new RequestRouter();
  const handled: RemotingCommand[] = [];
  router.handleDefault((request) => {
    handled.push(request);
    return OK;
  });

  const budgets = {
    inputBudget: inputBudgetOf(host),
    outputBudget: clientMemoryOf(host).output,
    largeBodyParser: new LargeBodyParser(host),
  };
  const peer = new RemotingPeer(host, connection, router, () => {}, { ...budgets, ...options }, shares);
  peer.open();
  return { host, connection, router, peer, handled };
}

it('has a higher id than earlier connections, by which servers tell the newer one', () => {
  const older = setUp().peer;
  const newer = setUp().peer;

  expect(newer.id).toBeGreaterThan(older.id);
});

it('rejects a frame above its configured limit', () => {
  const { connection } = setUp({ maxFrameBytes: KIB });

  expect(() => connection.deliver({ body: Buffer.alloc(KIB) })).toThrow(
    expect.objectContaining({ code: 'FRAME_TOO_LARGE' }),
  );
});

it('is busy above 4 MiB of unread output by default', () => {
  const { connection, peer } = setUp();

  connection.bufferedBytes = 4 * MIB;
  expect(peer.busy).toBe(false);

  connection.bufferedBytes += 1;
  expect(peer.busy).toBe(true);
});

it('releases the body of a response only when the connection has flushed it', () => {
  const { connection, peer } = setUp();
  const write = jest.spyOn<Connection, 'write'>(connection, 'write');
  const onFlushed = jest.fn();

  peer.respond(commandOf({ code: 1 }), { ...OK, body: Buffer.alloc(MIB), onFlushed });
  expect(onFlushed).not.toHaveBeenCalled();

  const reportFlushed = write.mock.lastCall?.[1];
  reportFlushed?.();
  expect(onFlushed).toHaveBeenCalledTimes(1);
});

it('is not taken for stalled once its frame is complete', async () => {
  const stalledMs = 5000;
  const { host, connection } = setUp();
  const frame = frameOf();
  inputBudgetOf(host).addWaiting('other', 2 * host.limits.bytesOf('memory.input'));

  connection.handlers?.data(frame.subarray(0, 10));
  connection.handlers?.data(frame.subarray(10));
  await host.pass(2 * stalledMs);

  expect(connection.state).toBe('open');
});

it('reads again only when all pauses have ended', () => {
  const { connection, peer } = setUp();
  const endFirst = peer.pause();
  const endSecond = peer.pause();

  endFirst();
  expect([peer.isPaused, connection.isPaused]).toEqual([true, true]);

  endSecond();
  expect([peer.isPaused, connection.isPaused]).toEqual([false, false]);
});

it('counts input and output as activity, but only input as received', async () => {
  const { host, connection, peer } = setUp();
  const startMs = host.clock.monotonicMs();

  await host.pass(1);
  peer.oneway({ code: 1 });
  expect([peer.lastActiveMs, peer.lastReceivedMs]).toEqual([startMs + 1, startMs]);

  await host.pass(1);
  connection.deliver({ flag: FLAG_ONEWAY });
  expect([peer.lastActiveMs, peer.lastReceivedMs]).toEqual([startMs + 2, startMs + 2]);
});

it('charges a partial frame until it is complete or the connection closes', () => {
  const { host, connection } = setUp();
  const frame = frameOf();

  connection.handlers?.data(frame.subarray(0, 10));
  expect(host.usedBytes).toBe(10);

  connection.handlers?.data(frame.subarray(10));
  expect(host.usedBytes).toBe(0);

  connection.handlers?.data(frame.subarray(0, 10));
  connection.destroy();
  expect(host.usedBytes).toBe(0);
});

describe('a response', () => {
  it.each(['drain', 'destroy'] as const)('that is large is charged until %s', (event) => {
    const { host, connection, peer } = setUp();

    peer.respond(commandOf({ code: 1 }), { ...OK, body: Buffer.alloc(64 * KIB) });
    expect(host.usedBytes).toBe(connection.bufferedBytes);

    connection[event]();
    expect(host.usedBytes).toBe(0);
  });

  it('reaches all listeners of its request even if it is not sent', () => {
    const { peer } = setUp();
    const request = { ...commandOf({ code: 1 }), flag: FLAG_ONEWAY };
    const told: string[] = [];
    whenAnswered(request, () => told.push('first'));
    whenAnswered(request, () => told.push('second'));
    peer.close();

    peer.respond(request, OK);

    expect(told).toEqual(['first', 'second']);
  });

  it('that cannot be encoded is replaced with an error', () => {
    const { connection, peer } = setUp();

    peer.respond({ ...commandOf({ code: 1 }), opaque: 7 }, { ...OK, remark: 'x'.repeat(MIB) });

    expect(connection.sent).toMatchObject([{ code: ResponseCode.SYSTEM_ERROR, opaque: 7 }]);
  });

  it('has the code, text and fields of a rejection', () => {
    const { connection, peer } = setUp();

    peer.fail(commandOf({ code: 1 }), new RequestRejected(ResponseCode.SYSTEM_BUSY, 'full', { limit: 'x' }));

    expect(connection.sent).toMatchObject([
      { code: ResponseCode.SYSTEM_BUSY, remark: 'full', extFields: { limit: 'x' } },
    ]);
  });
});

describe('requests behind unread output', () => {
  it('are handled once each, in order, as the output is read', async () => {
    const { host, connection, handled } = setUp({ highWaterBytes: 0 });
    const arrivedMs = host.clock.monotonicMs();
    for (const opaque of [1, 2, 3]) connection.deliver({ opaque });
    await host.pass(1);

    connection.drain();
    expect(handled).toHaveLength(2);
    expect(connection.isPaused).toBe(true);

    connection.drain();
    connection.drain();
    expect(handled).toMatchObject([{ opaque: 1 }, { opaque: 2 }, { opaque: 3, arrivedMs }]);
    expect(connection.isPaused).toBe(false);
  });

  it.each([
    ['are handled after a graceful close if they are one-way', undefined, [1, 3]],
    ['are dropped after a failure', new Error('reset'), [1]],
  ])('%s', (_rule, reason, expected) => {
    const { connection, handled } = setUp({ highWaterBytes: 0 });
    connection.deliver({ opaque: 1 });
    connection.deliver({ opaque: 2 });
    connection.deliver({ opaque: 3, flag: FLAG_ONEWAY });

    connection.handlers?.close(reason);

    expect(handled.map(({ opaque }) => opaque)).toEqual(expected);
  });
});

describe('the first request of a user', () => {
  function waitingForTurn() {
    const shares = new FakeShares();
    const fixture = setUp({}, shares);
    fixture.router.identifyWith((_request, peer) => {
      peer.user = 'shop';
    });
    fixture.connection.deliver({ opaque: 1 });
    return { ...fixture, shares };
  }

  it('waits for the turn of that user, and so do the next ones, even if the output drains', () => {
    const { connection, handled, shares } = waitingForTurn();

    connection.deliver({ opaque: 2 });
    connection.drain();
    expect(handled).toEqual([]);
    expect(shares.tasks).toMatchObject([{ owner: 'shop' }]);

    shares.runAll();
    expect(handled).toMatchObject([{ opaque: 1 }, { opaque: 2 }]);
  });

  it('is charged until its turn', () => {
    const { host, shares } = waitingForTurn();
    expect(host.usedBytes).toBeGreaterThan(0);

    shares.runAll();

    expect(host.usedBytes).toBe(0);
  });

  it('is released and dropped if the connection closes', () => {
    const { host, connection, handled, shares } = waitingForTurn();

    connection.destroy();
    expect(host.usedBytes).toBe(0);

    shares.runAll();
    expect(host.usedBytes).toBe(0);
    expect(handled).toEqual([]);
  });
});

describe('a request with a large JSON body', () => {
  const body = Buffer.from(`[${' '.repeat(MAX_SYNC_JSON_BYTES)}]`);

  it('is handled after it is parsed, and its response frees the memory', async () => {
    const { host, connection, handled } = setUp();

    connection.deliver({ body });
    expect(handled).toEqual([]);

    await host.pass(0);
    expect(connection.sent).toMatchObject([OK]);
    expect(host.usedBytes).toBe(0);
  });

  it.each([
    ['responds', () => ({ code: ResponseCode.NO_PERMISSION })],
    ['fails', () => Promise.reject(new RequestRejected(ResponseCode.NO_PERMISSION, 'no'))],
  ])('is not handled if the screening %s', async (_how, screen) => {
    const { host, connection, router, handled } = setUp();
    router.identifyWith(undefined, screen);

    connection.deliver({ body });
    await host.pass(0);

    expect(connection.sent).toMatchObject([{ code: ResponseCode.NO_PERMISSION }]);
    expect(handled).toEqual([]);
  });

  it('is dropped if the connection closes before it is parsed', async () => {
    const { host, connection, handled } = setUp();
    connection.deliver({ body });

    connection.destroy();
    await host.pass(0);

    expect(handled).toEqual([]);
    expect([host.usedBytes, host.pendingTimers()]).toEqual([0, 0]);
  });
});
