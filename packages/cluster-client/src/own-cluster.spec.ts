import { Requests } from '@batonmq/protocol';
import { ResponseCode, writeJson, type RemotingCommand } from '@batonmq/remoting';
import { OwnCluster } from './own-cluster';

/** @param registered the names of the running replica groups, each of which starts with that of its cluster */
async function routeSeenBy(own: OwnCluster, fields: object, registered: string[]) {
  const brokerDatas = registered.map((brokerName) => ({
    brokerName,
    cluster: brokerName.split('-')[0],
    brokerAddrs: {},
  }));
  const body = writeJson({ brokerDatas, queueDatas: [], filterServerTable: {}, ...fields });
  const client = own.filter({
    resolveAhead: jest.fn(),
    invoke: async () => ({ code: ResponseCode.SUCCESS, body }) as RemotingCommand,
  });
  const response = await client.invoke('namesrv:9876', Requests.GetRouteInfoByTopic.request({ topic: 'T' }), 1000);
  return Requests.GetRouteInfoByTopic.response.body.of(response);
}

const listSeenBy = async (own: OwnCluster, orderTopicConf: string, ...registered: string[]) =>
  (await routeSeenBy(own, { orderTopicConf }, registered)).orderTopicConf;

const shop = () => new OwnCluster('shop');

it("drops another cluster's groups from an order list, also while they are down, and keeps its own", async () => {
  const own = shop();
  const list = 'bank-a:8;shop-a:2;shop-b:2';
  expect(await listSeenBy(own, list, 'bank-a', 'shop-a')).toBe('shop-a:2;shop-b:2');
  expect(await listSeenBy(own, list, 'shop-a')).toBe('shop-a:2;shop-b:2');
});

it('ignores an order list without a group of its own', async () => {
  expect(await listSeenBy(shop(), 'bank-a:8', 'shop-a', 'bank-a')).toBeUndefined();
  expect(await listSeenBy(shop(), 'bank-a:8', 'shop-a')).toBeUndefined();
});

it.each([
  ['of another cluster', ['bank-a', 'shop-a'], ['bank-a'], []],
  ['of another cluster whose group is outside the zone', ['shop-a'], ['bank-a'], []],
  ['of both clusters', ['bank-a', 'shop-a'], ['bank-a', 'shop-a'], ['shop-a']],
  ['of its own cluster', ['shop-a'], ['shop-a'], ['shop-a']],
])('keeps only its own static mappings in a route with those %s', async (_, registered, mapped, kept) => {
  const topicQueueMappingByBroker = Object.fromEntries(mapped.map((bname) => [bname, { bname, currIdMap: { 0: 0 } }]));
  const route = await routeSeenBy(shop(), { topicQueueMappingByBroker }, registered);
  const { topicQueueMappingByBroker: seen = {} } = route as { topicQueueMappingByBroker?: object };
  expect(seen).toEqual(Object.fromEntries(kept.map((name) => [name, topicQueueMappingByBroker[name]])));
});
