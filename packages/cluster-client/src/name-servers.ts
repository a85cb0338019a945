import { codeOf, textOf } from '@batonmq/host';
import { splitAddresses } from '@batonmq/host/internals';
import { Requests, type TopicRouteData, type BrokerData } from '@batonmq/protocol';
import {
  ResponseCode,
  type OutgoingRequest,
  type RemotingClient,
  type RemotingCommand,
  type RequestHeader,
  type Sign,
} from '@batonmq/remoting';
import { ClientError, succeeded } from './errors';
import type { Listing, NameServerChoice } from './name-server-choice';
import { MASTER_ID, toTopicRoute, type TopicRoute } from './topic-route';

interface NameServerOptions {
  /** Per name server. Default 1000. */
  readonly timeoutMs?: number;
  /** Signs each request, for a `client` that does not. */
  readonly sign?: Sign | undefined;
  /** Leaves a name server that knows fewer masters than another. May be shared. @internal */
  readonly choice?: NameServerChoice;
}

/** No topic has this name. */
const ALL_GROUPS = '*';
/** No topic has a longer name, but the clients of a proxy may ask for any. */
const MAX_TOPIC_LENGTH = 255;

/** A name server responds with an error while it starts. */
const isAnswer = ({ code }: RemotingCommand): boolean =>
  code === ResponseCode.SUCCESS || code === ResponseCode.TOPIC_NOT_EXIST;

/** A refused connection fails at once, so nothing waits for it. */
const isTimeout = (error: unknown): boolean =>
  codeOf(error) === 'REQUEST_TIMEOUT' ||
  (codeOf(error) === 'CONNECT_FAILED' && codeOf((error as Error).cause) !== 'CONNECT_FAILED');

/** Sends requests to the name servers with failover, preferring the last one that responded. */
export class NameServers {
  private readonly choice: Pick<NameServerChoice, 'preferred'>;
  private pendingAddresses: Promise<RemotingCommand> | undefined;

  /** @param addresses `host:port;host:port`, a list, or a function that returns the current text */
  constructor(
    private readonly client: Pick<RemotingClient, 'invoke'> & Partial<Pick<RemotingClient, 'resolveAhead'>>,
    private readonly addresses: string | readonly string[] | (() => string | undefined),
    private readonly options: NameServerOptions = {},
  ) {
    this.choice = options.choice ?? { preferred: undefined };
  }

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
    const { all } = this;
    const preferred = this.preferredIn(all);
    let cause: unknown = 'none is configured';
    let response: RemotingCommand | undefined;
    for (const address of [...all.slice(preferred), ...all.slice(0, preferred)]) {
      try {
        response = await this.invokeAt(address, request, timeoutMs);
        if (!isFinal(response)) continue;
        if (address !== all[preferred]) this.choice.preferred = address;
        break;
      } catch (error) {
        cause = error;
        if (isTimeout(error)) this.options.choice?.noteSilence(address);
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
    const { response, route } = await this.routeResponse({ topic });
    if (response.code === ResponseCode.TOPIC_NOT_EXIST) {
      throw new ClientError('NO_ROUTE', `no name server knows the topic ${topic}`, {
        hint: 'create it with mqadmin updateTopic, or set autoCreateTopicEnable=true at the brokers',
      });
    }
    const found = route ?? Requests.GetRouteInfoByTopic.response.body.of(succeeded(response, `the route of ${topic}`));
    for (const { brokerAddrs } of found.brokerDatas) this.resolveAhead(Object.values(brokerAddrs));
    return toTopicRoute(found);
  }

  /**
   * The response to a route request, and its decoded body if it has succeeded.
   * @throws ClientError NO_NAME_SERVER
   * @internal
   */
  async routeResponse(
    header: RequestHeader<typeof Requests.GetRouteInfoByTopic>,
  ): Promise<{ response: RemotingCommand; route: TopicRouteData | undefined }> {
    const type = Requests.GetRouteInfoByTopic;
    const request = type.request({ ...header, acceptStandardJsonOnly: true });
    const { response, route, masters } = await this.lookUp(
      header.topic.length > MAX_TOPIC_LENGTH ? '' : header.topic,
      request,
      decodeRoute,
    );
    return { response, route: route && { ...route, brokerDatas: withMasters(route.brokerDatas, masters) } };
  }

  /**
   * The replica groups of all clusters.
   * @param needed a group that the answer should list
   * @throws ClientError NO_NAME_SERVER, REQUEST_FAILED
   * @internal
   */
  async clusterInfo(needed?: string) {
    const type = Requests.GetBrokerClusterInfo;
    const answer = await this.lookUp(ALL_GROUPS, type.request({}), (response) => {
      const { brokerAddrTable, clusterAddrTable } = type.response.body.of(
        succeeded(response, 'fetching the cluster info'),
      );
      const groups = Object.entries(brokerAddrTable).map(([brokerName, group]) => ({ ...group, brokerName }));
      const masters = mastersIn(groups);
      if (needed !== undefined && !masters.has(needed)) masters.set(needed, undefined);
      return { groups, clusterAddrTable, masters };
    });
    return { groups: withMasters(answer.groups, answer.masters), clusterAddrTable: answer.clusterAddrTable };
  }

  /** See `MasterLookup.reportFailure`. @internal */
  reportFailure(master: string): void {
    this.options.choice?.reportFailure(master);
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

  private async lookUp<T extends Listing>(
    key: string,
    request: OutgoingRequest,
    decode: (response: RemotingCommand) => T,
  ): Promise<T> {
    const first = decode(await this.invoke(request, undefined, isAnswer));
    const { all, options } = this;
    if (options.choice === undefined || all.length < 2) return first;
    const askOthers = (): Map<string, Promise<T>> => {
      const others = all.toSpliced(this.preferredIn(all), 1);
      return new Map(others.map((address) => [address, this.invokeAt(address, request).then(decode)]));
    };
    return options.choice.bestAnswer(key, first, askOthers, key !== ALL_GROUPS);
  }

  private preferredIn(all: readonly string[]): number {
    return Math.max(0, all.indexOf(this.choice.preferred ?? ''));
  }

  private invokeAt(address: string, request: OutgoingRequest, timeoutMs = this.options.timeoutMs ?? 1000) {
    return this.client.invoke(address, this.options.sign?.(request, address) ?? request, timeoutMs);
  }
}

function decodeRoute(response: RemotingCommand) {
  const hasRoute = response.code === ResponseCode.SUCCESS && response.body !== undefined;
  const route = hasRoute ? Requests.GetRouteInfoByTopic.response.body.of(response) : undefined;
  return { response, route, masters: mastersIn(route?.brokerDatas ?? []) };
}

function mastersIn(groups: readonly BrokerData[]): Map<string, string | undefined> {
  return new Map(groups.map(({ brokerName, brokerAddrs }) => [brokerName, brokerAddrs[MASTER_ID]]));
}

/** Adds the masters that only other name servers have named. */
function withMasters(groups: readonly BrokerData[], masters: Listing['masters']): BrokerData[] {
  return groups.map((group) => {
    const master = masters.get(group.brokerName);
    if (master === undefined || master === group.brokerAddrs[MASTER_ID]) return group;
    return { ...group, brokerAddrs: { ...group.brokerAddrs, [MASTER_ID]: master } };
  });
}
