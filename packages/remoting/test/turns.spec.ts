import { once } from 'node:events';
import { connect } from 'node:net';
import { nodeHost, silentLog } from '@batonmq/host';
import { NodeTimeShares, nodeScheduler, type TimeOwner } from '@batonmq/host/internals';
import { RemotingClient } from '../src/client';
import { FLAG_ONEWAY, type RemotingCommand } from '../src/command';
import { encodeFrame } from '../src/frame';
import type { Peer } from '../src/peer';
import { RemotingServer } from '../src/server';

const LIMIT_MS = 60_000;
const TEN = [...Array(10).keys()];

const started: { stop(): Promise<void> }[] = [];
afterEach(() => Promise.all(started.splice(0).map((one) => one.stop())));

/** A server whose requests name their user. Each takes a whole turn, after an `await`. */
async function setUp() {
  const now = { ms: 0, tick: 0, owner: '' as TimeOwner };
  const nextIteration = (task: () => void): void =>
    void setImmediate(() => {
      now.tick += 1;
      return task();
    });
  const shares = new NodeTimeShares({ monotonicMs: () => now.ms }, { ...nodeScheduler, nextIteration });
  const run = shares.run.bind(shares);
  shares.run = (owner, task) =>
    run(owner, () => {
      now.owner = owner;
      return task();
    });
  const host = nodeHost(silentLog);
  host.network.enableAccessControl?.();
  Object.defineProperty(host.network, 'timeShares', { value: shares });
  const server = new RemotingServer(host, { host: '127.0.0.1', port: 0 });
  const identify = (request: RemotingCommand, peer: Peer) => {
    peer.user = request.extFields?.['user']?.toString();
  };
  server.router.intercept(Object.assign(() => undefined, { identify }));
  const handled: (typeof now & { opaque: number; peer: number })[] = [];
  server.handle(1, async ({ opaque }, peer) => {
    await Promise.resolve();
    now.ms += 10;
    handled.push({ ...now, opaque, peer: peer.id });
    return { code: 0 };
  });
  server.handle(2, () => undefined);
  await server.start();
  const local = { address: 'local:1', router: server.router, peerClosed: () => {} };
  const client = new RemotingClient(host, { local });
  started.push(server, client);
  /** Sends one-way requests on a new connection and closes it. */
  const pipeline = async (header: Record<string, string>, ids: number[]): Promise<void> => {
    const parts: Buffer[] = [];
    for (const opaque of ids) encodeFrame({ code: 1, header, opaque, flag: FLAG_ONEWAY }, (part) => parts.push(part));
    await once(connect(server.port, '127.0.0.1').resume().end(Buffer.concat(parts)), 'close');
  };
  const distinct = <K extends keyof (typeof handled)[0]>(key: K) => [...new Set(handled.map((one) => one[key]))];
  return { host, server, pipeline, distinct, client, now, address: `127.0.0.1:${server.port}` };
}

it.each([
  ['a user', { user: 'tenant' }, 10],
  // Its first request has the share of new connections.
  ['an anonymous client', {}, 9],
])('spreads the requests of %s over ticks, in order, and loses none when it closes', async (_who, header, ticks) => {
  const { pipeline, distinct } = await setUp();
  await pipeline(header, TEN);
  expect(distinct('opaque')).toEqual(TEN);
  expect(distinct('tick')).toHaveLength(ticks);
});

it('charges the first request of each connection to its user', async () => {
  const { pipeline, distinct } = await setUp();
  await Promise.all(TEN.map((id) => pipeline({ user: 'tenant' }, [id])));
  expect(distinct('owner')).toEqual(['tenant']);
  expect(distinct('tick')).toHaveLength(10);
});

it('does not queue new clients behind large anonymous headers', async () => {
  const { pipeline, distinct } = await setUp();
  await pipeline({ padding: 'x'.repeat(200_000) }, [1]);
  await pipeline({}, [2]);
  expect(distinct('owner')).toHaveLength(2);
});

it.each([0, 2000])('does not queue new clients behind those that have failed to authenticate (%i B)', async (bytes) => {
  const { pipeline, distinct } = await setUp();
  await pipeline({ padding: 'x'.repeat(bytes) }, [1, 2]);
  expect(distinct('owner')).toHaveLength(2);
});

it('spreads the requests of a user in the same process', async () => {
  const { client, distinct } = await setUp();
  await Promise.all(TEN.map(() => client.forUser('tenant').invoke('local:1', { code: 1 }, LIMIT_MS)));
  expect(distinct('owner')).toEqual(['tenant']);
  expect(distinct('tick')).toHaveLength(10);
});

it('gives each user of a client a connection, and charges it for the responses', async () => {
  const { client, distinct, address, now } = await setUp();
  for (const user of ['one', 'other', 'one']) {
    await client.forUser(user).invoke(address, { code: 1 }, LIMIT_MS);
    expect(now.owner).toBe(user);
  }
  expect(distinct('peer')).toHaveLength(2);
  const earlier = client.forUser('one');
  await client.stop();
  await expect(earlier.invoke(address, { code: 1 }, LIMIT_MS)).rejects.toThrow('stopped');
});

it("opens few of a user's TLS connections per tick, without delaying its other work", async () => {
  const { host, client, now } = await setUp();
  const ticks = new Set<number>();
  Object.assign(host.network, {
    connectsWithTls: () => true,
    connect: () => {
      ticks.add(now.tick);
      return Promise.reject(new Error('connection refused'));
    },
  });
  const calls = Promise.allSettled(
    Array.from({ length: 40 }, (_, id) =>
      client.forUser('tenant').invoke(`127.0.0.1:${id + 1}`, { code: 1 }, LIMIT_MS),
    ),
  );
  await host.network.timeShares?.turn('tenant');
  expect(now.tick).toBe(0);
  await calls;
  expect(ticks.size).toBe(5);
});
