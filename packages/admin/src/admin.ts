import { Session, type ClientOptions, type Delivery } from '@batonmq/client/internals';
import { Requests } from '@batonmq/protocol';
import { ResponseCode, type Sign } from '@batonmq/remoting';
import { AccessAdmin } from './access';
import { BrokerWait, type Obstacle } from './broker-wait';
import { BrokerAdmin } from './brokers';
import { AdminRpc } from './admin-rpc';
import { clusterInfo, type BrokerSelector, type ClusterInfo } from './cluster';
import { ContainerAdmin } from './containers';
import { ControllerAdmin, type ReplicaGroup } from './controller-admin';
import { coverageOf, type ClusterCoverage } from './cluster-coverage';
import { DeadLetterAdmin } from './dead-letters/dead-letters';
import { TopicImporter } from './message-files/topic-importer';
import { diagnose, type DoctorOptions, type DoctorReport } from './doctor/doctor';
import { diagnoseEach, type ClusterReport } from './doctor/each-cluster';
import { electionImpact, type ElectionImpact } from './election-impact';
import { TopicExpansion } from './expansion/topic-expansion';
import { QueueResize, type ResizeOptions } from './queue-counts/queue-resize';
import { GroupAdmin } from './groups';
import { LagAdmin } from './lag';
import { LiteTopicAdmin } from './lite-topics';
import { MessageAdmin } from './messages';
import { exportMetadata, type MetadataExport, type MetadataExportOptions } from './metadata-export';
import { owedMessagesOf, type Owed } from './owed-messages';
import { NameServerAdmin } from './name-server-admin';
import { OwnRights } from './own-rights';
import { OffsetAdmin } from './offsets';
import type { SwitchPlan } from './placement/plan-switches';
import { switchPlan, type SwitchGoal } from './placement/switch-plan';
import { RetentionAdmin } from './retention/retention';
import { StopAdmin } from './stop-admin';
import type { StopOptions, StopRisk } from './stop-risks';
import { StaticTopicAdmin } from './static-topics/static-topics';
import { TopicAdmin } from './topics';
import { trafficOf, type TopicTraffic, type TrafficOptions } from './traffic';
import { trackMessage } from './tracking/track-message';
import type { MessageTrack } from './tracking/whereabouts';
import { ClusterViews } from './views/cluster-views';
import { MessageSearch } from './views/message-search';
import { Reachability } from './views/reachability';
import { registeredClusters } from './views/registered-clusters';

const PREVIEW_BYTES = 256;

/** Options of {@link Admin}. */
export interface AdminOptions extends ClientOptions {
  /** Controller addresses, `host:port;host:port`. Default: discovered from the brokers' configuration. */
  readonly controllers?: string;
  /**
   * Hides the brokers, routes and replica groups of the other clusters that share the name servers or controllers.
   * Default: all clusters are visible.
   */
  readonly cluster?: string | undefined;
  /** Replaces `credentials` in a server, whose signatures must not be reusable. @internal */
  readonly sign?: Sign | undefined;
}

/**
 * Cluster administration, grouped by subject, with shortcuts for common calls. Methods reject with ClientError
 * REQUEST_FAILED on an error response, and with RemotingError if a node is unreachable.
 * @example
 * const admin = new Admin({ nameServers: '127.0.0.1:9876' });
 * console.log(await admin.topics.list());
 * await admin.stop();
 * @source DefaultMQAdminExt
 */
export class Admin {
  readonly topics: TopicAdmin;
  readonly staticTopics: StaticTopicAdmin;
  readonly liteTopics: LiteTopicAdmin;
  readonly retention: RetentionAdmin;
  readonly groups: GroupAdmin;
  readonly lag: LagAdmin = new LagAdmin(this, () => this.session.host);
  readonly offsets: OffsetAdmin = new OffsetAdmin(this);
  readonly messages: MessageAdmin;
  readonly deadLetters: DeadLetterAdmin;
  readonly brokers: BrokerAdmin;
  readonly containers: ContainerAdmin;
  readonly nameServers: NameServerAdmin;
  readonly controllers: ControllerAdmin;
  readonly access: AccessAdmin;
  /** @internal */
  readonly rights: OwnRights;
  readonly views: ClusterViews;
  readonly search: MessageSearch;
  /** For lists that show only the start of each body: no more than 256 bytes of it are decompressed. */
  readonly previews: { readonly search: MessageSearch; readonly deadLetters: Pick<DeadLetterAdmin, 'read'> };
  private readonly stopping: StopAdmin;
  private readonly session: Session;
  private readonly rpc: AdminRpc;

  /** @throws ClientError NO_NAME_SERVER when neither name servers nor controllers are given */
  constructor(private readonly options: AdminOptions) {
    this.session = new Session(options, !options?.controllers);
    if (options.sign !== undefined) this.session.remoting.signWith(options.sign);
    if (options.cluster !== undefined) this.session.limitTo(options.cluster);

    this.rpc = new AdminRpc(this.session, options.cluster);
    this.topics = new TopicAdmin(this.rpc);
    this.staticTopics = new StaticTopicAdmin(this.rpc, this.topics);
    this.liteTopics = new LiteTopicAdmin(this.rpc);
    this.retention = new RetentionAdmin(this.rpc);
    this.groups = new GroupAdmin(this.rpc);
    this.messages = new MessageAdmin(this.rpc);
    this.deadLetters = new DeadLetterAdmin(this.session, this.messages, this.groups);
    this.brokers = new BrokerAdmin(this.rpc);
    this.containers = new ContainerAdmin(this.rpc);
    this.nameServers = new NameServerAdmin(this.rpc);
    this.controllers = new ControllerAdmin(this.rpc, options.controllers ?? '');
    this.access = new AccessAdmin(this.rpc);
    this.rights = new OwnRights(this, this.rpc);

    const reach = new Reachability(this, this.session.host);
    this.views = new ClusterViews(this, reach);
    this.search = new MessageSearch(this.messages, reach);
    const previews = new MessageAdmin(this.rpc, PREVIEW_BYTES);
    this.previews = {
      search: new MessageSearch(previews, reach),
      deadLetters: new DeadLetterAdmin(this.session, previews, this.groups),
    };
    this.stopping = new StopAdmin(this.rpc, this.controllers);
  }

  /** Prepares to send the lines of an export to a topic. @throws ClientError NO_ROUTE @internal */
  importerFor(topic: string): Promise<TopicImporter> {
    return TopicImporter.open(this.session, topic, () => this.messages.keyRefusal(topic));
  }

  /** Calls `stop` at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** Closes all connections. */
  stop(): Promise<void> {
    return this.session.stop();
  }

  /** Fetches the registered brokers and clusters from one name server. */
  clusterInfo(): Promise<ClusterInfo> {
    return clusterInfo(this.rpc);
  }

  /**
   * Tells where a message is for each consumer group, from offsets, the key index and the online members. It changes
   * nothing. What those cannot tell is `unknown`, with the reason.
   * @param topic the topic in which the message was found. For a retry or a dead letter, its original is tracked.
   * @throws ClientError NO_ROUTE, REQUEST_FAILED
   * @example
   * const [message] = await admin.messages.byId('orders', id, { withHeld: true });
   * console.table((await admin.track('orders', message)).groups);
   */
  track(topic: string, message: Delivery): Promise<MessageTrack> {
    const reach = new Reachability(this, this.session.host);
    return trackMessage({ admin: this, rpc: this.rpc, reach }, topic, message);
  }

  /** Creates or changes a topic on one broker; resolves when its in-sync replicas and the name servers have it. */
  createTopic(brokerAddress: string, topic: string, queues: number): Promise<void> {
    return this.topics.save(brokerAddress, {
      topicName: topic,
      readQueueNums: queues,
      writeQueueNums: queues,
      perm: 6,
    });
  }

  /**
   * Lists the risks of stopping a broker, controller or name server now. An empty list means that it is safe.
   * @throws ClientError, RemotingError if a node needed for the check is unreachable
   */
  stopRisks(address: string, options?: StopOptions): Promise<StopRisk[]> {
    const release = this.session.host.keepAlive?.();
    return this.stopping.risks(address, options).finally(release);
  }

  /** Begins a change of topics that keeps their consumer groups from skipping messages at new brokers. @internal */
  topicExpansion(): TopicExpansion {
    return new TopicExpansion(this, this.rpc);
  }

  /** Begins a change of queue counts that hides no message. @internal */
  queueResize(options: ResizeOptions): QueueResize {
    return new QueueResize(this, this.topicExpansion(), options);
  }

  /** The replica groups that requests to all masters have left out since the last call. @internal */
  takeSkippedGroups(): string[] {
    const names = [...this.rpc.skippedGroups];
    this.rpc.skippedGroups.clear();
    return names;
  }

  /** Finds the replica groups that a change of a whole cluster would miss now. @internal */
  coverageOf(cluster: string): Promise<ClusterCoverage> {
    return coverageOf(this.rpc, cluster);
  }

  /** What the replica group of a BatonMQ broker still owes to consumers. @internal */
  owedMessagesOf(address: string): Promise<Owed> {
    return owedMessagesOf(this.rpc, address);
  }

  /** Begins the wait for the brokers of one change. @internal */
  brokerWait(announce: (obstacle: Obstacle) => void): BrokerWait {
    return new BrokerWait(this.rpc, announce);
  }

  /** The broker names of each cluster, according to all name servers that respond. @internal */
  registeredClusters(): Promise<Map<string, Set<string>>> {
    return registeredClusters(this, new Reachability(this, this.session.host));
  }

  /**
   * Runs `doctor` for each cluster in turn, with its own controllers and proxies.
   * @returns one report without a name, unless there are several clusters
   * @throws ClientError BAD_OPTION if there are several, and none of them uses the given `controllers`
   */
  doctorByCluster(options: DoctorOptions = {}): Promise<ClusterReport[]> {
    const open = (scope: Partial<AdminOptions>): Admin => new Admin({ ...this.options, ...scope });
    return diagnoseEach({ admin: this, controllers: this.options.controllers, open }, options);
  }

  /**
   * Checks the health of one cluster: if there are several, set the option `cluster`, or call `doctorByCluster`.
   * Unreachable nodes, and checks that could not run, are findings instead of errors.
   */
  doctor(options: DoctorOptions = {}): Promise<DoctorReport> {
    // In a total outage, no open connection keeps the process alive between snapshots.
    const release = this.session.host.keepAlive?.();
    return diagnose(this, this.session, options).finally(release);
  }

  /** Lists message rates and lag, one row per topic and consumer group. */
  traffic(options: TrafficOptions = {}): Promise<TopicTraffic[]> {
    return trafficOf(this, options);
  }

  /**
   * Merges the topic and consumer group configurations of the selected masters. If they differ, the result has the
   * topic configuration with the most write queues, and the group configuration of the last master.
   */
  exportMetadata(selector: BrokerSelector, options: MetadataExportOptions = {}): Promise<MetadataExport> {
    return exportMetadata(this, selector, options);
  }

  /** Reports what each replica would lose in an unclean election. Needs BatonMQ controllers. */
  electionImpact(brokerName: string): Promise<ElectionImpact> {
    return electionImpact(this, brokerName);
  }

  /** Delivers a stored message to one online consumer. @returns its ConsumeMessageDirectlyResult */
  async redeliver(message: Delivery, group: string, clientId: string): Promise<unknown> {
    const [master] = await this.brokers.masters({ brokerName: message.brokerName || undefined });
    // Brokers read only the commit log offset from this id, so its address part stays zero.
    const offsetId = message.physicalOffset.toString(16).toUpperCase().padStart(32, '0');
    return this.groups.consumeDirectly(master?.address ?? '', group, clientId, offsetId, message.topic);
  }

  /** Whether this name server has a route for the topic. */
  async hasRoute(nameServer: string, topic: string): Promise<boolean> {
    const request = Requests.GetRouteInfoByTopic.request({ topic });
    return (await this.session.invoke(nameServer, request, 5000)).code === ResponseCode.SUCCESS;
  }

  /** Address of the active controller. @throws ClientError NO_LEADER */
  controllerLeader(): Promise<string> {
    return this.controllers.leader();
  }

  /** @returns undefined when the controller does not know the group */
  async replicaGroup(brokerName: string): Promise<ReplicaGroup | undefined> {
    return (await this.controllers.groups([brokerName])).get(brokerName);
  }

  /**
   * Plans the switches that drain a machine or zone, or spread the masters evenly. Perform them with `electMaster`.
   * @throws ClientError NOT_FOUND if no running broker reports the machine or zone; NO_LEADER
   */
  planSwitches(goal: SwitchGoal): Promise<SwitchPlan> {
    return switchPlan(this, goal);
  }

  /** Makes the given replica master (a planned switchover). */
  electMaster(clusterName: string, brokerName: string, brokerId: number): Promise<void> {
    return this.controllers.elect(clusterName, brokerName, brokerId);
  }
}
