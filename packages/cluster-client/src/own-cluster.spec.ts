import { Requests } from '@batonmq/protocol';
import { ResponseCode, writeJson, type RemotingCommand } from '@batonmq/remoting';
import { OwnCluster } from './own-cluster';

/** @param registered the names of the running replica groups, each of which starts with that of its cluster */
async function listSeenBy(own: OwnCluster, orderTopicConf: string, ...registered: string[]) {
  const brokerDatas = registered.map((brokerName) => ({
    brokerName,
    cluster: brokerName.split('-')[0],
    brokerAddrs: {},
  }));
  const body = writeJson({ brokerDatas, queueDatas: [], filterServerTable: {}, orderTopicConf });
  const client = own.filter({
    resolveAhead: jest.fn(),
    invoke: async () => ({ code: ResponseCode.SUCCESS, body }) as RemotingCommand,
  });
  const response = await client.invoke('namesrv:9876', Requests.GetRouteInfoByTopic.request({ topic: 'T' }), 1000);
  return Requests.GetRouteInfoByTopic.response.body.of(response).orderTopicConf;
}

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
