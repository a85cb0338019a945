import { FakeConnection, FakeHost, settle, stateOf } from '../test/fakes';
import { AddressFallback, type FallbackSource } from './address-fallback';
import { RemotingClient } from './client';
import { FLAG_ONEWAY } from './command';
import { decodeFrame } from './frame';
import { RequestRouter } from './router';
import type { Sign } from './signature';

const A = '10.0.0.1:1';
const B = '10.0.0.2:1';
const REQUEST = { code: 1 };
const TIMEOUT_MS = 1000;
const DRAIN_TIMEOUT_MS = 1000;

let host: FakeHost;
let client: RemotingClient;
beforeEach(() => {
  host = new FakeHost();
  client = new RemotingClient(host);
});

const call = (address = A, user?: string) => stateOf(client.forUser(user).invoke(address, REQUEST, TIMEOUT_MS));

/** Starts a call, and returns the newest connection. */
async function connect(address = A, user?: string): Promise<FakeConnection> {
  call(address, user);
  await settle();
  return host.dialed.at(-1) as FakeConnection;
}

describe('a connection', () => {
  it('is shared by the calls of one user to one address, also while it opens', async () => {
    for (const user of [undefined, 'shop']) for (const address of [A, A, B]) call(address, user);
    await settle();

    expect(host.dialed.map(({ remote }) => remote)).toEqual([A, B, A, B]);
    expect(host.dialed.map(({ sent }) => sent.length)).toEqual([2, 1, 2, 1]);
  });

  it('leaves no timer once it is open and its call is answered', async () => {
    const connection = await connect();

    connection.answer();

    expect(host.pendingTimers()).toBe(0);
  });

  it('is attempted again after a failure', async () => {
    jest.spyOn(host.network, 'connect').mockRejectedValueOnce(new Error('refused'));
    const first = call();
    expect(await first()).toBe('CONNECT_FAILED');

    await connect();

    expect(host.dialed).toHaveLength(1);
  });

  it('that opens after a call has timed out does not carry that call', async () => {
    host.network.connect = (address) => host.sleep(2 * TIMEOUT_MS).then(() => host.dial(address));
    const late = call();

    await host.pass(2 * TIMEOUT_MS);

    expect(await late()).toBe('CONNECT_FAILED');
    expect(host.dialed[0]?.sent).toEqual([]);
  });

  it('is not forgotten when its predecessor closes late', async () => {
    const old = await connect();
    client.closeAddress(A, REQUEST);
    await connect();

    old.drain();
    await connect();

    expect(host.dialed).toMatchObject([{ state: 'ended' }, { state: 'open' }]);
  });

  it('is reported when it opens and when it is lost, even after a listener that throws', async () => {
    const events: string[] = [];
    client.onConnected((address) => events.push(`connected ${address}`));
    client.onConnectionLost(() => {
      throw new Error('broken');
    });
    client.onConnectionLost((address) => events.push(`lost ${address}`));

    const connection = await connect();
    connection.destroy();

    expect(events).toEqual([`connected ${A}`, `lost ${A}`]);
  });

  it('is known to handlers by the address that was called', async () => {
    const connection = new FakeConnection(B);
    client.handle(1, (_request, peer) => ({ code: 0, remark: client.addressOf(peer) }));
    await connect(A);
    host.network.connect = async () => connection;
    await connect('broker:1');

    connection.deliver();

    expect(connection.sent.at(-1)?.remark).toBe('broker:1');
  });

  it("of a user is served by the client's handlers", async () => {
    client.handle(1, (_request, peer) => ({ code: 0, remark: `for ${peer.user}` }));
    const connection = await connect(A, 'shop');

    connection.deliver();

    expect(connection.sent.at(-1)?.remark).toBe('for shop');
  });

  it('uses the network for every address but that of the local server', async () => {
    client = new RemotingClient(host, { local: { address: A, router: new RequestRouter(), peerClosed() {} } });

    await connect(A);
    await connect(B);

    expect(host.dialed).toMatchObject([{ remote: B }]);
  });

  it('to a second address is used once verified, and the unused first one is not reported as lost', async () => {
    const verify: FallbackSource['verify'] = (_address, invoke) => invoke({ code: 2 }).then(() => true);
    const fallback = new AddressFallback(host.timers, { appliesTo: () => true, lookup: () => B, verify });
    const lost = jest.fn();
    client = new RemotingClient(host, { fallback });
    client.onConnectionLost(lost);
    jest
      .spyOn(host.network, 'connect')
      .mockImplementationOnce((to) => host.sleep(TIMEOUT_MS).then(() => host.dial(to)));

    call(A);
    await host.pass(TIMEOUT_MS / 2);
    host.dialed[0]?.answer();
    await host.pass(TIMEOUT_MS / 2);

    expect(host.dialed).toMatchObject([
      { remote: B, sent: [{ code: 2 }, REQUEST] },
      { remote: A, state: 'ended' },
    ]);
    expect(lost).not.toHaveBeenCalled();
  });
});

describe('the current signer', () => {
  const sign: Sign = (request, address) => ({ ...request, header: { signed: `for ${address}` } });
  const SIGNED = { extFields: { signed: `for ${A}` } };

  it('signs calls, one-way requests and the last request of a connection', async () => {
    client = new RemotingClient(host, { sign });

    const connection = await connect();
    await client.oneway(A, REQUEST);
    client.closeAddress(A, REQUEST);

    expect(connection.sent).toMatchObject([SIGNED, SIGNED, SIGNED]);
  });

  it('signs for users who were connected before it was set', async () => {
    const connection = await connect(A, 'shop');

    client.signWith(sign);
    call(A, 'shop');

    expect(connection.sent.at(-1)).toMatchObject(SIGNED);
  });

  it('signs a prepared one-way frame', () => {
    client.signWith(sign);

    const frame = client.frameOf(REQUEST);

    expect(decodeFrame(frame, 0, frame.length)).toMatchObject({ flag: FLAG_ONEWAY, extFields: { signed: 'for ' } });
  });
});

describe('a timeout on a connection to a host name', () => {
  let connection: FakeConnection;
  beforeEach(() => {
    connection = new FakeConnection(A);
    jest.spyOn(host.network, 'connect').mockResolvedValueOnce(connection);
  });

  it.each([
    ['still has its address', async () => ['10.0.0.2', '10.0.0.1']],
    ['cannot be resolved', () => Promise.reject(new Error('no DNS'))],
  ])('keeps it while the name %s, and closes it once the name has moved', async (_case, resolve) => {
    host.network.resolve = resolve;
    call('broker:1');
    await host.pass(TIMEOUT_MS);
    expect(connection.state).toBe('open');

    host.network.resolve = async () => ['10.0.0.2'];
    call('broker:1');
    await host.pass(TIMEOUT_MS);
    expect(connection.state).toBe('destroyed');
  });

  it('starts no second lookup while one is in progress', async () => {
    const resolve = jest.spyOn(host.network, 'resolve').mockReturnValue(new Promise(() => {}));

    call('broker:1');
    call('broker:1');
    await host.pass(TIMEOUT_MS);

    expect(resolve).toHaveBeenCalledTimes(1);
  });
});

describe.each([undefined, 'shop'])('for the user %s', (user) => {
  it('closeIfIdle closes a connection only after the given time without traffic', async () => {
    const idleMs = 100;
    const connection = await connect(A, user);

    await host.pass(idleMs - 1);
    client.closeIfIdle(A, idleMs);
    expect(connection.state).toBe('open');

    await host.pass(1);
    client.closeIfIdle(A, idleMs);
    expect(connection.state).toBe('destroyed');
  });

  it('stop lets unsent requests drain for a limited time, and reports no lost connection', async () => {
    const lost = jest.fn();
    client.onConnectionLost(lost);
    const connection = await connect(A, user);

    await client.stop();
    expect(connection.state).toBe('ending');

    await host.pass(DRAIN_TIMEOUT_MS);
    expect(connection.state).toBe('destroyed');
    expect(lost).not.toHaveBeenCalled();
  });

  it('stop destroys a connection that was still opening', async () => {
    const opening = call(A, user);

    await client.stop();

    expect(await opening()).toBe('CONNECTION_CLOSED');
    expect(host.dialed).toMatchObject([{ state: 'destroyed' }]);
  });

  it('a stopped client opens no connection', async () => {
    await client.stop();

    const late = call(A, user);

    expect(await late()).toBe('CONNECTION_CLOSED');
    expect(host.dialed).toEqual([]);
  });
});

it('a stopped client reports no success for a one-way request', async () => {
  await connect();

  await client.stop();

  await expect(client.oneway(A, REQUEST)).rejects.toMatchObject({ code: 'CONNECTION_CLOSED' });
});
