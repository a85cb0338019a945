import { textOf } from '@batonmq/host';
import { splitAddresses } from '@batonmq/host/internals';
import { Requests } from '@batonmq/protocol';
import {
  ResponseCode,
  type OutgoingRequest,
  type RemotingClient,
  type RemotingCommand,
  type Sign,
} from '@batonmq/remoting';
import { ClientError, succeeded } from './errors';
import { MASTER_ID, toTopicRoute, type TopicRoute } from './topic-route';

interface NameServerOptions {
  /** Per name server. Default 1000. */
  readonly timeoutMs?: number;
  /** Signs each request, for a `client` that does not. */
  readonly sign?: Sign | undefined;
}

/** Sends requests to the name servers with failover, preferring the last one that responded. */
export class NameServers {
  private preferred = 0;
  private pendingAddresses: Promise<RemotingCommand> | undefined;

  /** @param addresses `host:port;host:port`, a list, or a function that returns the current text */
  constructor(
    private readonly client: Pick<RemotingClient, 'invoke'> & Partial<Pick<RemotingClient, 'resolveAhead'>>,
    private readonly addresses: string | readonly string[] | (() => string | undefined),
    private readonly options: NameServerOptions = {},
  ) {}

  /** The current `host:port` addresses. */
  get all(): readonly string[] {
    const addresses = typeof this.addresses === 'function' ? (this.addresses() ?? '') : this.addresses;
    return typeof addresses === 'string' ? splitAddresses(addresses) : addresses;
  }

  /**
   * @param isFinal if false for a response, the next name server is tried
   * @returns the first final response, or else the last response
   * @throws ClientError NO_NAME_SERVER if none responds
   */
  async invoke(
    request: OutgoingRequest,
    timeoutMs?: number,
    isFinal = (_: RemotingCommand) => true,
  ): Promise<RemotingCommand> {
    const { all, preferred } = this;
    let cause: unknown = 'none is configured';
    let response: RemotingCommand | undefined;
    for (const address of [...all.slice(preferred), ...all.slice(0, preferred)]) {
      try {
        response = await this.invokeAt(address, request, timeoutMs);
        if (!isFinal(response)) continue;
        this.preferred = all.indexOf(address);
        break;
      } catch (error) {
        cause = error;
      }
    }
    this.resolveAhead(all);
    if (response !== undefined) return response;
    throw new ClientError('NO_NAME_SERVER', `none of ${all.join(';')} responds: ${textOf(cause)}`, { cause });
  }

  /**
   * Fetches a route. Skips name servers that respond with an error, as they do while they start.
   * @throws ClientError NO_ROUTE, NO_NAME_SERVER, REQUEST_FAILED
   */
  async route(topic: string): Promise<TopicRoute> {
    const type = Requests.GetRouteInfoByTopic;
    const isFinal = ({ code }: RemotingCommand) =>
      code === ResponseCode.SUCCESS || code === ResponseCode.TOPIC_NOT_EXIST;
    const response = await this.invoke(type.request({ topic, acceptStandardJsonOnly: true }), undefined, isFinal);
    if (response.code === ResponseCode.TOPIC_NOT_EXIST) {
      throw new ClientError('NO_ROUTE', `no name server knows the topic ${topic}`, {
        hint: 'create it with mqadmin updateTopic, or set autoCreateTopicEnable=true at the brokers',
      });
    }
    const route = type.response.body.of(succeeded(response, `the route of ${topic}`));
    for (const { brokerAddrs } of route.brokerDatas) this.resolveAhead(Object.values(brokerAddrs));
    return toTopicRoute(route);
  }

  /** Prepares for a failover among these servers while DNS is down. @internal */
  resolveAhead(addresses: readonly string[]): void {
    if (addresses.length > 1) this.client.resolveAhead?.(addresses);
  }

  /**
   * The master of a replica group according to one name server. Name servers can disagree during a failover.
   * @throws ClientError REQUEST_FAILED, RemotingError
   */
  async masterAt(nameServer: string, clusterName: string, brokerName: string): Promise<string | undefined> {
    const type = Requests.GetBrokerMemberGroup;
    const response = await this.invokeAt(nameServer, type.request({ clusterName, brokerName }));
    return type.response.body.of(succeeded(response, type.name)).brokerMemberGroup.brokerAddrs[MASTER_ID];
  }

  /**
   * `brokerIP2:listenPort` of the broker that advertises `address`; undefined if it has no other address, or if the
   * name server is RocketMQ's. Concurrent calls share one request.
   * @throws ClientError NO_NAME_SERVER, REQUEST_FAILED
   */
  async internalAddressOf(address: string): Promise<string | undefined> {
    const type = Requests.GetBrokerClusterInfo;
    this.pendingAddresses ??= this.invoke(type.request({ withInternalAddresses: true })).finally(() => {
      this.pendingAddresses = undefined;
    });
    return type.response.body.of(succeeded(await this.pendingAddresses, type.name)).internalAddresses?.[address];
  }

  private invokeAt(address: string, request: OutgoingRequest, timeoutMs = this.options.timeoutMs ?? 1000) {
    return this.client.invoke(address, this.options.sign?.(request, address) ?? request, timeoutMs);
  }
}
