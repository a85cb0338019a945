import { Requests, type BrokerData } from '@batonmq/protocol';
import { ResponseCode, writeJson, type RemotingClient, type RemotingCommand } from '@batonmq/remoting';
import { formatOrderList, parseOrderList } from './order-list';

type NameServerClient = Pick<RemotingClient, 'invoke' | 'resolveAhead'>;

/** The part of a route that only static topics have, by broker name. */
interface MappedRoute {
  readonly topicQueueMappingByBroker?: Readonly<Record<string, unknown>> | null;
}

const MAX_REMEMBERED_GROUPS = 10_000;

/**
 * Removes other clusters from the responses of the name servers. Each cluster has its own users, but several may
 * accept the same credentials. Every broker address comes from a name server, so with this filter no request of a
 * broker, proxy or tool reaches a cluster for which it was not meant.
 */
export class OwnCluster {
  /** The other clusters that have been reported. */
  private readonly reported = new Set<string | undefined>();
  /** By broker name. Name servers forget a replica group while it is down, but order lists still name it. */
  private readonly isOwn = new Map<string, boolean>();

  /** @param onIgnored called once for each other cluster */
  constructor(
    private readonly name: string,
    private readonly onIgnored?: (cluster: string | undefined) => void,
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

  /** Whether a filtered response has shown that this replica group belongs to another cluster. */
  isOther(brokerName: string): boolean {
    return this.isOwn.get(brokerName) === false;
  }

  private route(response: RemotingCommand): RemotingCommand {
    const route = Requests.GetRouteInfoByTopic.response.body.of(response);
    const brokerDatas = this.ownOf(route.brokerDatas);
    const orderTopicConf = this.ownOrderList(route.orderTopicConf);

    // One static mapping makes clients ignore all ordinary queues. The route of a zone has the mappings of groups that
    // it does not list, so a mapping stays only if its group is known to be of this cluster.
    const mappings = Object.entries((route as MappedRoute).topicQueueMappingByBroker ?? {});
    const ownMappings = mappings.filter(([brokerName]) => this.isOwn.get(brokerName) === true);

    const isUnchanged =
      brokerDatas.length === route.brokerDatas.length &&
      ownMappings.length === mappings.length &&
      orderTopicConf === route.orderTopicConf;
    if (isUnchanged) return response;
    if (brokerDatas.length === 0) {
      const remark = `the topic is not in the cluster ${this.name}, the only one that is served here`;
      return { ...response, code: ResponseCode.TOPIC_NOT_EXIST, remark, body: undefined };
    }

    const names = new Set(brokerDatas.map(({ brokerName }) => brokerName));
    const queueDatas = route.queueDatas.filter(({ brokerName }) => names.has(brokerName));
    const topicQueueMappingByBroker = ownMappings.length === 0 ? undefined : Object.fromEntries(ownMappings);
    const body = writeJson({ ...route, brokerDatas, queueDatas, orderTopicConf, topicQueueMappingByBroker });
    return { ...response, body };
  }

  /**
   * All clusters share the order list of a topic name. A list without a group of this cluster is ignored. In any other,
   * a group that has never been seen stays, because it may be a stopped one of this cluster, whose keys must not move.
   */
  private ownOrderList(list: string | undefined): string | undefined {
    const entries = [...parseOrderList(list)].filter(([brokerName]) => !this.isOther(brokerName));
    return entries.some(([brokerName]) => this.isOwn.has(brokerName)) ? formatOrderList(entries) : undefined;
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
    if (this.isOwn.size > MAX_REMEMBERED_GROUPS) this.isOwn.clear();
    for (const { cluster, brokerName } of groups) {
      this.isOwn.set(brokerName, cluster === this.name);
      if (cluster === this.name || this.reported.has(cluster)) continue;
      this.reported.add(cluster);
      this.onIgnored?.(cluster);
    }
    return groups.filter(({ cluster }) => cluster === this.name);
  }
}
