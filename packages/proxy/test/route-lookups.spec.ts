import { codeOf } from '@batonmq/host';
import { ResponseCode, writeJson } from '@batonmq/remoting';
import { commandOf } from '@batonmq/remoting/internals';
import { World } from '@batonmq/simulator';
import { MetadataCache } from '../src/cluster/metadata-cache';
import { Routes } from '../src/cluster/routes';
import { QueryRoute } from '../src/route/query-route';
import { holdTurns } from './held-turns';

const CACHE = { staleMs: 20_000, expiredMs: 300_000, maxEntries: 4 };
const ROUTE = { brokers: new Map(), queues: [] };

function start() {
  const world = new World({ seed: 1 });
  const host = world.machine('proxy').boot();
  const route = jest.fn(async (_topic: string) => ROUTE);
  return { world, host, route, routes: new Routes(host, { route }, CACHE) };
}

it("keeps a user's route and topic type however many another user looks up", async () => {
  const { host, route, routes } = start();
  const invoke = jest.fn(async () => commandOf({ code: ResponseCode.SUCCESS, body: writeJson({ topicName: 't' }) }));
  const query = new QueryRoute(routes, new MetadataCache(host, { invoke } as never, routes, CACHE), () => ({}));
  for (const name of 'h12345678h')
    await query.respond({ topic: { name } } as never, { user: name === 'h' ? 'honest' : 'greedy' } as never);
  expect(route).toHaveBeenCalledTimes(9);
  expect(invoke).toHaveBeenCalledTimes(9);
  expect(invoke.mock.lastCall).toContainEqual(expect.objectContaining({ user: 'greedy' }));
});

it('looks up four routes of a user at a time, and lets nobody else wait for those', async () => {
  const { world, host, route, routes } = start();
  route.mockImplementation(() => new Promise((resolve) => host.timers.after(3001, () => resolve(ROUTE))));
  const greedy = [...'abcdef'].map((topic) => routes.of(topic, 'greedy').catch(codeOf));
  const honest = routes.of('f', 'honest');
  await world.run(4000);
  expect(route.mock.calls.join('')).toBe('abcdf');
  expect([await greedy[5], await honest]).toEqual(['TOO_MANY_REQUESTS', ROUTE]);
});

it("continues each caller in its user's turn after a miss, and at once after a hit", async () => {
  const { world, host, routes } = start();
  const turns = holdTurns(host);
  const continued = jest.fn();
  const missed = [1, 2].map(() => routes.of('t', 'user').then(continued));
  await world.run(1);
  await routes.of('t', 'user');
  expect(turns.owners).toEqual(['user', 'user']);
  expect(continued).not.toHaveBeenCalled();
  turns.grant();
  await Promise.all(missed);
});
