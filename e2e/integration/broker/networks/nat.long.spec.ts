import { NameServers } from '@batonmq/cluster-client';
import { Requests, internalAddressFallback } from '@batonmq/protocol';
import { RemotingClient, RequestCode, type OutgoingRequest } from '@batonmq/remoting';
import { SimulatedCluster } from '@batonmq/testing';
import { RawClient, bodiesOf, settle } from '../../support/raw-client';

/** No machine has this address, so packets to it are dropped. */
const outside = (address: string): string => address.replace('10.0.0.', '203.0.113.');
const REQUEST = Requests.GetBrokerRuntimeInfo.request({});

async function start(): Promise<SimulatedCluster> {
  const cluster = new SimulatedCluster({
    seed: 4,
    brokers: 2,
    controllers: 1,
    pace: 'default',
    brokerPropertiesAt: (ip) => ({ brokerIP1: outside(ip) }),
  });
  await cluster.start();
  await cluster.createTopic('Orders', 1);
  return cluster;
}

afterEach(() => jest.restoreAllMocks());

describe('behind NAT, where brokerIP1 is unreachable from inside', () => {
  it.each([true, false])(
    'a group replicates, forwards and fails over (controllers store internal addresses: %s)',
    async (stores) => {
      if (!stores) {
        const invoke = Reflect.get(RemotingClient.prototype, 'invoke');
        const strip = (request: OutgoingRequest): OutgoingRequest => {
          const { internalAddress: _, ...header } = request.header ?? {};
          return request.code === RequestCode.CONTROLLER_REGISTER_BROKER ? { ...request, header } : request;
        };
        jest.spyOn(RemotingClient.prototype, 'invoke').mockImplementation(function (
          this: RemotingClient,
          to,
          request,
          ms,
        ) {
          return invoke.call(this, to, strip(request), ms);
        });
      }
      const cluster = await start();
      await new RawClient(cluster, 'slave').send('forwarded');
      const { name } = cluster.master!;
      cluster.kill(name);
      await cluster.until('a failover', 1000, () => cluster.master !== undefined);
      cluster.restart(name);
      await cluster.until('the old master rejoins', 20_000, () => cluster.isComplete());
      expect(bodiesOf(await new RawClient(cluster).pull(0))).toEqual(['forwarded']);
    },
  );

  it.each(['running', 'dead'])('a forged HA connection for a %s slave receives no log data', async (state) => {
    const cluster = await start();
    const slave = cluster.brokers.find((node) => node !== cluster.master)!;
    const handshake = Buffer.alloc(16);
    handshake.writeInt32BE(1);
    handshake.writeInt32BE(slave.service!.role.replicaId, 12);
    if (state === 'dead') cluster.kill(slave.name);
    const target = { host: cluster.master!.machine.address, port: 10912, timeoutMs: 1000 };
    const forged = await settle(cluster, cluster.client('forger').network.connect(target));
    // Responds to the master's handshake by asking for the log from offset 0.
    const data = jest.fn(() => void forged.write(Buffer.from('000000020000000000000000', 'hex')));
    forged.receive({ data, close: () => {} });
    forged.write(handshake);
    await cluster.until('it is rejected', 5000, () => forged.closed);
    expect(data).toHaveBeenCalledTimes(1);
  });

  it('other servers get the internal address from a name server, and reject one that leads to another broker', async () => {
    const cluster = await start();
    const host = cluster.client('proxy');
    const nameServers = new NameServers(new RemotingClient(host), cluster.namesrvAddress);
    const [first, second] = cluster.brokers.map(({ address }) => outside(address)) as [string, string];
    const fallback = internalAddressFallback(host.timers, () => nameServers.internalAddressOf(first));
    const client = new RemotingClient(host, { fallback });
    await expect(settle(cluster, client.invoke(first, REQUEST, 3000))).resolves.toMatchObject({ code: 0 });
    await expect(settle(cluster, client.invoke(second, REQUEST, 3000))).rejects.toMatchObject({
      code: 'CONNECT_FAILED',
    });
  });
});
