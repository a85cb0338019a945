import { responseCodeOf, formatOrderList, parseOrderList } from '@batonmq/cluster-client';
import { Requests, type TopicConfig } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import type { AdminRpc } from './admin-rpc';
import { clusterInfo, type ClusterInfo } from './cluster';
import { isDenied } from './errors';

const ORDER_NAMESPACE = 'ORDER_TOPIC_CONFIG';
const WRITE = 2;

/**
 * Manages name server settings and KV configuration. Changes go to every name server, and reject with PARTLY_DONE if
 * only some apply them.
 */
export class NameServerAdmin {
  constructor(private readonly rpc: AdminRpc) {}

  get addresses(): readonly string[] {
    return this.rpc.session.nameServers.all;
  }

  /** Fetches the brokers and clusters registered with this name server. */
  clusterInfo(address: string, { withDiagnostics }: { withDiagnostics?: true } = {}): Promise<ClusterInfo> {
    return clusterInfo(this.rpc, address, withDiagnostics);
  }

  /** Whether this name server lets producers write to a topic on a broker. False if its route lacks the broker. */
  async isWritable(address: string, topic: string, brokerName: string): Promise<boolean> {
    const route = await this.rpc.json(address, `the route of ${topic}`, Requests.GetRouteInfoByTopic, { topic });
    return route.queueDatas.some((queues) => queues.brokerName === brokerName && (queues.perm & WRITE) !== 0);
  }

  /** address → key → value */
  async config(): Promise<Map<string, ReadonlyMap<string, string>>> {
    const type = Requests.GetNamesrvConfig;
    const entries = this.addresses.map(async (address) => {
      const response = await this.rpc.invoke(address, 'the configuration', type.request({}));
      return [address, type.response.body.of(response)] as const;
    });
    return new Map(await Promise.all(entries));
  }

  /** @returns the servers' distinct remarks, for example that the key needs a restart */
  async updateConfig(key: string, value: string): Promise<string[]> {
    const request = Requests.UpdateNamesrvConfig.request({}, `${key}=${value}\n`);
    const responses = await this.rpc.invokeAllNameServers(`changing ${key}`, request);
    return [...new Set([...responses.values()].flatMap(({ remark }) => remark || []))];
  }

  /** Reads a KV entry. @throws ClientError REQUEST_FAILED if it is not set */
  async value(namespace: string, key: string): Promise<string | undefined> {
    const request = Requests.GetKvConfig.request({ namespace, key });
    return Requests.GetKvConfig.response.header.of(await this.rpc.invokeNameServer(`the value of ${key}`, request))
      .value;
  }

  /** Whether any name server has a KV entry. @internal */
  async hasValue(namespace: string, key: string): Promise<boolean> {
    const request = Requests.GetKvConfig.request({ namespace, key });
    const answers = this.addresses.map(async (address) => {
      try {
        await this.rpc.invoke(address, `the value of ${key}`, request);
        return true;
      } catch (error) {
        if (responseCodeOf(error) === ResponseCode.QUERY_NOT_FOUND) return false;
        throw error;
      }
    });
    return (await Promise.all(answers)).includes(true);
  }

  /** Whether any name server has an order list for a topic. @internal */
  hasOrder(topic: string): Promise<boolean> {
    return this.hasValue(ORDER_NAMESPACE, topic);
  }

  /** Writes a KV entry. */
  async setValue(namespace: string, key: string, value: string): Promise<void> {
    const request = Requests.PutKvConfig.request({ namespace, key, value });
    await this.rpc.invokeAllNameServers(`setting ${key}`, request);
  }

  /** Deletes a KV entry. */
  async deleteValue(namespace: string, key: string): Promise<void> {
    const request = Requests.DeleteKvConfig.request({ namespace, key });
    await this.rpc.invokeAllNameServers(`deleting ${key}`, request);
  }

  /**
   * Returns an ordered topic's fixed queue list, such as `broker-a:4;broker-b:4`. It applies even if brokers are down.
   */
  orderOf(topic: string): Promise<string | undefined> {
    return this.value(ORDER_NAMESPACE, topic);
  }

  /** Sets the list that `orderOf` returns. */
  setOrder(topic: string, queues: string): Promise<void> {
    return this.setValue(ORDER_NAMESPACE, topic, queues);
  }

  /** Changes the queue counts of that list, which `edit` gets by broker name. Creates no empty list. @internal */
  async editOrder(topic: string, edit: (counts: Map<string, number>) => void): Promise<void> {
    const counts = await this.orderCounts(topic);
    edit(counts);
    if (counts.size > 0) await this.setOrder(topic, formatOrderList(counts));
  }

  /**
   * Updates the replica groups that are in that list, if there is one. Producers follow it whatever the topic's `order`
   * flag says, and would otherwise keep to the old queues.
   * @param changes the topic's new settings by broker name; undefined where it was deleted
   * @internal
   */
  async resizeOrder(
    topic: string,
    changes: ReadonlyMap<string, Pick<TopicConfig, 'writeQueueNums' | 'order'> | undefined>,
  ): Promise<void> {
    // A broker that was selected by its address has no name if no name server knows it.
    if ([...changes.keys()].every((brokerName) => brokerName === '')) return;
    const counts = await this.orderCounts(topic).catch((error: unknown) => {
      // A user may be allowed to change plain topics, but not to look for a list.
      if (isDenied(error) && ![...changes.values()].some((config) => config?.order)) return new Map<string, number>();
      throw error;
    });
    const listed = [...changes].filter(([brokerName]) => counts.has(brokerName));
    if (listed.length === 0) return;
    for (const [brokerName, config] of listed) {
      if (config === undefined) counts.delete(brokerName);
      else counts.set(brokerName, config.writeQueueNums);
    }
    await (counts.size === 0 ? this.deleteOrder(topic) : this.setOrder(topic, formatOrderList(counts)));
  }

  private async orderCounts(topic: string): Promise<Map<string, number>> {
    try {
      return parseOrderList(await this.orderOf(topic));
    } catch (error) {
      if (responseCodeOf(error) === ResponseCode.QUERY_NOT_FOUND) return new Map();
      throw error;
    }
  }

  /** Deletes the list that `orderOf` returns. */
  deleteOrder(topic: string): Promise<void> {
    return this.deleteValue(ORDER_NAMESPACE, topic);
  }

  /**
   * Grants or revokes a broker's write permission in routes.
   * @returns the number of affected topics per name server
   */
  async setWritable(brokerName: string, isWritable: boolean): Promise<Map<string, number>> {
    const type = isWritable ? Requests.AddWritePermOfBroker : Requests.WipeWritePermOfBroker;
    const responses = await this.rpc.invokeAllNameServers('the permission', type.request({ brokerName }));
    return new Map(
      [...responses].map(([address, response]) => [address, type.response.header.of(response).topicCount]),
    );
  }
}
