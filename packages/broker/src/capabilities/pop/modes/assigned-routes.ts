import { NameServers, OwnCluster, Routes, type TopicRoute } from '@batonmq/cluster-client';
import type { RemotingCommand } from '@batonmq/remoting';
import type { BrokerCore } from '../../../core/core';

const LOOKUP = { timeoutMs: 3000 };

/**
 * The routes whose queues a broker assigns to consumers. A consumer must get the queues that it sees itself. Behind a
 * proxy with access control, those are the queues of one cluster. A direct client sees those of all clusters.
 */
export class AssignedRoutes {
  private readonly ofAllClusters: Routes;
  private readonly ofOwnCluster: Routes;

  constructor(
    private readonly core: Pick<BrokerCore, 'host' | 'config' | 'remoting' | 'tenants'>,
    namesrvAddr: () => string | undefined,
  ) {
    const { host, config, remoting } = core;
    const filtered = new OwnCluster(config.brokerClusterName).filter(remoting);
    this.ofAllClusters = new Routes(host, new NameServers(remoting, namesrvAddr, LOOKUP));
    this.ofOwnCluster = new Routes(host, new NameServers(filtered, namesrvAddr, LOOKUP));
  }

  /** @throws ClientError NO_ROUTE, NO_NAME_SERVER, REQUEST_FAILED */
  of(topic: string, request: RemotingCommand): Promise<TopicRoute> {
    const routes = this.core.tenants.isFromSecuredProxy(request) ? this.ofOwnCluster : this.ofAllClusters;
    return routes.of(topic);
  }

  invalidate(topic: string): void {
    this.ofAllClusters.invalidate(topic);
    this.ofOwnCluster.invalidate(topic);
  }
}
