import type { NameServers } from '@batonmq/cluster-client';
import { isWildcard } from '@batonmq/config';
import type { Connection, Host, Lifecycle } from '@batonmq/host';
import { expiringCertificateMs } from '@batonmq/host/internals';
import type { Distribution } from '@batonmq/metrics';
import { watchRejections, type RequestCatalog } from '@batonmq/protocol';
import { RemotingServer, RequestCode, type Peer, type RemotingCommand, type Response } from '@batonmq/remoting';
import {
  type SilentConnections,
  Backpressure,
  HandshakeQueue,
  type AddressFallback,
  latencySeries,
} from '@batonmq/remoting/internals';
import type { ProxyAccess } from '../access/proxy-access';
import type { Sessions } from '../clients/sessions';
import type { Brokers } from '../cluster/brokers';
import type { OperatorRequests } from '../operators/operator-requests';
import { SiblingRequests, type SiblingProxies } from '../operators/siblings';
import type { ProxySettings } from '../settings';
import { AdvertisedRoutes, asksForDiagnostics } from './advertised-routes';
import { ClientConnection } from './client-connection';
import { grpcDetector } from './grpc-detector';
import { Relay, type RelayDeps } from './relay';
import { RelayMemory } from './relay-memory';
import { ReplicaGroups } from './replica-groups';
import { SendWindow } from './send-window';
import { StaticQueues } from './static-queues';

/** How long a stopping proxy waits for a connection to become idle, and then again for its last requests. */
const DRAIN_MS = 3000;

export interface RemotingPortDeps {
  readonly catalog: RequestCatalog;
  readonly fallback?: AddressFallback;
  readonly silence?: SilentConnections;
  readonly requestBudget?: RelayDeps['requestBudget'];
  readonly brokers: Brokers;
  readonly nameServers: NameServers;
  readonly sessions: Pick<Sessions, 'hasConsumers'>;
  readonly operators: OperatorRequests;
  readonly payerOf: RelayDeps['payerOf'];
  readonly grpcPort: () => number;
  readonly siblings?: SiblingProxies | undefined;
  /** Undefined without access control. */
  readonly access: Pick<ProxyAccess, 'interceptor' | 'verifiedSignerOf' | 'addClientAddress'> | undefined;
}

interface Client {
  readonly connection: ClientConnection;
  readonly relay: Relay;
}

/**
 * Serves remoting clients (4.9.5 and newer), for which the proxy acts as the name server and as every broker (proxy.md
 * 17).
 */
export class RemotingPort implements Lifecycle {
  private readonly server: RemotingServer;
  /** By peer id. */
  private readonly clients = new Map<number, Client>();
  private readonly siblings: SiblingRequests | undefined;
  private readonly groups: ReplicaGroups;
  private readonly routes: AdvertisedRoutes;
  private readonly staticQueues: StaticQueues;
  private readonly memory: RelayMemory;
  private readonly sendWindow: SendWindow;
  private readonly backpressures: readonly Backpressure[];
  private readonly handshakes: HandshakeQueue;
  private stopping: Promise<void> | undefined;
  private onDrained = (): void => {};

  constructor(
    private readonly host: Host,
    private readonly config: ProxySettings,
    private readonly deps: RemotingPortDeps,
    serveGrpc: (connection: Connection) => void,
  ) {
    this.memory = new RelayMemory(host, deps.catalog);
    this.sendWindow = new SendWindow(host.clock, deps.catalog);
    this.staticQueues = new StaticQueues(host, deps.nameServers);
    this.handshakes = new HandshakeQueue(host);
    this.siblings = deps.siblings && new SiblingRequests(host, deps.sessions, deps.operators, deps.siblings);
    this.groups = new ReplicaGroups(host, deps.brokers, () => this.restoreRegistrations());

    const ownAddress =
      config.bindAddress === '' || isWildcard(config.bindAddress) ? host.machine.address : config.bindAddress;
    const { remotingAccessAddr = ownAddress, remotingAccessPort } = config;
    this.routes = new AdvertisedRoutes({
      nameServers: deps.nameServers,
      clusterName: config.rocketMQClusterName,
      limits: host.limits,
      address: () => `${remotingAccessAddr}:${remotingAccessPort || this.port}`,
      certificateExpiresMs: () => expiringCertificateMs(host),
      diagnostics: async () => this.siblings?.diagnostics() ?? host.diagnostics.report(),
      grpcPort: deps.grpcPort,
      brokerNames: () => deps.brokers.names(),
      isOutageRecent: (brokerName) => this.groups.isOutageRecent(brokerName),
      hasConsumers: async (group) =>
        deps.sessions.hasConsumers(group) || (await this.siblings?.haveConsumers(group)) === true,
    });

    const options = {
      host: config.bindAddress,
      port: config.remotingListenPort,
      isRelay: true,
      isServedBeyondLimit: asksForDiagnostics,
    };

    const admitGrpc = (connection: Connection): void => {
      const beyondLimit = host.network.reservedConnection?.(connection.remote);
      if (beyondLimit === undefined) serveGrpc(connection);
      else beyondLimit.reject();
    };

    const { enableRemotingLocalProxyGrpc: isShared } = config;
    this.server = new RemotingServer(
      host,
      isShared ? { ...options, protocolDetector: grpcDetector(admitGrpc) } : options,
    );

    this.server.router.declare(deps.catalog.values());
    this.server.handleDefault((request, peer) => void this.serve(request, peer));
    const { router } = this.server;
    watchRejections(router, host.diagnostics);
    this.backpressures = [this.sendWindow, this.memory.sends].map((rule) => new Backpressure(host, router, rule));
    for (const { intercept } of this.backpressures) router.intercept(intercept);
    if (deps.access !== undefined) this.server.router.intercept(deps.access.interceptor);
    this.server.onPeerClosed(({ id }) => this.clients.get(id)?.connection.finishIfIdle());
  }

  /** The TCP port, after `start`. */
  get port(): number {
    return this.server.port;
  }

  /** The responses to sends, by code. They include the failures that no broker sees, such as an unreachable master. */
  sendLatencies(): Iterable<Distribution> {
    return latencySeries(this.server.router.counts, (code) => this.deps.catalog.get(code)?.kind === 'send');
  }

  /** Resolves when the port is listening. @throws HostError ADDRESS_IN_USE */
  start(): Promise<void> {
    return this.server.start();
  }

  /** Closes the port, and each connection when its requests have been answered; after 6 s at the latest. */
  stop(): Promise<void> {
    this.stopping ??= this.drain();
    return this.stopping;
  }

  private async drain(): Promise<void> {
    const { clients } = this;
    this.server.stopAccepting();
    for (const peer of this.backpressures.flatMap(({ delayedPeers }) => delayedPeers)) {
      if (!clients.has(peer.id)) this.addClient(peer);
    }
    for (const { connection } of clients.values()) connection.drain();
    await this.untilDrained();
    for (const { connection } of clients.values()) connection.rejectNewRequests();
    await this.untilDrained();
    this.groups.stop();
    for (const { relay } of clients.values()) relay.stop();
    await this.server.stop();
  }

  private untilDrained(): Promise<void> {
    return new Promise((resolve) => {
      if (this.clients.size === 0) return resolve();
      const cancel = this.host.timers.after(DRAIN_MS, resolve);
      this.onDrained = () => {
        cancel();
        resolve();
      };
    });
  }

  private serve(request: RemotingCommand, peer: Peer): Promise<void> {
    this.groups.watch();
    const { connection, relay } = this.clients.get(peer.id) ?? this.addClient(peer);
    const type = this.deps.catalog.get(request.code);
    const isLongPoll = type !== undefined && type.pollTimeOf(request) > 0;
    const isAbandoned = (): boolean =>
      isLongPoll ? connection.isEnding : type?.leasesMessages === true && peer.closed;
    return connection.serve(request, isLongPoll, async () => {
      const reservation = this.memory.reserve(request, peer);
      try {
        const own = this.answerLocally(request);
        const response = own && (await own);
        if (response !== undefined) return response;
        const forward = (waitedMs: number): Promise<Response> => relay.forward(request, isAbandoned, waitedMs);
        return await (type?.kind === 'send' ? this.sendWindow.track(request, peer, forward) : forward(0));
      } finally {
        reservation.release();
      }
    });
  }

  /** Returns or resolves to undefined if the request is for the brokers. */
  private answerLocally(request: RemotingCommand): Promise<Response | undefined> | undefined {
    if (request.code === RequestCode.GET_ROUTEINFO_BY_TOPIC) return this.routes.route(request);
    if (request.code === RequestCode.GET_BROKER_CLUSTER_INFO) return this.routes.clusterInfo(request);
    return (this.siblings ?? this.deps.operators).handle(request);
  }

  private addClient(peer: Peer): Client {
    const sendTimeoutMs = this.config.remotingSendTimeoutMillis;
    const relay = new Relay(
      {
        ...this.deps,
        staticQueues: this.staticQueues,
        host: this.host,
        groups: this.groups,
        routes: this.routes,
        handshakes: this.handshakes,
        sendTimeoutMs,
      },
      peer,
    );
    const hasDelayedRequests = (): boolean => this.backpressures.some((one) => one.isDelaying(peer));
    const connection = new ClientConnection(peer, hasDelayedRequests, () => {
      relay.stop();
      if (this.clients.get(peer.id) === client) this.clients.delete(peer.id);
      if (this.clients.size === 0) this.onDrained();
    });
    const client = { connection, relay };
    this.clients.set(peer.id, client);
    return client;
  }

  private restoreRegistrations(): void {
    const addresses = this.groups.addresses();
    for (const { relay } of this.clients.values()) relay.registration.restore(addresses);
  }
}
