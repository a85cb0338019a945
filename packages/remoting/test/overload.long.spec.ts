import { declareLimit } from '@batonmq/host';
import { World } from '@batonmq/simulator';
import { Backpressure } from '../src/backpressure';
import { RemotingClient } from '../src/client';
import { InputBudget } from '../src/input-budget';
import { RemotingServer } from '../src/server';

const SEND = 1;
const ACK = 2;
const MIB = 1 << 20;

async function start(hasUsers: boolean, dropsAbandoned = false) {
  const world = new World({ seed: 1 });
  const host = world.machine('server').boot();
  const clientHost = world.machine('client').boot();
  const input = host.limits.budget('memory.input', () => new InputBudget(host, 4 * MIB));
  const server = new RemotingServer(host, { host: '0.0.0.0', port: 1 });
  const { router } = server;
  if (hasUsers) {
    host.network.enableAccessControl?.();
    router.identifyWith((_request, peer) => {
      peer.user = 'shop';
    });
  }
  const state = { isOverloaded: false, served: [] as number[], peakBytes: 0 };
  router.intercept(
    new Backpressure(host, router, {
      limit: declareLimit('dispatchBacklog'),
      appliesTo: ({ code }) => code === SEND,
      isOverloaded: () => state.isOverloaded,
      dropsAbandoned,
    }).intercept,
  );
  server.handle(ACK, () => ({ code: 0 }));
  server.handle(SEND, ({ extFields }) => {
    state.served.push(Number(extFields['n']));
    state.peakBytes = Math.max(state.peakBytes, input.used);
    return { code: 0 };
  });
  void server.start();
  const address = `${host.machine.address}:1`;
  const connect = async () => {
    const client = new RemotingClient(clientHost);
    const invoke = (code: number, n = 0, bytes = 0) =>
      client
        .invoke(address, { code, header: { n }, body: Buffer.alloc(bytes) }, 60_000)
        .then(({ code }) => code, String);
    void invoke(ACK);
    await world.run(50);
    return { client, invoke };
  };
  /** Sends 3 MiB of a larger frame, and then nothing. */
  const stall = async (isAuthenticated: boolean) => {
    const connecting = clientHost.network.connect({ host: host.machine.address, port: 1, timeoutMs: 1000 });
    await world.run(50);
    const connection = await connecting;
    const frame = Buffer.alloc(3 * MIB);
    connection.receive({ data() {}, close() {} });
    if (isAuthenticated) connection.write(new RemotingClient(clientHost).frameOf({ code: ACK }));
    frame.writeUInt32BE(4 * MIB);
    connection.write(frame);
    await world.run(500);
    return connection;
  };
  return { world, host, input, state, address, connect, stall };
}

describe.each([false, true])('an overloaded server (access control: %s)', (hasUsers) => {
  it('delays sends in order, and lets an ack on the same connection overtake them', async () => {
    const { world, host, state, connect } = await start(hasUsers);
    const { invoke } = await connect();
    state.isOverloaded = true;
    for (const n of [1, 2, 3]) void invoke(SEND, n);
    const ack = invoke(ACK);
    await world.run(1000);
    expect([await ack, state.served]).toEqual([0, []]);
    expect(host.limits.counts()).toEqual([{ limit: 'dispatchBacklog', user: hasUsers ? 'shop' : '', count: 3 }]);
    state.isOverloaded = false;
    void invoke(SEND, 4);
    await world.run(100);
    expect(state.served).toEqual([1, 2, 3, 4]);
  });

  it.each([
    [false, [7]],
    [true, []],
  ])('with dropsAbandoned=%s, serves %j of a client that has closed', async (drops, served) => {
    const { world, state, address, connect } = await start(hasUsers, drops);
    const { client } = await connect();
    state.isOverloaded = true;
    await client.oneway(address, { code: SEND, header: { n: 7 } });
    await client.stop();
    await world.run(2000);
    state.isOverloaded = false;
    await world.run(100);
    expect(state.served).toEqual(served);
  });

  it.each([0, 20_000])(
    'reads a burst of ten times its memory without closing a connection, after an overload of %i ms',
    async (ms) => {
      const { world, input, state, connect } = await start(hasUsers);
      const clients = [];
      while (clients.length < 20) clients.push(await connect());
      state.isOverloaded = true;
      const codes = Promise.all([...clients, ...clients].map(({ invoke }) => invoke(SEND, 0, MIB)));
      await world.run(ms);
      state.isOverloaded = false;
      await world.run(10_000);
      expect(new Set(await codes)).toEqual(new Set([0]));
      expect(state.peakBytes).toBeLessThan(12 * MIB);
      expect(input.used).toBe(0);
    },
  );

  it('closes stalled frames only while they exceed its memory', async () => {
    const { world, stall } = await start(hasUsers);
    const first = await stall(true);
    await world.run(10_000);
    expect(first.closed).toBe(false);
    const second = await stall(true);
    await world.run(10_000);
    expect([first.closed, second.closed]).toEqual([true, false]);
  });
});

it('closes unauthenticated connections as soon as their partial frames exceed the memory', async () => {
  const { stall } = await start(true);
  expect([await stall(false), await stall(false)].map(({ closed }) => closed)).toEqual([true, false]);
});
