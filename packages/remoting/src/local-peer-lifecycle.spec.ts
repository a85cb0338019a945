import { FakeHost, FakeShares, MIB, stateOf } from '../test/fakes';
import { RemotingClient } from './client';
import { isOneway, whenAnswered, type RemotingCommand } from './command';
import { LocalPeer } from './local-peer';
import type { Peer } from './peer';
import { RequestRouter } from './router';

const TIMEOUT_MS = 1000;
const OK = { code: 0 };

/** A connection whose server handles requests in `shares.runAll`, and leaves the responses to the test. */
function setUp() {
  const host = new FakeHost();
  const shares = new FakeShares();
  const handled: RemotingCommand[] = [];
  const server = { address: 'broker:1', router: new RequestRouter(), peerOpened: jest.fn(), peerClosed: jest.fn() };
  server.router.handleDefault((request) => void handled.push(request));

  const onClosed = jest.fn();
  const clientEnd = LocalPeer.connect(host, server, new RequestRouter(), onClosed, (task) => shares.run('shop', task));
  const [serverEnd] = server.peerOpened.mock.calls[0] as [Peer];
  const call = (code = 1) => stateOf(clientEnd.invoke({ code }, TIMEOUT_MS));
  return { host, shares, handled, server, onClosed, clientEnd, serverEnd, call };
}

it('answers only the call that a response belongs to, and frees its timer', async () => {
  const { host, shares, handled, serverEnd, call } = setUp();
  const first = call();
  const second = call();
  shares.runAll();

  serverEnd.respond(handled[1] as RemotingCommand, OK);

  expect(await first()).toBe('pending');
  expect(await second()).toBe('resolved');
  expect(host.pendingTimers()).toBe(1);
});

it('passes the response to a one-way request to its listener, and not to the client', () => {
  const { shares, handled, clientEnd, serverEnd } = setUp();
  const listener = jest.fn();
  expect(clientEnd.oneway({ code: 1 })).toBe(true);
  shares.runAll();
  const request = handled[0] as RemotingCommand;
  whenAnswered(request, listener);

  serverEnd.respond(request, { ...OK, body: Buffer.from('unwanted') });

  expect(isOneway(request)).toBe(true);
  expect(listener).toHaveBeenCalledTimes(1);
  expect(shares.tasks).toEqual([]);
});

it('skips a request that has timed out before its turn, and handles the next one', async () => {
  const { host, shares, handled, call } = setUp();
  call(1);
  await host.pass(TIMEOUT_MS);

  call(2);
  shares.runAll();

  expect(handled).toMatchObject([{ code: 2 }]);
});

describe.each([
  ['close', 'clientEnd'],
  ['reset', 'serverEnd'],
] as const)('%s at the %s', (method, end) => {
  it('closes both ends, fails the pending calls, and tells each owner once', async () => {
    const fixture = setUp();
    const pending = fixture.call();

    fixture[end][method]();
    fixture[end][method]();

    expect(await pending()).toBe('CONNECTION_CLOSED');
    expect(fixture.serverEnd.oneway({ code: 1 })).toBe(false);
    expect(fixture.host.pendingTimers()).toBe(0);
    expect(fixture.onClosed).toHaveBeenCalledTimes(1);
    expect(fixture.server.peerClosed).toHaveBeenCalledTimes(1);
  });

  it('drops the requests that wait for their turn', () => {
    const fixture = setUp();
    fixture.call();
    fixture.clientEnd.oneway({ code: 2 });

    fixture[end][method]();
    fixture.shares.runAll();

    expect(fixture.handled).toEqual([]);
  });
});

it('is replaced by its client after the server has closed it', async () => {
  const { host, server, handled } = setUp();
  const client = new RemotingClient(host, { local: server });
  server.router.handle(1, (_request, peer) => void peer.close());
  await client.oneway(server.address, { code: 1 });

  await client.oneway(server.address, { code: 2 });

  expect(handled).toMatchObject([{ code: 2 }]);
});

describe('large responses', () => {
  const HIGH_WATER_BYTES = 4 * MIB;

  it('make the server end busy until the end of the tick in which they are delivered', async () => {
    const { host, shares, handled, serverEnd, call } = setUp();
    call();
    shares.runAll();

    serverEnd.respond(handled[0] as RemotingCommand, { ...OK, body: Buffer.alloc(HIGH_WATER_BYTES + 1) });
    shares.runAll();
    expect(serverEnd.busy).toBe(true);

    await host.pass(1);
    expect(serverEnd.busy).toBe(false);
  });

  it('close the connection if they exceed the output memory while they wait for their turn', () => {
    const { host, shares, handled, clientEnd, serverEnd, call } = setUp();
    const body = Buffer.alloc(host.limits.bytesOf('memory.output') + 1);
    call();
    shares.runAll();

    serverEnd.respond(handled[0] as RemotingCommand, { ...OK, body });

    expect(clientEnd.closed).toBe(true);
    expect(host.limits.counts()).toMatchObject([{ limit: 'memory.output' }]);
  });
});
