import { World } from '@batonmq/simulator';
import { ClientError } from './errors';
import { KeyRoutes } from './key-routes';

const routeOf = (perms: Record<string, number>) => ({
  brokers: new Map(),
  queues: Object.entries(perms).map(([brokerName, perm]) => ({
    brokerName,
    readQueueNums: 4,
    writeQueueNums: 4,
    perm,
  })),
});

/** A sender that has seen the groups `a` and `b`. */
function setUp() {
  const world = new World({ seed: 1 });
  const cluster = { perms: { a: 6, b: 6 } as Record<string, number>, running: [] as string[] };
  const refresh = jest.fn(async () => {
    if (Object.keys(cluster.perms).length === 0) throw new ClientError('NO_ROUTE', 'unknown');
    return routeOf(cluster.perms);
  });
  const clusterInfo = async () => ({
    groups: cluster.running.map((brokerName) => ({ brokerName, brokerAddrs: { 0: 'master' } })),
  });
  const routes = new KeyRoutes(world.machine('sender').boot(), { refresh }, { clusterInfo } as never);
  const groups = () => routes.complete('T', routeOf(cluster.perms)).queues.map(({ brokerName }) => brokerName);
  groups();
  return { world, cluster, routes, refresh, groups };
}

it('keeps the queues of a group for as long as it is down', async () => {
  const { world, cluster, routes, groups } = setUp();
  cluster.perms = { a: 6 };
  await world.run(3_600_000);
  expect(groups()).toEqual(['a', 'b']);
  expect(routes.problemOf('T', 'b', 'producer')?.text).toContain('replica group b');
  expect(routes.problemOf('T', 'a', 'producer')).toBeUndefined();

  cluster.perms = { a: 6, b: 6 };
  expect(groups()).toEqual(['a', 'b']);
  expect(routes.problemOf('T', 'b', 'producer')).toBeUndefined();
});

it('keeps them when all groups were down, and return one by one', async () => {
  const { world, cluster, groups } = setUp();
  cluster.perms = {};
  await world.run(60_000);
  cluster.perms = { b: 6 };
  expect(groups().sort()).toEqual(['a', 'b']);
});

it('forgets a group that was read-only for a minute, also without a send', async () => {
  const { world, cluster, groups } = setUp();
  cluster.perms = { a: 6, b: 4 };
  await world.run(60_000);
  cluster.perms = { a: 6 };
  expect(groups()).toEqual(['a']);
});

it('forgets a group that runs without the topic, once it has had time to register it', async () => {
  const { world, cluster, groups } = setUp();
  Object.assign(cluster, { perms: { a: 6 }, running: ['a', 'b'] });
  groups();
  await world.run(9000);
  expect(groups()).toEqual(['a', 'b']);
  await world.run(12_000);
  expect(groups()).toEqual(['a']);
});

it('stops asking for a deleted topic', async () => {
  const { world, cluster, refresh } = setUp();
  Object.assign(cluster, { perms: {}, running: ['a', 'b'] });
  await world.run(60_000);
  refresh.mockClear();
  await world.run(60_000);
  expect(refresh).not.toHaveBeenCalled();
});
