import { parseOffsetMessageId } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { RemotingClient, call } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { RawClient, bodiesOf, settle } from '../../support/raw-client';

async function start(keys: Record<string, string>, nameServers: number[]) {
  const brokerProperties = { namesrvAddr: 'names.test:9876', ...keys };
  const cluster = new SimulatedCluster({ seed: 1, nameServers: 3, controllers: 1, brokers: 1, brokerProperties });
  const publish = (indexes: number[]) =>
    cluster.world.setDnsRecords(
      'names.test',
      indexes.map((index) => cluster.nameServers[index]!.machine.address),
    );
  publish(nameServers);
  await cluster.start();
  const client = new RemotingClient(cluster.client('client'));
  const masterAt = async (index: number) => {
    const { address } = cluster.nameServers[index]!;
    const reply = call(client, address, Requests.GetBrokerMemberGroup, { brokerName: 'broker-a' }, undefined, 3000);
    return (await settle(cluster, reply)).body.brokerMemberGroup.brokerAddrs['0'];
  };
  await cluster.world.run(1000);
  return { cluster, publish, masterAt, master: cluster.master!.address };
}

it('advertises a host name in brokerIP1, and puts its current IP address in message ids', async () => {
  const { cluster, masterAt } = await start({ brokerIP1: 'broker.test' }, [0]);
  await cluster.createTopic('Orders', 1);
  const client = new RawClient(cluster);
  const storeHost = async () => parseOffsetMessageId(String((await client.send('order'))['msgId'])).host;
  expect(await masterAt(0)).toBe('broker.test:10911');
  expect(await storeHost()).toBe(cluster.master!.machine.address);
  cluster.world.setDnsRecords('broker.test', ['fd00::7']);
  await cluster.world.run(31_000);
  expect(await storeHost()).toBe('fd00:0:0:0:0:0:0:7');
  expect(bodiesOf(await client.pull(0))).toEqual(['order', 'order']);
});

it('follows a name whose old machine vanished without closing its connections', async () => {
  const { cluster, publish, masterAt, master } = await start({}, [0]);
  cluster.partition(['namesrv-1'], ['broker-1']);
  publish([1]);
  await cluster.world.run(36_000);
  expect(await masterAt(1)).toBe(master);
});

it('fetchNameSrvAddrByDnsLookup registers with every address, as records change and while DNS is down', async () => {
  const { cluster, publish, masterAt, master } = await start({ fetchNameSrvAddrByDnsLookup: 'true' }, [0, 1]);
  expect([await masterAt(0), await masterAt(1), await masterAt(2)]).toEqual([master, master, undefined]);
  cluster.kill('namesrv-1');
  publish([1, 2]);
  await cluster.world.run(3000);
  expect(await masterAt(2)).toBe(master);

  publish([]);
  cluster.kill('namesrv-2');
  await cluster.world.run(3000);
  cluster.restart('namesrv-2');
  await cluster.world.run(3000);
  expect(await masterAt(1)).toBe(master);
});
