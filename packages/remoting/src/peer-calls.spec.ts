import { FakeConnection, FakeHost, KIB, MIB, stateOf } from '../test/fakes';
import { BufferBudget } from './buffer-budget';
import { FLAG_ONEWAY, FLAG_RESPONSE } from './command';
import type { PeerOptions } from './peer';
import { RemotingPeer } from './remoting-peer';
import { Pool } from './pool';
import { commandOf } from './relay';
import { ResponseCode } from './response-code';
import { RequestRouter } from './router';

const TIMEOUT_MS = 1000;
const SEND = 10;
const OTHER = 11;

function setUp(options: PeerOptions = {}, host = new FakeHost()) {
  const connection = new FakeConnection();
  const peer = new RemotingPeer(host, connection, new RequestRouter(), () => {}, options);
  peer.open();
  const call = (code = SEND) => stateOf(peer.invoke({ code }, TIMEOUT_MS));
  return { host, connection, peer, call };
}

describe('a call', () => {
  it('frees its timer and its place when it is answered', async () => {
    const { host, connection, call } = setUp({ maxPending: 1 });
    call();

    connection.answer();
    expect(host.pendingTimers()).toBe(0);

    const next = call();
    expect(await next()).toBe('pending');
  });

  it('frees its place when it times out, and its late response does not answer the next call', async () => {
    const { host, connection, call } = setUp({ maxPending: 1 });
    const first = call();
    await host.pass(TIMEOUT_MS);

    const second = call();
    connection.answer(0);

    expect(await first()).toBe('REQUEST_TIMEOUT');
    expect(await second()).toBe('pending');
  });

  it.each([
    ['authorization context is empty.', ResponseCode.REQUEST_CODE_NOT_SUPPORTED],
    ['User:ann has no permission to access Topic:orders', ResponseCode.NO_PERMISSION],
  ])('that RocketMQ denies with "%s" gets code %d', async (remark, code) => {
    const { connection, peer } = setUp();
    const response = peer.invoke({ code: OTHER }, TIMEOUT_MS);

    const { opaque } = connection.sent[0]!;
    connection.deliver({ code: ResponseCode.NO_PERMISSION, remark, opaque, flag: FLAG_RESPONSE });

    expect(await response).toMatchObject({ code, remark, extFields: {} });
  });

  it('frees its timer when it cannot be encoded', async () => {
    const { host, peer } = setUp();

    const response = peer.invoke({ code: SEND, header: { text: 'x'.repeat(MIB) } }, TIMEOUT_MS);

    await expect(response).rejects.toMatchObject({ code: 'HEADER_TOO_LARGE' });
    expect(host.pendingTimers()).toBe(0);
  });
});

describe.each([
  ['close', (peer: RemotingPeer) => peer.close(), { state: 'ending', isReset: false }],
  ['reset', (peer: RemotingPeer) => peer.reset(), { state: 'ending', isReset: true }],
  ['abort', (peer: RemotingPeer) => peer.abort(new Error('why')), { state: 'destroyed', isReset: false }],
  ['discard', (peer: RemotingPeer) => peer.discard(new Error('why')), { state: 'destroyed', isReset: true }],
])('%s', (_name, close, socket) => {
  it('fails the pending calls before the socket reports its end', async () => {
    const { host, connection, peer, call } = setUp();
    const pending = call();
    connection.handlers = undefined;

    close(peer);

    expect(await pending()).toBe('CONNECTION_CLOSED');
    expect(host.pendingTimers()).toBe(0);
    expect(connection).toMatchObject(socket);
  });

  it('prevents all further output', async () => {
    const { connection, peer, call } = setUp();
    expect(peer.oneway({ code: SEND })).toBe(true);

    close(peer);
    const late = call(OTHER);
    peer.respond(commandOf({ code: OTHER }), { code: ResponseCode.SUCCESS });

    expect(peer.oneway({ code: OTHER })).toBe(false);
    expect(await late()).toBe('CONNECTION_CLOSED');
    expect(connection.sent).toMatchObject([{ code: SEND, flag: FLAG_ONEWAY }]);
  });
});

describe('a call in a pipeline', () => {
  const STEP_MS = 800;
  const pipeline = { has: (code: number) => code === SEND, stepMs: STEP_MS };

  /** Returns the second of two sends, 1 ms before its timeout. The first one has just succeeded. */
  async function behindSuccess() {
    const { host, connection, call } = setUp({ pipeline });
    call();
    const second = call();
    await host.pass(TIMEOUT_MS - 1);
    connection.answer(0);
    return { host, connection, second };
  }

  it('times out one step after an earlier one has succeeded', async () => {
    const { host, second } = await behindSuccess();

    await host.pass(STEP_MS - 1);
    expect(await second()).toBe('pending');

    await host.pass(1);
    expect(await second()).toBe('REQUEST_TIMEOUT');
  });

  it('frees the timer of its extra time when it is answered', async () => {
    const { host, connection, second } = await behindSuccess();
    await host.pass(1);

    connection.answer(1);

    expect(await second()).toBe('resolved');
    expect(host.pendingTimers()).toBe(0);
  });

  it.each([
    ['an earlier one has failed', [SEND, SEND], 0, ResponseCode.SYSTEM_BUSY],
    ['a later one has succeeded', [SEND, SEND], 1, ResponseCode.SUCCESS],
    ['a request of another kind has succeeded', [OTHER, SEND], 0, ResponseCode.SUCCESS],
    ['it is of another kind itself', [SEND, OTHER], 0, ResponseCode.SUCCESS],
  ])('gets no extra time if %s', async (_case, codes, answered, responseCode) => {
    const { host, connection, call } = setUp({ pipeline });
    const calls = codes.map((code) => call(code));
    await host.pass(TIMEOUT_MS - 1);

    connection.answer(answered, responseCode);
    await host.pass(1);

    expect(await calls[1 - answered]?.()).toBe('REQUEST_TIMEOUT');
  });
});

describe('unread requests', () => {
  const LARGE = { code: SEND, body: Buffer.alloc(64 * KIB) };

  it.each(['drain', 'destroy'] as const)('are charged to the request budget if large, until %s', (event) => {
    const host = new FakeHost();
    const requestBudget = new BufferBudget(host.limits, 'memory.output', MIB);
    const { connection, peer } = setUp({ requestBudget }, host);

    peer.oneway({ code: SEND });
    expect(requestBudget.used).toBe(0);

    peer.oneway(LARGE);
    expect(requestBudget.used).toBe(connection.bufferedBytes);

    connection[event]();
    expect(requestBudget.used).toBe(0);
  });

  it('make a one-way request report failure when the push budget is full', () => {
    const host = new FakeHost();
    const { connection, peer } = setUp({ pushBudget: new Pool(host.limits, 'memory.pushes', 100 * KIB) }, host);
    peer.oneway(LARGE);

    expect(peer.oneway(LARGE)).toBe(false);
    expect(connection.sent).toHaveLength(1);
  });

  it('are charged to the push budget only as far as they are still buffered', () => {
    const host = new FakeHost();
    const pushBudget = new Pool(host.limits, 'memory.pushes', MIB);
    const { connection, peer } = setUp({ pushBudget, user: 'shop' }, host);
    peer.oneway(LARGE);
    connection.bufferedBytes = KIB;

    peer.oneway(LARGE);

    expect(pushBudget.usedBy('shop')).toBe(connection.bufferedBytes);
  });
});
