import type { NodeAccess } from '@batonmq/auth';
import { NameServers } from '@batonmq/cluster-client';
import { brokerAddresses, updatedNameServers, type BrokerConfig, type RemotingServerConfig } from '@batonmq/config';
import type { Host, Lifecycle } from '@batonmq/host';
import {
  Requests,
  standardRequests,
  ForwardingHeader,
  internalAddressFallback,
  type RequestCatalog,
} from '@batonmq/protocol';
import {
  RemotingClient,
  RemotingServer,
  RequestCode,
  RequestRouter,
  ResponseCode,
  type Peer,
  type RemotingCommand,
  type Response,
} from '@batonmq/remoting';
import { clientMemoryOf, isSignedByNode, understandsGoAway } from '@batonmq/remoting/internals';
import { Forwarder } from './forwarder';
import { NameServerWatch } from './name-server-watch';
import { ConnectionDrain } from './connection-drain';

const RESTARTING: Response = {
  code: ResponseCode.SERVICE_NOT_AVAILABLE,
  remark: 'service not available now: this broker is restarting',
};

/** Serves a broker's ports while its process is down, by forwarding requests to the current master. */
export class FallbackForwarder implements Lifecycle {
  private readonly client: RemotingClient;
  private readonly forwarder: Forwarder;
  private readonly servers: readonly RemotingServer[];
  private readonly watch: NameServerWatch;
  private readonly drain: ConnectionDrain;
  private readonly reloadNameServers: () => void;
  private currentNameServers = (): string | undefined => this.config.namesrvAddr;

  /** @param access see `fallbackAccess` */
  constructor(
    private readonly host: Host,
    private readonly config: BrokerConfig & RemotingServerConfig,
    private readonly access: NodeAccess,
    private readonly catalog: RequestCatalog = standardRequests,
  ) {
    const { address, listenPort, fastPort } = brokerAddresses(config);
    const { sign } = this.access;
    const fallback = internalAddressFallback(host.timers, (master) => nameServers.internalAddressOf(master), sign);
    this.client = new RemotingClient(host, { fallback, requestBudget: clientMemoryOf(host).output });

    const watched = { ...config, ownAddress: address, sign };
    this.reloadNameServers = () => {
      watched.namesrvAddr = this.currentNameServers();
    };
    const nameServers: NameServers = new NameServers(this.client, () => watched.namesrvAddr, { sign });

    this.watch = new NameServerWatch(host, this.client, watched);
    this.forwarder = new Forwarder(host, this.client, this.watch, {
      ...config,
      catalog,
      keepsSignatures: true,
      sign,
    });
    this.drain = new ConnectionDrain(host, RESTARTING);

    const router = new RequestRouter();
    router.declare(catalog.values());
    router.identifyWith(access.interceptor.identify, access.settings.isOn ? access.interceptor.screen : undefined);
    router.handleDefault((request, peer) => this.handle(request, peer));

    this.servers = [listenPort, fastPort].map(
      (port) => new RemotingServer(host, { host: config.bindAddress, port }, router),
    );
    for (const server of this.servers) server.onPeerClosed((peer) => this.drain.forget(peer));
  }

  async start(): Promise<void> {
    this.currentNameServers = updatedNameServers(this.host, this.config);
    await this.access.start();
    for (const server of this.servers) await server.start();
  }

  async stop(): Promise<void> {
    this.drain.stop();
    for (const server of this.servers) await server.stop();
    await this.client.stop();
    await this.access.stop();
  }

  /** Sets whether the broker is accepting connections. While it is, clients connected here are made to reconnect. */
  brokerServes(serves: boolean): void {
    this.reloadNameServers();
    this.watch.isBrokerDown = !serves;
    if (serves) this.drain.start();
    else this.drain.stop();
  }

  private get broker(): boolean {
    return !this.watch.isBrokerDown;
  }

  private async handle(request: RemotingCommand, peer: Peer): Promise<Response | undefined> {
    if (this.broker && understandsGoAway(request)) {
      return { code: ResponseCode.GO_AWAY, remark: 'please go away' };
    }
    const isLongPoll = this.catalog.get(request.code)?.longPollField !== undefined;
    return this.drain.track(peer, request, isLongPoll, this.forward(request, peer));
  }

  /** Access must be checked here: the master sees only this machine's address, which may be whitelisted. */
  private async rejectionOf(request: RemotingCommand, peer: Peer): Promise<Response | undefined> {
    const { interceptor, settings } = this.access;
    // Authorizing this needs the topic from the log. The master's transaction check resolves the transaction later.
    const hidesTopic =
      request.code === RequestCode.END_TRANSACTION && !Requests.EndTransaction.header.field(request, 'topic');
    return (await interceptor(request, peer)) ?? (hidesTopic && settings.authorizationEnabled ? RESTARTING : undefined);
  }

  private async forward(request: RemotingCommand, peer: Peer): Promise<Response> {
    const servedBy = this.catalog.get(request.code)?.servedBy;
    // Consumers register with every replica, so the master knows them. Once this broker is back, it must get them too.
    if (servedBy === 'all-brokers') return this.broker ? RESTARTING : { code: ResponseCode.SUCCESS };
    if (!this.broker && (ForwardingHeader.field(request, 'hop') !== undefined || isSignedByNode(request))) {
      // Another node looks up the new master itself. A request is never forwarded twice, and a node's signature is
      // valid only here.
      return { ...RESTARTING, header: ForwardingHeader.encode({ notMaster: true }) };
    }
    if (servedBy === 'master' || servedBy === 'replica') {
      const rejection = this.access.settings.isOn ? await this.rejectionOf(request, peer) : undefined;
      const response = rejection ?? (await this.forwarder.forward(request, peer));
      if (response !== undefined) return response;
    }
    return RESTARTING;
  }
}
