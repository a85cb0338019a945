import { ClientError } from '@batonmq/cluster-client';
import type { AdminApis } from '../admin-apis';
import { Denials } from '../denials';
import { OwnRights } from '../own-rights';
import { ClusterViews } from './cluster-views';
import { MessageSearch } from './message-search';
import { Reachability } from './reachability';

const NEVER = new Promise<never>(() => {});
const refused = (): Promise<never> => Promise.reject(Object.assign(new Error('refused'), { code: 'CONNECT_FAILED' }));
const rejected = (): Promise<never> =>
  Promise.reject(new ClientError('REQUEST_FAILED', 'unknown', { responseCode: 3 }));

/** `a` has a master and a slave, `b` only a slave, and the master of `c` hangs. */
function cluster() {
  const state = { nowMs: 0, consumerOffset: 4, end: 10, registered: ['a:0', 'a:1', 'b:1', 'c:0'] };
  const at = <T>(result: (brokerName: string, address: string) => T) =>
    jest.fn(async (address: string) => {
      if (!state.registered.includes(address)) return refused();
      return address === 'c:0' ? NEVER : result(address.slice(0, 1), address);
    });
  const locations = () =>
    state.registered.map((address) => ({
      cluster: 'main',
      brokerName: address.slice(0, 1),
      brokerId: Number(address[2]),
      address,
    }));
  const queueOf = (brokerName: string) => ({ topic: 'orders', brokerName, queueId: 0 });
  const offsets = () => ({ brokerOffset: state.end, consumerOffset: state.consumerOffset });
  const members = (name: string) =>
    locations()
      .filter((one) => one.brokerName === name)
      .map((one) => [one.brokerId, one.address] as const);
  const names = ['a', 'b', 'c'];
  const admin = {
    nameServers: {
      addresses: ['names:1'],
      clusterInfo: async () => ({
        clusters: new Map([['main', names]]),
        brokers: new Map(names.map((name) => [name, new Map(members(name))])),
      }),
    },
    controllers: { all: refused },
    brokers: {
      find: async () => locations(),
      haStatus: at(() => ({})),
      status: at((_, address) => new Map([['commitLogMaxOffset', address === 'a:0' ? '900' : '600']])),
      lagSums: at(() => [{ group: 'billing', topic: 'orders', lag: state.end - state.consumerOffset }]),
    },
    topics: {
      route: async () => ({ brokers: new Set(names) }),
      configs: at(() => ['orders', '%DLQ%billing', 'main'].map((topicName) => ({ topicName, readQueueNums: 4 }))),
    },
    groups: {
      configs: at(() => [{ groupName: 'billing' }]),
      progressAt: at((name) => ({ consumeTps: 1, queues: [{ ...queueOf(name), ...offsets() }] })),
      connectionAt: at(() => undefined),
      delaysAt: at(() => new Map([[0, 7000]])),
    },
    messages: {
      queues: async () => names.map(queueOf),
      range: async () => ({ minOffset: 0, maxOffset: state.end }),
      *read({ brokerName }: { brokerName: string }, from: number, to: number) {
        for (let offset = from; offset < to; offset++) {
          yield { id: brokerName + offset, storeTimestamp: offset, physicalOffset: 0 };
        }
      },
      unreadableGroups: async () => [],
      byMessageId: async () => [],
      atLogOffset: jest.fn(async (_: { address: string }) => ({ storeHost: '10.0.0.1:10911' })),
    },
  };
  // Every timer fires as soon as the requests that do not hang have settled.
  const timers = {
    after: (_: number, task: () => void) => {
      setImmediate(task);
      return () => {};
    },
  };
  const clock = { wallMs: () => state.nowMs, monotonicMs: () => 0 };
  const rights = new OwnRights(admin as never, { denials: new Denials(clock), json: rejected } as never);
  const apis = { ...admin, rights } as unknown as AdminApis;
  const reach = new Reachability(apis, { timers, clock } as never);
  return { state, admin, views: new ClusterViews(apis, reach), search: new MessageSearch(apis.messages, reach) };
}

describe('with one hung replica group', () => {
  it('lists the topics and groups of the others', async () => {
    const { views } = cluster();
    expect(await views.topics()).toMatchObject({
      unreachable: ['c'],
      items: [
        { name: '%DLQ%billing', kind: 'deadLetter' },
        { name: 'main', kind: 'system' },
        { name: 'orders', kind: 'application', queues: 8, brokerNames: ['a', 'b'] },
      ],
    });
    expect(await views.groups()).toMatchObject({ unreachable: ['c'], items: [{ lag: 12, topics: ['orders'] }] });
  });

  it('names a broker that dies during the call, but reports a denied request', async () => {
    const { views, admin } = cluster();
    admin.topics.configs.mockImplementationOnce(refused);
    expect((await views.topics()).unreachable).toEqual(['a', 'c']);
    admin.topics.configs.mockRejectedValueOnce(new ClientError('REQUEST_FAILED', 'denied', { responseCode: 16 }));
    await expect(views.topics()).rejects.toThrow('denied');
  });

  it('shows each replica, and for an hour one that the name servers have dropped', async () => {
    const { views, state } = cluster();
    let topology = await views.topology();
    const replicas = () =>
      topology.groups.flatMap((group) => group.replicas.map((one) => [one.address, one.state, one.lagBytes]));
    expect(replicas()).toEqual([
      ['a:0', 'up', 0],
      ['a:1', 'up', 300],
      ['b:1', 'up', undefined],
      ['c:0', 'hung', undefined],
    ]);
    state.registered = ['a:0'];
    topology = await views.topology(topology);
    expect(replicas().map(([, nodeState]) => nodeState)).toEqual(['up', 'down', 'down', 'down']);
    state.nowMs = 3_600_000;
    topology = await views.topology(topology);
    expect(replicas()).toEqual([['a:0', 'up', 0]]);
  });

  it('does not take a broker that no name server lists for a slave, nor its group for an outage', async () => {
    const { views, admin } = cluster();
    const before = await views.topology();
    expect(before.groups.map(({ sends }) => sends.kind)).toEqual(['accepted', 'no-master', 'no-master']);
    admin.nameServers.clusterInfo = refused;
    const [a] = (await views.topology(before)).groups;
    expect(a).toMatchObject({ sends: { kind: 'unknown' }, replicas: [{ role: 'unknown' }, { role: 'unknown' }] });
  });

  it('names a replica group that the name servers have dropped, and calls no group offline then', async () => {
    const { views, state } = cluster();
    await views.sources();
    state.registered = ['a:0'];
    expect(await views.groupSizes(['billing'])).toEqual({ items: [{ name: 'billing' }], unreachable: ['b', 'c'] });
    state.nowMs = 3_600_000;
    expect(await views.groupSizes(['billing'])).toEqual({ items: [{ name: 'billing', online: 0 }], unreachable: [] });
  });

  it('knows no age of a lag if one queue does not, and no lag without offsets', async () => {
    const { views, admin } = cluster();
    admin.groups.delaysAt.mockResolvedValueOnce(new Map());
    expect(await views.group('billing')).toMatchObject({ lag: 12, lagMs: undefined });
    admin.groups.progressAt.mockResolvedValue({ consumeTps: 0, queues: [] });
    expect(await views.group('billing')).toMatchObject({ lag: undefined, lagMs: undefined });
  });

  it('tracks since when a consumer offset has not moved', async () => {
    const { views, state, admin } = cluster();
    admin.groups.connectionAt.mockResolvedValue({ connectionSet: [], subscriptionTable: {} } as never);
    const first = await views.group('billing');
    state.nowMs = 5000;
    const second = await views.group('billing', first);
    expect(second).toMatchObject({ lag: 12, unreachable: ['c'], queues: [{ lagMs: 7000, waitedMs: 5000 }, {}] });
    state.consumerOffset = 5;
    expect((await views.group('billing', second)).queues[0]?.waitedMs).toBe(0);
  });

  it('sums the lag of each group of a topic, and gives no numbers for a denied group', async () => {
    const { views, admin } = cluster();
    const denied = new ClientError('REQUEST_FAILED', 'denied', { responseCode: 16 });
    admin.groups.progressAt.mockRejectedValueOnce(denied).mockRejectedValueOnce(denied);
    expect((await views.topicGroups('orders', ['secret'])).items).toEqual([{ name: 'secret' }]);
    expect(await views.topicGroups('orders', ['billing'])).toEqual({
      items: [{ name: 'billing', lag: 12, online: undefined }],
      unreachable: ['c'],
    });
  });

  it('tells proxies that reject the request from those that are down or hang', async () => {
    const { views, admin } = cluster();
    admin.nameServers.clusterInfo = jest
      .fn()
      .mockImplementationOnce(rejected)
      .mockImplementationOnce(refused)
      .mockReturnValueOnce(NEVER);
    expect((await views.proxies(['p:1', 'p:2', 'p:3'])).map(({ state }) => state)).toEqual(['up', 'down', 'hung']);
  });

  it('tails the others, and counts what it skips', async () => {
    const { search, state } = cluster();
    const first = await search.newest('orders', 2);
    // b has only a slave, which may be behind.
    expect(first).toMatchObject({ items: [{ id: 'a9' }, { id: 'b9' }], skipped: 0, unreachable: ['b', 'c'] });
    expect((await search.newest('orders', 2, first.next)).items).toEqual([]);
    state.end = 13;
    expect(await search.newest('orders', 2, first.next)).toMatchObject({
      items: [{ id: 'a12' }, { id: 'b12' }],
      skipped: 4,
    });
  });

  it('does not report a write-only topic as empty', async () => {
    const { search, admin } = cluster();
    admin.messages.queues = async () => [];
    await expect(search.newest('orders', 10)).rejects.toThrow('no readable queue');
  });

  it('never connects to the address in an offset id', async () => {
    const { search, admin } = cluster();
    expect((await search.byId('orders', 'A9FEA9FE000000500000000000000000')).items).toEqual([]);
    expect(admin.messages.atLogOffset.mock.calls.map(([{ address }]) => address)).toEqual(['a:0', 'b:1']);
  });
});
