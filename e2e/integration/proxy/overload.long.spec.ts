import { pair } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { RemotingClient, ResponseCode, signWith, type RemotingCommand } from '@batonmq/remoting';
import { clientMemoryOf } from '@batonmq/remoting/internals';
import { settle } from '../support/raw-client';
import { send, startTenants } from './tenants';

const { SUCCESS } = ResponseCode;
const STORE = { mappedFileSizeCommitLog: String(32 << 20), maxMessageSize: String(1 << 20) };
const codesOf = (responses: readonly RemotingCommand[]): number[] => [...new Set(responses.map(({ code }) => code))];

it('a proxy without memory for more sends delays them, and still answers route queries', async () => {
  const { at, world, honest } = await startTenants(STORE);
  const { cluster, proxy } = at;
  await at.invoke('honest', send('honest', ''));
  const { requests } = clientMemoryOf(proxy.host);
  requests.capacity = 500_000;
  cluster.master?.machine.freeze(500);
  const sends = Promise.all(
    Array.from({ length: 200 }, () => honest.client.invoke(proxy.nameServer, send('honest', ''), 3000)),
  );
  const route = honest.client.invoke(proxy.nameServer, Requests.GetRouteInfoByTopic.request({ topic: 'honest' }), 300);
  await world.run(300);
  expect(codesOf([await route, ...(await settle(cluster, sends))])).toEqual([SUCCESS]);
  expect(proxy.host.limits.counts()).toMatchObject([{ limit: 'memory.requests', user: 'honest' }]);
  expect(requests.used).toBe(0);
});

it('a stopping proxy responds to the sends that it has delayed', async () => {
  const { at, world } = await startTenants(STORE);
  const { cluster, proxy, clientHost } = at;
  await at.invoke('honest', send('honest', ''));
  clientMemoryOf(proxy.host).requests.capacity = 100_000;
  const sign = signWith(clientHost.checksums, { accessKey: 'honest', secretKey: 'honest-secret' });
  const clients = Array.from({ length: 40 }, () => new RemotingClient(clientHost, { sign }));
  cluster.master?.machine.freeze(500);
  const sends = [...clients, ...clients].map((client) => client.invoke(proxy.nameServer, send('honest', ''), 3000));
  await world.run(200);
  const [responses] = await settle(cluster, Promise.all([Promise.all(sends), proxy.port.stop()]));
  const stored = responses.filter(({ code }) => code === SUCCESS).length;
  await world.run(100);
  expect(cluster.master?.service?.store.maxOffsetInQueue('honest', 0)).toBe(1 + stored);
});

it('a proxy forwards the last one-way sends of many clients that close together', async () => {
  const { at, world } = await startTenants(STORE);
  const { cluster, proxy, clientHost } = at;
  await at.invoke('honest', send('honest', ''));
  const sign = signWith(clientHost.checksums, { accessKey: 'honest', secretKey: 'honest-secret' });
  world.slowLink(cluster.master?.name ?? '', 'proxy', 100);
  for (let count = 0; count < 100; count++) {
    const client = new RemotingClient(clientHost, { sign });
    void client.oneway(proxy.nameServer, send('honest', '')).then(() => client.stop());
  }
  await world.run(3000);
  expect(cluster.master?.service?.store.maxOffsetInQueue('honest', 0)).toBe(101);
});

it('a master delays sends while dispatch is far behind, and serves heartbeats', async () => {
  const { at, world, honest } = await startTenants(STORE);
  const { store } = at.cluster.master!.service!;
  const isBehind = jest.spyOn(store, 'isDispatchBehind').mockReturnValue(true);
  const dispatched = jest.spyOn(store, 'dispatchedOffset').mockReturnValue(-(16 << 20));
  const sent = honest.start(send('honest', ''));
  expect((await honest.join('c', 'p')).code).toBe(SUCCESS);
  await world.run(100);
  expect(store.maxOffsetInQueue('honest', 0)).toBe(0);
  for (const spy of [isBehind, dispatched]) spy.mockRestore();
  expect((await settle(at.cluster, sent)).code).toBe(SUCCESS);
});

it('a master applies a burst of deletions a few at a time', async () => {
  const { at, honest } = await startTenants(STORE);
  await at.user('honest', { resource: 'Topic:*', actions: ['All'], decision: 'Allow' });
  const deletions = Array.from({ length: 300 }, (_, id) =>
    honest.start(Requests.DeleteTopicInBroker.request({ topic: `t${id}` })),
  );
  expect(codesOf(await settle(at.cluster, Promise.all(deletions)))).toEqual([SUCCESS]);
  expect(at.cluster.master?.service?.core.host.limits.counts()).toMatchObject([{ limit: 'unconfirmedChanges' }]);
});

it('a query by key continues beyond one step of the index', async () => {
  const { world, honest, at } = await startTenants({ ...STORE, maxIndexNum: '200000' });
  await honest.invoke(send('honest', pair('KEYS', 'k')));
  const endTimestamp = at.cluster.master!.service!.core.host.clock.wallMs() + 1000;
  await world.run(3000);
  for (let count = 0; count < 11; count++) await honest.invoke(send('honest', pair('KEYS', 'k '.repeat(10_000))));
  const query = Requests.QueryMessage.request({
    topic: 'honest',
    key: 'k',
    maxNum: 1,
    beginTimestamp: 0,
    endTimestamp,
  });
  expect((await honest.invoke(query)).code).toBe(SUCCESS);
});

it('a round of transaction checks continues where the bytes of the last one ran out', async () => {
  const { world, honest, connect } = await startTenants(STORE);
  const half = (group: string): string => pair('TRAN_MSG', 'true') + pair('PGROUP', group);
  for (let count = 0; count < 17; count++) await honest.invoke(send('honest', half('undecided'), 1 << 20));
  await honest.invoke(send('honest', half('last')));
  await world.run(2000);
  const last = connect('honest');
  await honest.join('a', 'undecided');
  await last.join('b', 'last');
  await world.run(3000);
  expect(last.pushed).not.toEqual([]);
});
