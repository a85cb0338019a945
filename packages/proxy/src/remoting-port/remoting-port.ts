import { type NameServers } from '@batonmq/cluster-client';
import type { Connection, Host, Lifecycle } from '@batonmq/host';
import { Requests, defineRequest, type RequestCatalog } from '@batonmq/protocol';
import {
  RemotingServer,
  ResponseCode,
  writeJson,
  type AddressFallback,
  type Peer,
  type RemotingCommand,
  type RequestInterceptor,
  type Response,
} from '@batonmq/remoting';
import type { Sessions } from '../clients/sessions';
import type { Brokers } from '../cluster/brokers';
import type { OperatorRequests } from '../operators/operator-requests';
import { SiblingRequests, type SiblingProxies } from '../operators/siblings';
import type { ProxySettings } from '../settings';
import { grpcDetector } from './grpc-detector';
import { Relay } from './relay';

const RETRY_PREFIX = '%RETRY%';

/** Requests of newer releases go to the broker that they name. */
const UNDECLARED = defineRequest({ code: -1, servedBy: 'broker', retry: 'never', permissions: 'super' });

export interface RemotingPortDeps {
  readonly catalog: RequestCatalog;
  readonly fallback?: AddressFallback;
  readonly brokers: Brokers;
  readonly nameServers: NameServers;
  readonly sessions: Pick<Sessions, 'consumersOf'>;
  readonly operators: OperatorRequests;
  readonly siblings?: SiblingProxies | undefined;
  /** Undefined without access control. */
  readonly interceptor: RequestInterceptor | undefined;
}

/**
 * Serves remoting clients (4.9.5 and newer), for which the proxy acts as the name server and as every broker (proxy.md
 * 17).
 */
export class RemotingPort implements Lifecycle {
  private readonly server: RemotingServer;
  private readonly relays = new Map<number, Relay>();
  private readonly siblings: SiblingRequests | undefined;

  constructor(
    private readonly host: Host,
    private readonly config: ProxySettings,
    private readonly deps: RemotingPortDeps,
    serveGrpc: (connection: Connection) => void,
  ) {
    this.siblings = deps.siblings && new SiblingRequests(deps.operators, deps.siblings);
    const options = { host: config.bindAddress, port: config.remotingListenPort };
    const { enableRemotingLocalProxyGrpc: isShared } = config;
    this.server = new RemotingServer(
      host,
      isShared ? { ...options, protocolDetector: grpcDetector(serveGrpc) } : options,
    );
    this.server.router.declare(deps.catalog.values());
    this.server.handle(Requests.GetRouteInfoByTopic, ({ header }) => this.route(header.topic));
    this.server.handleDefault((request, peer) => this.handle(request, peer));
    if (deps.interceptor !== undefined) this.server.router.intercept(deps.interceptor);
    this.server.onPeerClosed(({ id }) => {
      this.relays.get(id)?.stop();
      this.relays.delete(id);
    });
    deps.brokers.onNewMaster(() => {
      for (const relay of this.relays.values()) relay.resendHeartbeat();
    });
  }

  /** The TCP port, after `start`. */
  get port(): number {
    return this.server.port;
  }

  /** Resolves when the port is listening. @throws HostError ADDRESS_IN_USE */
  start(): Promise<void> {
    return this.server.start();
  }

  /** Closes the port and its client connections. */
  stop(): Promise<void> {
    return this.server.stop();
  }

  private handle(request: RemotingCommand, peer: Peer): Promise<Response> {
    // Created now: the peer may be closed by the time that the other workers have responded.
    const relay = this.relayOf(peer);
    const own: Promise<Response | undefined> | undefined = (this.siblings ?? this.deps.operators).handle(request);
    return own?.then((response) => response ?? this.forward(relay, request)) ?? this.forward(relay, request);
  }

  private forward(relay: Relay, request: RemotingCommand): Promise<Response> {
    const type = this.deps.catalog.get(request.code) ?? UNDECLARED;
    if (type.servedBy === 'all-brokers') return relay.toAll(request);
    const brokerName = type.brokerNameOf(request);
    if (brokerName !== undefined) return relay.toBroker(brokerName, request);
    return type.anyGroup ? relay.toAny(request) : this.toOnlyOne(relay, request);
  }

  private relayOf(peer: Peer): Relay {
    let relay = this.relays.get(peer.id);
    if (relay === undefined) {
      relay = new Relay({ ...this.deps, host: this.host }, peer);
      this.relays.set(peer.id, relay);
    }
    return relay;
  }

  /** Old clients omit the broker name, so they can be served only if there is exactly one group. */
  private async toOnlyOne(relay: Relay, request: RemotingCommand): Promise<Response> {
    const [only, ...more] = await this.deps.brokers.names();
    if (only !== undefined && more.length === 0) return relay.toBroker(only, request);
    const remark = `request ${request.code} does not name its broker: clients since 4.9.5 do`;
    return { code: ResponseCode.VERSION_NOT_SUPPORTED, remark };
  }

  /** Returns the topic's route with all broker addresses replaced by the proxy's. */
  private async route(topic: string): Promise<Response> {
    const response = await this.deps.nameServers.invoke(
      Requests.GetRouteInfoByTopic.request({ topic, acceptStandardJsonOnly: true }),
    );
    const { code, remark, body } = response;
    if (code === ResponseCode.SUCCESS && body !== undefined) {
      const route = Requests.GetRouteInfoByTopic.response.body.of(response);
      return this.routeOf({ ...route, brokerDatas: route.brokerDatas.map((one) => this.here(one)) });
    }
    const group = topic.startsWith(RETRY_PREFIX) ? topic.slice(RETRY_PREFIX.length) : '';
    // Tools find a group's consumers through its retry topic, which groups of 5.x clients do not have.
    if (this.deps.sessions.consumersOf(group).length > 0 || (group && (await this.siblings?.haveConsumers(group)))) {
      const brokerNames = await this.deps.brokers.names();
      const brokerDatas = brokerNames.map((brokerName) =>
        this.here({ brokerName, cluster: this.config.rocketMQClusterName }),
      );
      return this.routeOf({ brokerDatas, queueDatas: [] });
    }
    return { code, ...(remark === undefined ? {} : { remark }) };
  }

  private here(broker: object): object {
    const { remotingAccessAddr = this.host.machine.address } = this.config;
    return { ...broker, brokerAddrs: { 0: `${remotingAccessAddr}:${this.port}` } };
  }

  private routeOf(route: object): Response {
    return { code: ResponseCode.SUCCESS, body: writeJson(route) };
  }
}
