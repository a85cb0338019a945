import { World } from '@batonmq/simulator';
import { RemotingClient } from './client';
import { RequestCode } from './request-code';
import { RemotingServer } from './server';

it('a poll shows that the port is in use only on a new connection', async () => {
  const world = new World({ seed: 1 });
  const machine = world.machine('broker');
  const host = machine.boot();
  const server = new RemotingServer(host, { port: 10911 });
  const client = new RemotingClient(world.machine('controller').boot());
  void server.start();
  await world.run(10);

  /** @returns whether it counts with polls, and without */
  const send = async (code: number, how: 'invoke' | 'invokeOnNewConnection' = 'invoke'): Promise<boolean[]> => {
    const sinceMs = host.clock.monotonicMs() + 1;
    world.after(5, () => void client[how](`${machine.address}:10911`, { code }, 1000).catch(() => {}));
    world.after(500, () => {});
    await world.run(500);
    return [true, false].map((includesPolls) =>
      server.hasInputSince(sinceMs, { includesThisMachine: false, includesPolls }),
    );
  };

  expect(await send(RequestCode.AUTH_LIST_USER)).toEqual([true, true]);
  expect(await send(RequestCode.AUTH_LIST_USER)).toEqual([true, false]);
  expect(await send(RequestCode.SEND_MESSAGE_V2)).toEqual([true, true]);
  expect(await send(RequestCode.AUTH_LIST_USER, 'invokeOnNewConnection')).toEqual([true, true]);
});
