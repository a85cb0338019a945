import { NameServers, KeyRoutes, NameServerChoice, OwnCluster } from '@batonmq/cluster-client';
import type { Host, Lifecycle } from '@batonmq/host';
import { splitAddresses } from '@batonmq/host/internals';
import { Requests, standardRequests, internalAddressFallback, type RequestCatalog } from '@batonmq/protocol';
import { RemotingClient, type LocalServer } from '@batonmq/remoting';
import { SilentConnections, clientMemoryOf, signAsNode } from '@batonmq/remoting/internals';
import type { ClientAuthenticator } from './access/client-authenticator';
import { CallAuthorizer } from './access/call-authorizer';
import { ownCredentials } from './access/own-credentials';
import { ProxyAccess } from './access/proxy-access';
import { clientKeyOf, type Call } from './call';
import { heartbeat, keepingAlive, notifyClientTermination } from './clients/heartbeat';
import { Sessions } from './clients/sessions';
import { SubscriptionReporter } from './clients/subscription-reporter';
import { Telemetry } from './clients/telemetry';
import { Brokers } from './cluster/brokers';
import { MetadataCache } from './cluster/metadata-cache';
import { Readiness } from './cluster/readiness';
import { Routes } from './cluster/routes';
import { AckBatcher } from './consume/ack-batcher';
import { AckMessage } from './consume/ack-message';
import { ChangeInvisibleDuration } from './consume/change-invisible-duration';
import { ClientBodies } from './consume/client-bodies';
import { Deliveries } from './consume/deliveries';
import { ReceiptLookup } from './consume/receipt-lookup';
import { ForwardToDeadLetters } from './consume/forward-to-dead-letters';
import { Offsets } from './consume/offsets';
import { topicPopper } from './consume/poppers';
import { PullMessage } from './consume/pull-message';
import { ReceiveMessage } from './consume/receive-message';
import { Renewals } from './consume/renewals';
import { LiteConsumers } from './lite/lite-consumers';
import { isLiteClient } from './lite/lite-groups';
import { litePopper } from './lite/lite-popper';
import { SyncLiteSubscription } from './lite/sync-lite-subscription';
import { OperatorRequests } from './operators/operator-requests';
import { RejectionReporter } from './operators/rejection-reporter';
import { ClientCommands } from './operators/client-commands';
import type { Endpoints } from './proto/messaging.gen';
import type { RemotingPortDeps } from './remoting-port/remoting-port';
import { endpointsFor } from './route/endpoints';
import { QueryAssignment } from './route/query-assignment';
import { QueryRoute } from './route/query-route';
import { RecallMessage } from './send/recall-message';
import { SendMessage } from './send/send-message';
import type { ProxySettings } from './settings';
import { EndTransaction } from './transaction/end-transaction';
import { OrphanedTransactions } from './transaction/orphaned-transactions';
import { TransactionProducers } from './transaction/transaction-producers';

// oxlint-disable-next-line typescript/no-explicit-any -- each call has its own request
type UnaryHandler = (request: any, call: Call) => Promise<object>;
// oxlint-disable-next-line typescript/no-explicit-any
type StreamingHandler = (request: any, call: Call, write: (element: object) => void) => Promise<void>;

/** Per broker connection. More than all admitted calls can cause together, so that their memory decides. */
const MAX_PENDING = 1_000_000;
const CACHE = { staleMs: 20_000, expiredMs: 300_000, maxEntries: 20_000 };

/** Implements the RPCs of `MessagingService`, independent of the transport. Has no persistent state. */
export class Messaging implements Lifecycle {
  readonly telemetry: Pick<Telemetry, 'take'>;
  /** Undefined if authentication is off. */
  readonly identity: ClientAuthenticator | undefined;
  readonly unaryHandlers: Readonly<Record<string, UnaryHandler>>;
  readonly streamingHandlers: Readonly<Record<string, StreamingHandler>>;
  /** Dependencies for `RemotingPort`. */
  readonly remoting: RemotingPortDeps;
  private readonly access: ProxyAccess | undefined;
  private readonly client: RemotingClient;
  private readonly lookupClient: RemotingClient;
  private readonly brokers: Brokers;
  private readonly readiness: Readiness;
  private readonly sessions: Sessions;
  private readonly renewals: Renewals;
  private readonly transactions: TransactionProducers;
  private readonly subscriptions: SubscriptionReporter;
  private readonly rejections: RejectionReporter | undefined;
  private readonly keyRoutes: KeyRoutes;
  private readonly liteConsumers: LiteConsumers;
  private readonly receiving: ReceiveMessage;

  /**
   * @param port returns the gRPC port, once it is bound
   * @param local a broker in the same process
   * @param addresses returns the current name servers
   */
  constructor(
    host: Host,
    config: ProxySettings,
    port: () => number,
    local?: LocalServer,
    catalog: RequestCatalog = standardRequests,
    addresses = (): string | undefined => config.namesrvAddr,
  ) {
    const own = ownCredentials(config);
    const sign = own && signAsNode(host.checksums, own);
    const fallback = internalAddressFallback(host.timers, (address) => nameServers.internalAddressOf(address), sign);
    const { state: memory, output: requestBudget } = clientMemoryOf(host);
    const silence = new SilentConnections(host);
    this.client = new RemotingClient(host, { local, fallback, silence, maxPending: MAX_PENDING, requestBudget });
    this.client.handle(Requests.NotifyUnsubscribeLite, ({ header }) => void this.liteConsumers.evicted(header));

    // Without another name server to try, a short timeout only turns a pause of either process into an error.
    const timeoutMs = splitAddresses(addresses() ?? '').length > 1 ? 1000 : 3000;
    const choice = new NameServerChoice(host);
    const ownCluster = own && ownClusterOf(host, config);
    const nameServersVia = (client: RemotingClient): NameServers =>
      new NameServers(ownCluster?.filter(client) ?? client, addresses, { sign, timeoutMs, choice });
    const nameServers = nameServersVia(this.client);
    // The lookups that find a new master must not wait behind the route queries of clients.
    this.lookupClient = new RemotingClient(host, { silence });
    const lookups = nameServersVia(this.lookupClient);

    const brokers = new Brokers(host, this.client, lookups, own, catalog);
    this.brokers = brokers;
    this.readiness = new Readiness(host, brokers, own && config.rocketMQClusterName);
    const access = own && new ProxyAccess(host, config, brokers, catalog);
    this.access = access;
    this.identity = access?.identity;

    const routes = new Routes(host, nameServers, CACHE);
    this.keyRoutes = new KeyRoutes(host, routes, nameServers);
    const metadataCache = new MetadataCache(host, brokers, routes, CACHE);
    const sessions = new Sessions(host, config.channelExpiredTimeout, memory, access?.isStillAllowed);
    this.sessions = sessions;

    const deliveries = new Deliveries(brokers);
    const receiptLookup = new ReceiptLookup(brokers);
    const renewals = new Renewals(host, deliveries, receiptLookup, config);
    this.renewals = renewals;
    sessions.onLeave(({ key }) => renewals.release(key));

    const here = (requested: Endpoints | null | undefined): object =>
      endpointsFor(requested, config, { host: host.machine.address, port: port() });
    const clientBodies = new ClientBodies(host);
    const consuming = { deliveries, renewals, receiptLookup, clientBodies };
    const shared = { host, config, client: this.client, brokers, routes, metadataCache, sessions, ...consuming };

    const transactions = new TransactionProducers(shared);
    this.transactions = transactions;
    this.subscriptions = new SubscriptionReporter(shared);
    // A broker in the same process has the same diagnostics, and reports them itself.
    this.rejections = local === undefined ? new RejectionReporter(shared) : undefined;
    const liteConsumers = new LiteConsumers({ ...shared, memory });
    this.liteConsumers = liteConsumers;
    sessions.onLeave((session, isSilent) => void (isSilent || liteConsumers.remove(session)));

    const deps = { ...shared, transactions, liteConsumers };
    const orphans = new OrphanedTransactions({ ...deps, access });
    this.client.handle(Requests.CheckTransactionState, (check) => orphans.take(check));

    const offsets = new Offsets(brokers);
    const clientCommands = new ClientCommands(host);
    const operators = new OperatorRequests({ host, brokers, sessions, clientCommands, clientBodies, access });
    for (const { code } of [Requests.GetConsumerRunningInfo, Requests.ConsumeMessageDirectly]) {
      this.client.handle(code, (request) => operators.handleForwarded(request));
    }

    this.remoting = {
      grpcPort: port,
      silence,
      fallback,
      requestBudget,
      catalog,
      brokers,
      nameServers,
      sessions,
      operators,
      access,
      payerOf: (request) => memory.payer(access?.originOf(request), true),
    };

    const poppers = { topic: topicPopper(host, brokers), lite: litePopper(deps) };
    this.receiving = new ReceiveMessage({
      ...deps,
      access,
      // The client counts too: if its group is deleted, an ordinary pop would give it the messages of all lite topics.
      popperFor: (call, group, { lite }) =>
        lite ||
        liteConsumers.of(call.clientId, group) ||
        isLiteClient(sessions.of(clientKeyOf(call))?.settings.clientType)
          ? poppers.lite
          : poppers.topic,
    });

    this.telemetry = new Telemetry(host, sessions, metadataCache, transactions, clientCommands, config);
    this.unaryHandlers = {
      QueryRoute: new QueryRoute(host.timers, routes, metadataCache, here).respond,
      Heartbeat: (_request, call) => heartbeat(sessions, call),
      NotifyClientTermination: (_request, call) => notifyClientTermination(sessions, call),
      SendMessage: new SendMessage({ ...deps, keyRoutes: this.keyRoutes }).respond,
      EndTransaction: new EndTransaction(brokers).respond,
      RecallMessage: new RecallMessage(brokers).respond,
      QueryAssignment: new QueryAssignment(host.timers, routes, metadataCache, here).respond,
      AckMessage: new AckMessage({ ...deps, ackBatcher: new AckBatcher(host.timers, brokers, deliveries) }).respond,
      ChangeInvisibleDuration: new ChangeInvisibleDuration(deps).respond,
      ForwardMessageToDeadLetterQueue: new ForwardToDeadLetters(deps).respond,
      SyncLiteSubscription: new SyncLiteSubscription(deps).respond,
      GetOffset: offsets.get,
      UpdateOffset: offsets.update,
      QueryOffset: offsets.query,
    };

    this.streamingHandlers = {
      ReceiveMessage: this.receiving.respond,
      PullMessage: new PullMessage({ ...deps, access }).respond,
    };

    this.unaryHandlers = keepingAlive(sessions, this.unaryHandlers);
    this.streamingHandlers = keepingAlive(sessions, this.streamingHandlers);
    if (access === undefined) return;

    const authorizer = new CallAuthorizer(access);
    this.telemetry = authorizer.wrapTelemetry(this.telemetry);
    this.unaryHandlers = authorizer.wrap(this.unaryHandlers);
    this.streamingHandlers = authorizer.wrap(this.streamingHandlers);
  }

  /** Returns the reason why the proxy is not ready, or undefined if it is. */
  notReady(): Promise<string | undefined> {
    return this.readiness.notReady();
  }

  /** Number of client sessions. */
  get clientCount(): number {
    return this.sessions.size;
  }

  /** Starts access control, if configured, and the background tasks for sessions, renewals and transactions. */
  async start(): Promise<void> {
    if (this.access !== undefined) await this.access.start();
    this.sessions.start();
    this.renewals.start();
    this.transactions.start();
    this.subscriptions.start();
    this.rejections?.start();
    this.liteConsumers.start();
  }

  /** Ends long polls and telemetry streams. */
  endLongPolls(): void {
    this.receiving.stop();
    this.sessions.stop();
  }

  /** Ends long polls, stops the background tasks and closes the connections to brokers. */
  async stop(): Promise<void> {
    this.endLongPolls();
    this.readiness.stop();
    await this.renewals.stop();
    this.transactions.stop();
    this.subscriptions.stop();
    this.rejections?.stop();
    this.liteConsumers.stop();
    this.keyRoutes.stop();
    await this.access?.stop();
    this.brokers.stop();
    await this.lookupClient.stop();
    await this.client.stop();
  }
}

/** A proxy with access control has the users of one cluster, and signs for them with credentials that others accept. */
function ownClusterOf({ log }: Host, { rocketMQClusterName }: ProxySettings): OwnCluster {
  return new OwnCluster(rocketMQClusterName, (cluster) =>
    log.warn(
      { cluster, rocketMQClusterName },
      'ignoring a cluster: with access control, a proxy serves only the one that rocketMQClusterName names',
    ),
  );
}
