import { RemotingClient, RequestCode, ResponseCode } from '@batonmq/remoting';
import { settle } from '../support/raw-client';
import { A, B, RelayedCluster, send } from '../support/relayed-cluster';

const MIB = 1 << 20;

/** A proxy whose group A acknowledges sends at `rate.bytesPerSecond`. */
async function start() {
  const run = await RelayedCluster.start();
  const { world } = run.cluster;
  const rate = { bytesPerSecond: 2 * MIB };
  let freeMs = 0;
  run.master(A).service?.core.requests.intercept(({ code, body }) => {
    if (code !== RequestCode.SEND_MESSAGE_V2) return undefined;
    freeMs = Math.max(freeMs, world.now()) + (1000 * (body?.length ?? 0)) / rate.bytesPerSecond;
    return new Promise((resolve) => world.after(freeMs - world.now(), () => resolve({ code: ResponseCode.SUCCESS })));
  });
  const host = run.cluster.client('senders');
  async function failuresOfBurst(connections: number, countEach: number, bytes: number) {
    const request = { ...send(A), body: Buffer.alloc(bytes) };
    const sends = Array.from({ length: connections }, () => new RemotingClient(host)).flatMap((client) =>
      Array.from({ length: countEach }, () => client.invoke(run.proxy.nameServer, request, 60_000)),
    );
    return (await settle(run.cluster, Promise.all(sends))).filter(({ code }) => code !== ResponseCode.SUCCESS).length;
  }
  return { run, rate, failuresOfBurst };
}

it.each([
  [1, 40, MIB],
  [20, 1, MIB],
  [6, 1, 3 * MIB],
  [1, 400, 32 << 10],
  [40, 10, 32 << 10],
])('a slow broker slows down %i connections with %i sends of %i B, and fails none', async (...burst) => {
  const { failuresOfBurst } = await start();
  expect(await failuresOfBurst(...burst)).toBe(0);
});

it('fails no send if a fast broker suddenly becomes slow', async () => {
  const { rate, failuresOfBurst } = await start();
  rate.bytesPerSecond = 500 * MIB;
  await failuresOfBurst(1, 40, MIB);
  rate.bytesPerSecond = 2 * MIB;
  expect(await failuresOfBurst(1, 20, MIB)).toBe(0);
});

it("reports a hung master before the client's timeout, also for the sends that were delayed", async () => {
  const { run } = await start();
  await run.call(send(A));
  run.master(A).machine.freeze(60_000);
  const sends = Array.from({ length: 8 }, () => run.begin({ ...send(A), body: Buffer.alloc(MIB) }));
  expect((await run.call(send(B))).tookMs).toBeLessThan(1200);
  for (const { code, tookMs } of await settle(run.cluster, Promise.all(sends))) {
    expect(code).toBe(ResponseCode.SYSTEM_ERROR);
    expect(tookMs).toBeLessThan(2700);
  }
});
