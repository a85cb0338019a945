import { World } from '@batonmq/simulator';
import { RemotingClient } from './client';
import { RemotingServer } from './server';
import { SilentConnections } from './silent-connections';

const SEND = 10;

/** A client that sends a request every 500 ms, each with a timeout of 2 s. */
async function setUp(replacesSilent = true) {
  const world = new World({ seed: 1, network: { maxBackoffMs: 120_000, lossRate: 0 } });
  const seen = { lostConnections: 0, answeredMs: 0, oldestRequestMs: 0, isResponding: true };
  const server = new RemotingServer(world.machine('server').boot(), { host: '0.0.0.0', port: 1 });
  server.handle(SEND, ({ extFields }) => {
    seen.oldestRequestMs = Math.max(seen.oldestRequestMs, world.now() - Number(extFields['sentMs']));
    return seen.isResponding ? { code: 0 } : new Promise<never>(() => {});
  });
  void server.start();
  const host = world.machine('client').boot();
  const client = new RemotingClient(host, { silence: replacesSilent ? new SilentConnections(host) : undefined });
  client.onConnectionLost(() => seen.lostConnections++);
  const onResponse = (): void => {
    seen.answeredMs = world.now();
  };
  host.timers.every(500, () => {
    client.invoke('server:1', { code: SEND, header: { sentMs: String(world.now()) } }, 2000).then(onResponse, () => {});
  });
  await world.run(1200);
  expect(seen.answeredMs).toBeGreaterThan(0);
  return { world, seen };
}

it.each([true, false])(
  'ends an outage with the fault, and drops stale requests, only if enabled: %s',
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
