import type { Logger } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import type { BrokerData } from '@batonmq/protocol/internals';
import { ResponseCode, writeJson, type RemotingClient, type RemotingCommand } from '@batonmq/remoting';

type NameServerClient = Pick<RemotingClient, 'invoke' | 'resolveAhead'>;

/**
 * Removes other clusters from the responses of the name servers. A proxy with access control has the users of one
 * cluster, and signs some of their requests with the cluster credentials, which other clusters may accept too. Every
 * broker address comes from a name server, so with this filter no request can reach a cluster that did not permit it.
 */
export class OwnCluster {
  /** The other clusters that have been logged. */
  private readonly reported = new Set<string | undefined>();

  constructor(
    private readonly log: Logger,
    private readonly name: string,
  ) {}

  /** Returns a client for `NameServers` that sees only this cluster. */
  filter(client: NameServerClient): NameServerClient {
    return {
      resolveAhead: (addresses) => client.resolveAhead(addresses),
      invoke: async (address, request, timeoutMs) => {
        const response = await client.invoke(address, request, timeoutMs);
        if (response.code !== ResponseCode.SUCCESS) return response;
        if (request.code === Requests.GetRouteInfoByTopic.code) return this.route(response);
        return request.code === Requests.GetBrokerClusterInfo.code ? this.clusterInfo(response) : response;
      },
    };
  }

  private route(response: RemotingCommand): RemotingCommand {
    const route = Requests.GetRouteInfoByTopic.response.body.of(response);
    const brokerDatas = this.ownOf(route.brokerDatas);
    if (brokerDatas.length === route.brokerDatas.length) return response;
    if (brokerDatas.length === 0) {
      const remark = `the topic is not in the cluster ${this.name}, which this proxy serves`;
      return { ...response, code: ResponseCode.TOPIC_NOT_EXIST, remark, body: undefined };
    }
    const names = new Set(brokerDatas.map(({ brokerName }) => brokerName));
    const queueDatas = route.queueDatas.filter(({ brokerName }) => names.has(brokerName));
    return { ...response, body: writeJson({ ...route, brokerDatas, queueDatas }) };
  }

  private clusterInfo(response: RemotingCommand): RemotingCommand {
    const info = Requests.GetBrokerClusterInfo.response.body.of(response);
    const all = Object.values(info.brokerAddrTable);
    const own = this.ownOf(all);
    if (own.length === all.length) return response;
    const brokerAddrTable = Object.fromEntries(own.map((group) => [group.brokerName, group]));
    const clusterAddrTable = { [this.name]: Object.keys(brokerAddrTable) };
    return { ...response, body: writeJson({ ...info, brokerAddrTable, clusterAddrTable }) };
  }

  private ownOf(groups: readonly BrokerData[]): BrokerData[] {
    for (const { cluster } of groups) {
      if (cluster === this.name || this.reported.has(cluster)) continue;
      this.reported.add(cluster);
      this.log.warn(
        { cluster, rocketMQClusterName: this.name },
        'ignoring a cluster: with access control, a proxy serves only the one that rocketMQClusterName names',
      );
    }
    return groups.filter(({ cluster }) => cluster === this.name);
  }
}
