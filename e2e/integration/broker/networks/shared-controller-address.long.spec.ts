import { parseAddress, type Connection, type Host } from '@batonmq/host';
import { SimulatedCluster } from '@batonmq/testing';

/** A round-robin TCP load balancer. */
function balance({ network }: Host, port: number, targets: readonly string[]): void {
  const pipe = (from: Connection, to: Connection): void =>
    from.receive({ data: (bytes) => void to.write(Buffer.from(bytes)), close: () => to.destroy() });
  let next = 0;
  void network.listen({ host: '0.0.0.0', port }, (client) => {
    network.connect({ host: targets[next++ % targets.length]!, port, timeoutMs: 1000 }).then(
      (server) => [pipe(client, server), pipe(server, client)],
      () => client.destroy(),
    );
  });
}

it.each([
  'a name for all',
  'a name for one follower',
  'a list of the followers',
  'a load balancer',
  'a load balancer that hides the controllers',
] as const)(
  'controllerAddr is %s: the master stays, survives the leader, and is replaced when it dies',
  async (kind) => {
    const keys: Record<string, string> = {};
    const cluster = new SimulatedCluster({ seed: 2, brokers: 2, pace: 'default', brokerPropertiesAt: () => keys });
    const { controllers, brokers, world } = cluster;
    for (const node of controllers) node.start();
    await cluster.until('a leader', 30_000, () => cluster.controllersAreHealthy());
    const leader = controllers.find(({ service }) => service?.status().role === 'leader')!;
    const followers = controllers.filter((node) => node !== leader);
    const ips = [...followers, leader].map(({ machine }) => machine.address);
    const { port } = parseAddress(leader.address)!;

    keys['controllerAddr'] = `controllers:${port}`;
    if (kind === 'a name for all') {
      keys['fetchControllerAddrByDnsLookup'] = 'true';
      world.setDnsRecords('controllers', ['1.0.0.1', ...ips]); // the first record is stale
    } else if (kind === 'a name for one follower') {
      world.setDnsRecords('controllers', ips.slice(0, 1));
    } else if (kind === 'a list of the followers') {
      keys['controllerAddr'] = followers.map(({ address }) => address).join(';');
    } else {
      balance(cluster.client('controllers'), port, ips);
    }
    if (kind === 'a load balancer that hides the controllers') {
      cluster.partition(
        controllers.map(({ name }) => name),
        brokers.map(({ name }) => name),
      );
    }

    await cluster.start();
    await world.run(15_000);
    cluster.kill(leader.name);
    await world.run(20_000);
    expect(cluster.groupState()).toMatchObject({ masterEpoch: 1, syncStateSet: [1, 2] });
    cluster.kill(cluster.master!.name);
    await cluster.until('a failover', 3000, () => cluster.master !== undefined);
  },
);
