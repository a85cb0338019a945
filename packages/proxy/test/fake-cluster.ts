import type { Host } from '@batonmq/host';
import { RemotingServer, RequestCode, ResponseCode, type RequestHandler } from '@batonmq/remoting';
import { World } from '@batonmq/simulator';

const PORT = 10911;

/** A simulated name server and brokers with scripted responses. */
export class FakeCluster {
  readonly world: World;
  readonly proxyHost: Host;
  /** Machine that the name server calls master of `broker-a`. */
  master: string | undefined;
  /** The same for `broker-b`, which exists only while this is set. */
  secondMaster: string | undefined;

  constructor(seed: number, brokers: Record<string, RequestHandler>) {
    this.world = new World({ seed });
    const namesrv = this.serve('namesrv', 9876);
    namesrv.handle(RequestCode.GET_BROKER_CLUSTER_INFO, () => ({
      code: ResponseCode.SUCCESS,
      body: this.clusterInfo(),
    }));
    for (const [name, handler] of Object.entries(brokers)) this.serve(name, PORT).handleDefault(handler);
    this.master = Object.keys(brokers)[0];
    this.proxyHost = this.world.machine('proxy').boot();
  }

  private serve(machine: string, port: number): RemotingServer {
    const server = new RemotingServer(this.world.machine(machine).boot(), { host: '0.0.0.0', port });
    void server.start();
    return server;
  }

  private clusterInfo(): Buffer {
    const groupOf = (brokerName: string, master: string | undefined) => ({
      cluster: 'DefaultCluster',
      brokerName,
      brokerAddrs: master === undefined ? { 2: 'elsewhere:1' } : { 0: `${master}:${PORT}` },
    });
    const brokerAddrTable: Record<string, object> = { 'broker-a': groupOf('broker-a', this.master) };
    if (this.secondMaster !== undefined) brokerAddrTable['broker-b'] = groupOf('broker-b', this.secondMaster);
    const clusterAddrTable = { DefaultCluster: Object.keys(brokerAddrTable) };
    return Buffer.from(JSON.stringify({ brokerAddrTable, clusterAddrTable }));
  }
}
