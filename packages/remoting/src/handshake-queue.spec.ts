import { textOf } from '@batonmq/host';
import { World } from '@batonmq/simulator';
import { FakeHost } from '../test/fakes';
import { RemotingClient } from './client';
import { HandshakeQueue } from './handshake-queue';
import { RemotingServer } from './server';

const STEP_MS = 10;

/** A server that divides its time among all handshakes in progress. One alone takes `costMs`. */
function start(costMs: number) {
  const world = new World({ seed: 1 });
  const host = world.machine('proxy').boot();
  const serverHost = world.machine('broker').boot();
  for (const port of [1, 2]) {
    const server = new RemotingServer(serverHost, { host: '0.0.0.0', port });
    server.handle(1, () => ({ code: 0 }));
    void server.start();
  }
  const running = new Set<{ leftMs: number; finish(): void }>();
  host.timers.every(STEP_MS, () => {
    const shareMs = STEP_MS / running.size;
    for (const one of running) {
      one.leftMs -= shareMs;
      if (one.leftMs <= 0 && running.delete(one)) one.finish();
    }
  });
  const connect = host.network.connect.bind(host.network);
  host.network.connectsWithTls = () => true;
  host.network.connect = (address) =>
    new Promise((resolve, reject) => {
      if (address.port === 2) return resolve(connect(address));
      const handshake = { leftMs: costMs, finish: () => resolve(connect(address)) };
      running.add(handshake);
      host.timers.after(address.timeoutMs, () => running.delete(handshake) && reject(new Error('timed out')));
    });
  const handshakes = new HandshakeQueue(host);
  const isAdvancing = (): boolean => handshakes.isAdvancing(`${serverHost.machine.address}:1`, 'shop');
  /** Like the relay of one client. Resolves with the response code, or with the error of the last attempt. */
  const invoke = async (attempts: number, user = 'shop', port = 1): Promise<number | string> => {
    const client = new RemotingClient(host, { handshakes, user });
    for (let left = attempts; ;) {
      const outcome = await client
        .invoke(`${serverHost.machine.address}:${port}`, { code: 1 }, 10_000)
        .then(({ code }) => code, textOf);
      if (outcome === 0 || --left === 0) return outcome;
    }
  };
  return { world, host, running, invoke, isAdvancing };
}

it('connects more clients than a server can accept within one connect timeout', async () => {
  const { world, host, invoke, isAdvancing } = start(30);
  const outcomes = Promise.all(Array.from({ length: 300 }, () => invoke(4)));
  await world.run(5000);
  expect(isAdvancing()).toBe(true);
  await world.run(10_000);
  expect(new Set(await outcomes)).toEqual(new Set([0]));
  expect(host.limits.counts()).toMatchObject([{ limit: 'tlsHandshakes', user: 'shop' }]);
});

it('delays neither other users nor other servers while a server hangs, and ends every wait', async () => {
  const { world, running, invoke, isAdvancing } = start(Infinity);
  const outcomes = Promise.all(Array.from({ length: 100 }, () => invoke(1)));
  void invoke(1, 'other');
  const elsewhere = jest.fn();
  void invoke(1, 'shop', 2).then(elsewhere);
  await world.run(100);
  expect([running.size, elsewhere.mock.calls]).toEqual([17, [[0]]]);
  expect(isAdvancing()).toBe(false);
  await world.run(6000);
  expect((await outcomes).at(-1)).toContain('[LIMIT tlsHandshakes]');
  for (let count = 0; count < 100; count++) void invoke(1);
  await world.run(100);
  expect(running.size).toBe(16);
});

describe('the places for handshakes', () => {
  const MAX_RUNNING = 16;
  const HANDSHAKE_MS = 100;
  const PROGRESS_MS = 5000;
  let host: FakeHost;
  let queue: HandshakeQueue;
  beforeEach(() => {
    host = new FakeHost();
    queue = new HandshakeQueue(host);
  });

  /** Queues handshakes, and returns the function that is called when one begins. */
  function begin(count: number, handshake = () => host.sleep(HANDSHAKE_MS), maxWaitMs = 10 * HANDSHAKE_MS) {
    const connect = jest.fn(handshake);
    for (let at = 0; at < count; at += 1) queue.run('broker:1', 'shop', maxWaitMs, connect).catch(() => {});
    return connect;
  }

  it('are handed to those that wait, and leave no state behind', async () => {
    const connect = begin(MAX_RUNNING + 1);

    await host.pass(2 * HANDSHAKE_MS);

    expect(connect).toHaveBeenCalledTimes(MAX_RUNNING + 1);
    expect(host.pendingTimers()).toBe(0);
    expect(queue.isAdvancing('broker:1', 'shop')).toBe(false);
  });

  it('are freed by handshakes that fail, and kept by those that run', async () => {
    begin(1);
    begin(MAX_RUNNING - 1, () => Promise.reject(new Error('refused')));

    await host.pass(0);

    expect(begin(MAX_RUNNING)).toHaveBeenCalledTimes(MAX_RUNNING - 1);
  });

  it('are not handed to those that have given up', async () => {
    begin(MAX_RUNNING);
    const impatient = begin(1, undefined, HANDSHAKE_MS / 2);

    await host.pass(HANDSHAKE_MS);

    expect(impatient).not.toHaveBeenCalled();
    expect(begin(MAX_RUNNING)).toHaveBeenCalledTimes(MAX_RUNNING);
  });

  it('count as advancing for a limited time after a success', async () => {
    begin(1, () => host.sleep(Infinity));
    begin(1);

    await host.pass(HANDSHAKE_MS);
    expect(queue.isAdvancing('broker:1', 'shop')).toBe(true);

    await host.pass(PROGRESS_MS);
    expect(queue.isAdvancing('broker:1', 'shop')).toBe(false);
  });
});
