import { auditChanges, internalAddressFallback, isFromApplication } from '@batonmq/protocol';
import { controllerPeers, type Options, type ControllerPeers } from '@batonmq/config';
import {
  Scope,
  errorFields,
  type Cancel,
  type Host,
  type Lifecycle,
  type TlsClientOptions,
  type TlsServerOptions,
} from '@batonmq/host';
import { withAdmission, resolveAhead, Listeners } from '@batonmq/host/internals';
import type { Metric } from '@batonmq/metrics';
import { RemotingClient, RemotingServer, type RemotingClientOptions, type RequestInterceptor } from '@batonmq/remoting';
import type { AddressFallback } from '@batonmq/remoting/internals';
import { controllerMetrics } from './metrics';
import { isReadyLeader, type Consensus, type ConsensusFactory, type ConsensusStatus } from './consensus';
import { internalAddressIn, type ReplicaGroupState, type ReplicaGroups } from './core/replica-group-state';
import type { Event } from './core/event';
import { ControllerStateMachine } from './core/state-machine';
import { finalElection, type Election } from './election';
import type { ElectionPolicy } from './election-policy';
import { Adoption } from './shell/adoption';
import { AdminRequests } from './shell/admin-requests';
import { applyPolicy } from './shell/apply-policy';
import { BrokerLiveness } from './shell/broker-liveness';
import { BrokerRequests } from './shell/broker-requests';
import { BrokerProbe } from './shell/broker-probe';
import { ControllerConfiguration, readSettings, type ControllerSettings } from './shell/controller-configuration';
import { ControllerCounters } from './shell/counters';
import { CommandExecutor } from './shell/command-executor';
import { Failover } from './shell/failover';
import { HistoryRecorder } from './shell/history-recorder';
import { HungMasterDetector } from './shell/hung-master-detector';
import { FailoverStats } from './shell/failover-stats';
import { OperatorRequests } from './shell/operator-requests';
import { PreferredMasters } from './shell/preferred-masters';
import { RecentElections } from './shell/recent-elections';
import { RequestTable } from './shell/request-table';
import { UnlistedBrokers } from './shell/unlisted-brokers';
import { RoleNotifier } from './shell/role-notifier';
import { SetEpochBumper } from './shell/set-epoch-bumper';
import { StateReport } from './shell/state-report';
import { groupsOf, usersPathOf, type UserSource } from './shell/user-source';
import type { ControllerStatus } from './status';

/** Optional settings of a {@link Controller}, such as TLS and access control. */
export interface ControllerOptions {
  /** Contents of the `-c` file; GET_CONTROLLER_CONFIG (1010) returns them with the known keys. */
  readonly properties?: ReadonlyMap<string, string>;
  /** TLS for the controller's port. Default: the host's settings. */
  readonly serverTls?: TlsServerOptions;
  /** TLS for the controller's own requests. Default: the host's settings. */
  readonly clientTls?: TlsClientOptions;
  /** Runs before every request; see `controllerAccess` in `@batonmq/auth`. */
  readonly interceptor?: RequestInterceptor | undefined;
  /** Signs requests to brokers. */
  readonly sign?: RemotingClientOptions['sign'];
  /** Lets access control follow the users of the clusters. The result runs while the controller does. */
  readonly trackUsers?: ((source: UserSource) => Lifecycle) | undefined;
  /** Chooses the successor of a failed master among the safe candidates. Give every controller the same policy. */
  readonly electionPolicy?: ElectionPolicy | undefined;
}

interface Leadership {
  readonly term: number;
  readonly scope: Scope;
  readonly failover: Failover;
  readonly history: HistoryRecorder;
}

/**
 * A RocketMQ controller: replicates the replicas, master, epochs and SyncStateSet of each replica group, and elects
 * masters. Consensus traffic and requests share one port.
 * @source ControllerManager
 * @example
 * const config = { controllerDLegerPeers: 'n0-127.0.0.1:9878', controllerDLegerSelfId: 'n0' };
 * const controller = new Controller(host, config, raftConsensus(host, config));
 * await controller.start();
 */
export class Controller implements Lifecycle {
  private readonly host: Host;
  /** @internal */
  readonly counters = new ControllerCounters();
  private readonly controllers: ControllerPeers;
  private readonly machine = new ControllerStateMachine();
  private readonly configuration: ControllerConfiguration;
  private readonly consensus: Consensus;
  private readonly liveness: BrokerLiveness;
  private readonly executor: CommandExecutor;
  private readonly server: RemotingServer;
  private readonly fallback: AddressFallback;
  private readonly client: RemotingClient;
  /**
   * One-way requests have no timeout that would reveal a connection that a network fault has left silent. On the
   * connections of `client`, one of them could delay the probes after the fault by as long as the fault has lasted.
   */
  private readonly notificationClient: RemotingClient;
  private readonly users: Lifecycle | undefined;
  private readonly notifier: RoleNotifier;
  private readonly recent: RecentElections;
  private readonly failoverStats: FailoverStats;
  private readonly probe: BrokerProbe;
  private readonly hung: HungMasterDetector;
  private readonly adoption: Adoption;
  private readonly unlisted: UnlistedBrokers;
  private readonly electionListeners: Listeners<Election>;
  private readonly roleListeners: Listeners<ConsensusStatus>;
  /** Set while this controller is a ready leader. Everything that it does by its own initiative belongs to `scope`. */
  private leadership: Leadership | undefined;
  private unlisten: () => void = () => {};

  /**
   * @param given configuration; omitted keys have RocketMQ's defaults
   * @param consensus `raftConsensus(host, given)`, or another engine
   * @throws ConfigError for an unknown key or an invalid value, or if the peers or this node's id are missing
   */
  constructor(
    baseHost: Host,
    given: Options<ControllerSettings>,
    consensus: ConsensusFactory,
    private readonly options: ControllerOptions = {},
  ) {
    const host = withAdmission(baseHost, given, { servesMessages: false });
    this.host = host;
    const config = readSettings(host, given);
    this.electionListeners = new Listeners(host.log, 'election');
    this.roleListeners = new Listeners(host.log, 'controller role change');
    this.controllers = controllerPeers(config);
    this.configuration = new ControllerConfiguration(host, config, options.properties);
    this.consensus = consensus(this.machine, options.sign);

    this.fallback = internalAddressFallback(host.timers, (address) => internalAddressIn(this.machine.groups, address));
    const clientOptions = { tls: options.clientTls, sign: options.sign, fallback: this.fallback };
    this.client = new RemotingClient(host, clientOptions);
    this.notificationClient = new RemotingClient(host, clientOptions);
    this.users = options.trackUsers?.({
      usersPath: usersPathOf(config, host.machine.homeDir, this.controllers.selfId),
      client: this.client,
      groups: () => groupsOf(this.machine.groups),
    });

    this.notifier = new RoleNotifier(host, this.notificationClient);
    this.probe = new BrokerProbe(this.client);
    this.recent = new RecentElections(host);
    this.failoverStats = new FailoverStats(host.clock);

    this.liveness = new BrokerLiveness(host, config.scanNotActiveBrokerInterval, {
      lost: (brokers) => {
        this.failoverStats.lost(brokers, this.machine.groups);
        this.leadership?.failover.lost(brokers);
      },
      appeared: (broker) => {
        this.leadership?.failover.appeared(broker);
        this.leadership?.history.appeared(broker.brokerName);
      },
      groupOf: (brokerName) => this.machine.groups.get(brokerName),
      isReachable: async ({ brokerName, brokerId }, reportedAddress) => {
        const address = this.machine.groups.get(brokerName)?.replicas.get(brokerId)?.address ?? reportedAddress;
        return (await this.probe.statusOf(address, brokerName, brokerId)) !== 'absent';
      },
    });

    const { electionPolicy } = options;
    this.executor = new CommandExecutor(this.machine, this.consensus, (command) =>
      electionPolicy === undefined ? command : applyPolicy(electionPolicy, command, this.machine, host.log),
    );
    this.adoption = new Adoption(host, {
      ...this.shared(),
      ownAddress: this.address,
      enabled: () => this.configuration.current.enableAdoptBrokers,
    });

    this.unlisted = new UnlistedBrokers(host.clock, this.machine, this.liveness);
    this.hung = new HungMasterDetector(host, {
      ...this.shared(),
      consensus: this.consensus,
      leadership: () => this.leadership?.scope,
      timeoutMs: () => this.configuration.current.hungMasterTimeoutMills,
    });

    this.server = this.composeServer(config);
    this.machine.onEvent((event, group) => {
      try {
        this.applied(event, group);
      } catch (error) {
        host.log.error({ event: event.kind, ...errorFields(error) }, 'failed to handle a committed event');
      }
    });
  }

  /** The bound port, for both requests and consensus. */
  get port(): number {
    return this.server.port;
  }

  /** The `host:port` of this controller in the list of peers. */
  get address(): string {
    return this.controllers.self.address;
  }

  /** The name of the controller group. */
  get groupName(): string {
    return this.controllers.group;
  }

  /** The complete state of the replica groups, of which `status` types the stable part. @internal */
  get groups(): ReplicaGroups {
    return this.machine.groups;
  }

  /**
   * Calls `listener` when an election of a master has become final. Only the controller leader does so, so subscribe on
   * every controller to hear of each election once. An election that is committed while the leader changes may be
   * missed; `mqadmin electionHistory` has the complete history. A listener's exception is logged.
   * @returns a function that unsubscribes
   */
  onElection(listener: (election: Election) => unknown): Cancel {
    return this.electionListeners.add(listener);
  }

  /**
   * Calls `listener` when this controller's role, its term, or the leader of the controllers changes.
   * @returns a function that unsubscribes
   */
  onRoleChange(listener: (status: ConsensusStatus) => unknown): Cancel {
    return this.roleListeners.add(listener);
  }

  /**
   * Resolves when the port is listening; does not wait for a leader.
   * @throws HostError ADDRESS_IN_USE
   */
  async start(): Promise<void> {
    this.unlisten = this.consensus.onRoleChange((status) => this.roleChanged(status));
    await this.consensus.start();
    try {
      await this.users?.start();
      await this.server.start();
    } catch (error) {
      await this.stop();
      throw error;
    }
    this.hung.start();
    this.host.log.info({ id: this.controllers.selfId, port: this.port }, 'controller started');
  }

  /** Stops the background tasks, closes all connections, then stops consensus. */
  async stop(): Promise<void> {
    this.unlisten();
    this.hung.stop();
    this.leadership?.scope.end();
    this.liveness.stop();
    await this.server.stop();
    await this.users?.stop();
    await this.client.stop();
    await this.notificationClient.stop();
    await this.consensus.stop();
  }

  /**
   * This member's role and term, its replica groups, and the number of live brokers. Local, so it may be stale.
   */
  status(): ControllerStatus {
    let liveBrokerCount = 0;
    for (const _ of this.liveness.living()) liveBrokerCount += 1;
    const { role, term, leaderId, ready, problem } = this.consensus.status();
    return {
      role,
      term,
      leaderId,
      ready,
      problem,
      selfId: this.controllers.selfId,
      groups: this.machine.groups,
      liveBrokerCount,
    };
  }

  /** The current configuration, as properties text. */
  configText(): string {
    return this.configuration.text();
  }

  /** Metrics of the controller and its consensus engine. */
  metrics(): readonly Metric[] {
    const hasMaster = ({ clusterName, brokerName, masterBrokerId: brokerId }: ReplicaGroupState): boolean =>
      brokerId !== undefined && this.liveness.isAlive({ clusterName, brokerName, brokerId });
    const { counters, failoverStats, liveness } = this;
    return [
      ...controllerMetrics({
        counters,
        failoverStats,
        liveness,
        status: () => ({ ...this.status(), groups: this.groups }),
        hasMaster,
        unlistedCount: () => this.unlisted.list().length,
      }),
      ...(this.consensus.metrics?.() ?? []),
    ];
  }

  private shared() {
    const { machine, liveness, executor, probe, client } = this;
    return { machine, liveness, executor, probe, client };
  }

  private composeServer(config: ControllerSettings): RemotingServer {
    const { protocolDetector, requests = [] } = this.consensus;
    const server = new RemotingServer(this.host, {
      host: config.bindAddress,
      isFromApplication,
      port: this.controllers.self.port,
      idleMs: config.serverChannelMaxIdleTimeSeconds * 1000,
      ...(this.options.serverTls === undefined ? {} : { tls: this.options.serverTls }),
      ...(protocolDetector === undefined ? {} : { protocolDetector }),
    });

    if (this.options.interceptor !== undefined) server.router.intercept(this.options.interceptor);
    server.router.intercept(auditChanges(this.host.log));

    const { machine, liveness, consensus, probe, client, executor, adoption } = this;
    const { log } = this.host;
    const table = new RequestTable(server, this.host.clock, this.counters);
    this.hung.register(table);

    const allowsUncleanElections = (): boolean => this.configuration.current.enableElectUncleanMaster;
    new BrokerRequests({
      resolveAhead: (address) => resolveAhead(this.host.network, address),
      isBehindNat: (address) => this.fallback.isUsedFor(address),
      machine,
      liveness,
      executor,
      probe,
      adoption,
      ownAddress: this.address,
      unlisted: this.unlisted,
      client,
      allowsUncleanElections,
      isOnlyVoter: () =>
        consensus.externalStore === undefined && consensus.members?.()?.filter(({ learner }) => !learner).length === 1,
      leadership: () => this.leadership?.scope,
      counters: this.counters,
      log,
    }).register(table);

    new AdminRequests(
      machine,
      liveness,
      executor,
      consensus,
      this.controllers,
      this.configuration,
      this.unlisted,
      new StateReport(this.host, machine, consensus),
      this.host,
      this.options.sign !== undefined,
    ).register(table);

    const { controllers } = this;
    const { clock } = this.host;
    new OperatorRequests({ controllers, clock, adoption, consensus, ...this.shared() }).register(table);
    for (const one of requests) table.add(one.type, ({ header }) => one.handle(header));

    server.onPeerClosed((peer) => liveness.peerClosed(peer));
    return server;
  }

  private roleChanged({ role, term, leaderId, ready }: ConsensusStatus): void {
    this.host.log.info({ role, term, leaderId, ready }, `Controller ${this.controllers.selfId} change role to ${role}`);
    this.roleListeners.emit({ role, term, leaderId, ready });
    const status = this.consensus.status();
    if (!isReadyLeader(status) || status.term !== this.leadership?.term) this.leadership?.scope.end();
    if (!isReadyLeader(status)) return this.failoverStats.forget();
    if (this.leadership === undefined) this.lead(status.term);
    for (const brokerName of this.recent.take()) this.notify(this.machine.groups.get(brokerName));
  }

  private lead(term: number): void {
    const { host, machine, liveness, consensus, executor, counters } = this;
    const settings = (): ControllerSettings => this.configuration.current;
    const scope = new Scope(host, `leader of term ${term}`);
    const failover = new Failover(host, scope, machine, liveness, consensus, executor, settings, counters);
    const history = new HistoryRecorder(host, scope, { machine, liveness, consensus });
    this.leadership = { term, scope, failover, history };
    scope.onEnd(() => {
      this.leadership = undefined;
    });
    failover.start();
    history.start();
    new PreferredMasters(host, scope, {
      ...this.shared(),
      enabled: () => settings().enableElectPreferredMaster,
    }).start();
    new SetEpochBumper(host, scope, this.shared()).start();
    this.adoption.lead(scope);
  }

  /** Called for each committed event, in order, on every controller. */
  private applied(event: Event, group: ReplicaGroupState | undefined): void {
    this.failoverStats.applied(event, group, this.machine.elections);
    if (event.kind === 'brokerDataCleaned') this.leadership?.failover.examine(event.brokerName);
    if (group !== undefined) this.leadership?.failover.changed(group);
    // Other controllers cannot tell a new entry from one that they replay after a restart.
    const election = group && this.leadership && finalElection(event, group, this.machine.elections);
    if (election !== undefined) this.electionListeners.emit(election);
    if (event.kind !== 'masterElected' || event.masterBrokerId === undefined || group === undefined) return;
    if (isReadyLeader(this.consensus.status())) this.notify(group);
    else this.recent.add(group.brokerName);
  }

  /** Notifies the live replicas at their registered addresses. */
  private notify(group: ReplicaGroupState | undefined): void {
    if (group?.masterBrokerId === undefined || !this.configuration.current.notifyBrokerRoleChanged) return;
    const { clusterName, brokerName } = group;
    const replicas = [...group.replicas.values()].filter(({ brokerId }) =>
      this.liveness.isAlive({ clusterName, brokerName, brokerId }),
    );
    this.notifier.notify(
      group,
      replicas.map(({ address }) => address),
    );
  }
}
