import { FakeHost, KIB, frameOf, stateOf } from '../test/fakes';
import type { RemotingCommand } from './command';
import type { Peer } from './peer';
import { RemotingServer, type ProtocolDetector, type RemotingServerOptions } from './server';

const DRAIN_TIMEOUT_MS = 1000;
const IDLE_MS = 8000;
const SWEEP_MS = IDLE_MS / 4;

let host: FakeHost;
beforeEach(() => {
  host = new FakeHost();
});

async function start(options: RemotingServerOptions = {}): Promise<RemotingServer> {
  const server = new RemotingServer(host, { idleMs: IDLE_MS, ...options });
  server.handleDefault(() => ({ code: 0 }));
  await server.start();
  return server;
}

it('forgets a closed peer and tells its listeners, even after one that throws', async () => {
  const server = await start();
  const peers: Peer[] = [];
  const closed = jest.fn();
  server.handle(1, (_request, peer) => void peers.push(peer));
  server.onPeerClosed(() => {
    throw new Error('broken');
  });
  server.onPeerClosed(closed);

  const connection = host.accept();
  connection.deliver();
  const peer = peers[0] as Peer;
  expect(server.peer(peer.id)).toBe(peer);

  connection.destroy();
  expect(server.connectionCount).toBe(0);
  expect(closed.mock.calls).toEqual([[peer]]);
});

it("charges input, responses and pushes to the host's memory until the connection closes", async () => {
  const server = await start();
  server.handle(1, (_request, peer) => {
    peer.oneway({ code: 2 });
    return { code: 0, body: Buffer.alloc(64 * KIB) };
  });

  const connection = host.accept();
  connection.deliver();
  connection.handlers?.data(frameOf().subarray(0, 10));
  const charged = host.limits.usage().filter(({ usedBytes }) => usedBytes > 0);
  expect(charged.map(({ limit }) => limit).sort()).toEqual(['memory.input', 'memory.output', 'memory.pushes']);

  connection.destroy();
  expect(host.usedBytes).toBe(0);
});

describe('stop', () => {
  it('resolves when the port is closed, and leaves no timer', async () => {
    const server = await start();
    host.closeListener.mockReturnValue(host.sleep(1));

    const stopping = stateOf(server.stop());
    expect(await stopping()).toBe('pending');

    await host.pass(1);
    expect(await stopping()).toBe('resolved');
    expect(host.pendingTimers()).toBe(0);
  });

  it('lets unsent responses drain for a limited time', async () => {
    const server = await start();
    const connection = host.accept();
    connection.deliver();

    await server.stop();
    expect(connection.state).toBe('ending');

    await host.pass(DRAIN_TIMEOUT_MS);
    expect(connection.state).toBe('destroyed');
  });

  it('closes the port once for each start, also after stopAccepting', async () => {
    const server = await start();
    const connection = host.accept();

    server.stopAccepting();
    expect(host.closeListener).toHaveBeenCalledTimes(1);
    expect(connection.state).toBe('open');

    await server.stop();
    await server.start();
    await server.stop();
    await server.stop();
    expect(host.closeListener).toHaveBeenCalledTimes(2);
  });
});

describe('a silent connection', () => {
  const undecided: ProtocolDetector = { matches: () => 'need-more', take() {} };

  it.each([
    ['known', {}],
    ['unknown', { protocolDetector: undecided }],
  ])('of %s protocol is closed by the first sweep after the idle time', async (_kind, options) => {
    await start(options);
    const connection = host.accept();

    await host.pass(IDLE_MS);
    expect(connection.state).toBe('open');

    await host.pass(SWEEP_MS);
    expect(connection.state).toBe('destroyed');
  });

  it('is kept only while it waits for a response', async () => {
    const isWaiting = jest.fn(() => true);
    await start({ isWaiting });
    const connection = host.accept();

    await host.pass(2 * IDLE_MS);
    expect(connection.state).toBe('open');

    isWaiting.mockReturnValue(false);
    await host.pass(SWEEP_MS);
    expect(connection.state).toBe('destroyed');
  });

  it('of unknown protocol is closed by stop, unless it has closed before', async () => {
    const server = await start({ protocolDetector: undecided });
    const open = host.accept();
    const gone = host.accept();
    const destroyGone = jest.spyOn(gone, 'destroy');
    gone.end();

    await server.stop();

    expect(open.state).toBe('destroyed');
    expect(destroyGone).not.toHaveBeenCalled();
  });

  it('that another protocol has taken is left to that protocol', async () => {
    await start({ protocolDetector: { matches: () => 'yes', take() {} } });
    const connection = host.accept();
    connection.deliver();

    await host.pass(2 * IDLE_MS);

    expect(connection.state).toBe('open');
  });
});

describe('a connection beyond the limit', () => {
  const NODE = 1;
  const APPLICATION = 2;
  const STATUS = 3;
  const nodePort = { isFromApplication: ({ code }: RemotingCommand) => code === APPLICATION };
  const clientPort = { isServedBeyondLimit: ({ code }: RemotingCommand) => code === STATUS };

  function sendOnReserved(codes: number[]) {
    let verdict = 'none';
    host.network.reservedConnection = () => ({
      confirm() {
        verdict = 'confirmed';
      },
      reject() {
        verdict = 'rejected';
      },
    });
    const connection = host.accept();
    for (const code of codes) connection.deliver({ code });
    return { verdict, served: connection.sent.length };
  }

  it.each([
    [false, {}],
    [true, nodePort],
    [true, clientPort],
  ])('is accepted only by a port with a rule for it: %s', async (hasReserve, options) => {
    const listen = jest.spyOn(host.network, 'listen');

    await start(options);

    expect(listen.mock.calls[0]?.[0]).toMatchObject({ hasReserve, tls: 'host' });
  });

  it.each([
    ['is kept if its first request is from a node', nodePort, [NODE, APPLICATION], 'confirmed', 2],
    ['is rejected if its first request is from an application', nodePort, [APPLICATION, NODE], 'rejected', 0],
    ['is served but not kept for an exempt request', clientPort, [STATUS], 'none', 1],
    ['is no longer served after a request that is not exempt', clientPort, [STATUS, NODE, STATUS], 'rejected', 1],
  ])('%s', async (_rule, options, codes, verdict, served) => {
    await start(options);

    expect(sendOnReserved(codes)).toEqual({ verdict, served });
  });

  it('is not kept for a node that has not authenticated', async () => {
    const server = await start(nodePort);
    server.router.identifyWith(() => {});

    expect(sendOnReserved([NODE]).verdict).toBe('none');
  });
});
