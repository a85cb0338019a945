import { World } from '@batonmq/simulator';
import { RemotingClient } from './client';
import type { Peer } from './peer';
import { RemotingServer } from './server';
import { SilentConnections } from './silent-connections';

const SEND = 10;
const POLL = 11;

/** A client that sends a request every 500 ms, each with a timeout of 2 s. */
async function setUp(replacesSilent = true) {
  const world = new World({ seed: 1, network: { maxBackoffMs: 120_000, lossRate: 0 } });
  const seen = { lostConnections: 0, answeredMs: 0, oldestRequestMs: 0, isResponding: true };
  const server = new RemotingServer(world.machine('server').boot(), { host: '0.0.0.0', port: 1 });
  const peers = new Set<Peer>();
  /** Each answers a long poll. */
  const polls: (() => void)[] = [];
  server.handle(POLL, () => new Promise((resolve) => void polls.push(() => resolve({ code: 0 }))));
  server.handle(SEND, ({ extFields }, peer) => {
    peers.add(peer);
    seen.oldestRequestMs = Math.max(seen.oldestRequestMs, world.now() - Number(extFields['sentMs']));
    return seen.isResponding ? { code: 0 } : new Promise<never>(() => {});
  });
  void server.start();
  const host = world.machine('client').boot();
  const client = new RemotingClient(host);
  client.keepWhenSilent((address) => address === (replacesSilent ? 'controller:1' : 'server:1'));
  client.onConnectionLost(() => seen.lostConnections++);
  const onResponse = (): void => {
    seen.answeredMs = world.now();
  };
  host.timers.every(500, () => {
    client.invoke('server:1', { code: SEND, header: { sentMs: String(world.now()) } }, 2000).then(onResponse, () => {});
  });
  await world.run(1200);
  expect(seen.answeredMs).toBeGreaterThan(0);
  return { world, seen, client, peers, polls };
}

it.each([true, false])(
  'ends an outage with the fault, and drops stale requests, only if the address is not exempt: %s',
  async (isEnabled) => {
    const { world, seen } = await setUp(isEnabled);
    world.partition(['client'], ['server']);
    await world.run(30_000);
    expect(seen.lostConnections).toBe(0);
    world.heal();
    expect(await world.run(3000, () => seen.answeredMs > 30_000)).toBe(isEnabled);
    await world.run(60_000);
    expect(seen.oldestRequestMs < 2000).toBe(isEnabled);
  },
);

it('keeps a silent connection to a server that accepts and answers new ones', async () => {
  const { world, seen } = await setUp();
  seen.isResponding = false;
  await world.run(60_000);
  expect(seen.lostConnections).toBe(0);
});

it('keeps the connection to a server that was frozen with a full accept queue', async () => {
  const { world, seen } = await setUp();
  world.machine('server').freeze(21_000);
  world.closePort('server', 1);
  world.after(20_000, () => world.heal());
  await world.run(60_000);
  expect(seen.lostConnections).toBe(0);
});

it.each([1, 100])('resets a connection on which %i long polls are answered after the repair', async (count) => {
  const { world, seen, client, polls } = await setUp();
  for (let sent = 0; sent < count; sent++) client.invoke('server:1', { code: POLL }, 60_000).catch(() => {});
  await world.run(100);
  world.partition(['client'], ['server']);
  await world.run(30_000);

  world.heal();
  for (const [index, answer] of polls.entries()) world.after(index * 100, answer);
  expect(await world.run(4000, () => seen.answeredMs > 30_000)).toBe(true);
  await world.run(60_000);
  expect(seen.oldestRequestMs).toBeLessThan(2000);
});

it('keeps a connection from which the server does not read', async () => {
  const { world, seen, peers } = await setUp();
  for (const peer of peers) peer.pause?.();
  await world.run(60_000);
  expect(seen.answeredMs).toBeLessThan(2000);
  expect(seen.lostConnections).toBe(0);
});

it('keeps the connection to a slow server that accepts no new ones for a while', async () => {
  const { world, seen } = await setUp();
  seen.isResponding = false;
  world.closePort('server', 1);
  world.after(20_000, () => world.heal());
  await world.run(60_000);
  expect(seen.lostConnections).toBe(0);
});

it.each([
  ['resets a silent connection', false, 1],
  ['keeps a working connection', true, 0],
])('%s from an address that this machine no longer uses', async (_, isWorking, resets) => {
  const { world } = await setUp();
  const peer = { local: '10.9.9.9:5000', remote: 'server:1', closed: false, lastReceivedMs: 0, discard: jest.fn() };
  const roundTrips = { onThisConnection: async () => isWorking, onNewConnection: async () => true };
  new SilentConnections(world.machine('former-holder').boot()).timedOut(peer, roundTrips);
  await world.run(1900);
  expect(peer.discard).toHaveBeenCalledTimes(resets);
});
