import { NameServers, OwnCluster, Routes } from '@batonmq/cluster-client';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';
import type { Mapping } from './mapping';

/**
 * Finds the masters of the replica groups that mappings name. A user writes those names, and this broker then signs its
 * requests to them with the cluster credentials, which every cluster at the same name servers accepts. So with access
 * control it finds only the groups of its own cluster, as a proxy does.
 */
export class GroupAddresses {
  private readonly ownCluster: OwnCluster;
  private readonly routes: Routes;

  constructor(
    private readonly core: Pick<BrokerCore, 'host' | 'config' | 'remoting' | 'tenants'>,
    namesrvAddr: () => string | undefined,
  ) {
    const { host, config, remoting, tenants } = core;
    this.ownCluster = new OwnCluster(config.brokerClusterName);
    const filtered = this.ownCluster.filter(remoting);
    // Access control may be set up after this capability.
    const client: typeof filtered = {
      resolveAhead: (addresses) => remoting.resolveAhead(addresses),
      invoke: (...request) => (tenants.hasAccessControl ? filtered : remoting).invoke(...request),
    };
    this.routes = new Routes(host, new NameServers(client, namesrvAddr, { timeoutMs: 3000 }));
  }

  /** @throws RequestRejected NO_PERMISSION; ClientError NO_ROUTE, NO_NAME_SERVER, REQUEST_FAILED */
  async masterOf(topic: string, brokerName: string): Promise<string> {
    try {
      return await this.routes.masterOf(topic, brokerName);
    } catch (error) {
      this.rejectOtherCluster(topic, brokerName);
      throw error;
    }
  }

  /** Whether {@link masterOf} rejects this group. False while the name servers cannot tell. */
  async isOutOfReach(topic: string, brokerName: string): Promise<boolean> {
    if (!this.core.tenants.hasAccessControl) return false;
    await this.routes.of(topic).catch(() => undefined);
    return this.ownCluster.isOther(brokerName);
  }

  invalidate(topic: string): void {
    this.routes.invalidate(topic);
  }

  /**
   * Rejects the move of a queue from another cluster to this broker, after which nobody could read its earlier
   * messages. A move begins at the new leader, so the old one still has the queue. This check only spares an operator
   * that mistake: it passes while the name servers are down, and {@link masterOf} keeps the clusters apart.
   * @throws RequestRejected NO_PERMISSION
   */
  async checkMoves(known: Mapping | undefined, wanted: Mapping): Promise<void> {
    const { config, tenants } = this.core;
    if (!tenants.hasAccessControl) return;

    const sources = Object.entries(wanted.hostedQueues).flatMap(([queueId, items]) => {
      const wasLeader = known?.hostedQueues[queueId]?.at(-1)?.bname === config.brokerName;
      const becomesLeader = !wasLeader && items.at(-1)?.bname === config.brokerName;
      return becomesLeader ? (items.at(-2)?.bname ?? []) : [];
    });
    if (sources.length === 0) return;

    await this.routes.refresh(wanted.topic).catch(() => undefined);
    for (const brokerName of sources) this.rejectOtherCluster(wanted.topic, brokerName);
  }

  private rejectOtherCluster(topic: string, brokerName: string): void {
    if (!this.ownCluster.isOther(brokerName)) return;
    throw new RequestRejected(
      ResponseCode.NO_PERMISSION,
      `with access control, the static topic ${topic} cannot use ${brokerName}, which is not in the cluster ${this.core.config.brokerClusterName}`,
    );
  }
}
