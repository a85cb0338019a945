import type { Publishers } from '@batonmq/auth/internals';
import type { ReplicaGroup, ReplicationService } from '@batonmq/broker-ha';
import { MessageStore } from '@batonmq/broker-store';
import { maskBadSectors, requireKnownFormat } from '@batonmq/broker-store/internals';
import { brokerAddresses, defaultsOf, storePaths, type AnySchema, type ConfigSchema } from '@batonmq/config';
import { codeOf, type Cancel, type Host, type Lifecycle } from '@batonmq/host';
import { MetricRegistry } from '@batonmq/metrics';
import { standardRequests, type RequestCatalog } from '@batonmq/protocol';
import { internalAddressFallback } from '@batonmq/protocol/internals';
import { RemotingClient, RequestRouter } from '@batonmq/remoting';
import { clientMemoryOf } from '@batonmq/remoting/internals';
import { BrokerError } from '../errors';
import { StateRuntime } from '../state/state-runtime';
import { ClientRegistry } from './clients/client-registry';
import { groupNotifier } from './clients/notify-group';
import { PopSubscriptions } from './clients/pop-subscriptions';
import { SubscriptionGroups } from './groups/subscription-groups';
import { QueueLocks } from './locks/queue-locks';
import { JsonFile } from './metadata/json-file';
import { LOST_TABLES_HINT, hasLostTables } from './metadata/lost-tables';
import { Metadata } from './metadata/metadata';
import { MetadataApplier } from './metadata/metadata-applier';
import { MetadataLog } from './metadata/metadata-log';
import { SealedFile, unseal } from './metadata/sealed-file';
import { SnapshotServer } from './metadata/snapshot-server';
import { LostOffsets } from './offsets/lost-offsets';
import { OffsetChanges } from './offsets/offset-changes';
import { SlaveCommits } from './offsets/slave-commits';
import { Tables } from './metadata/tables';
import { ConsumerOffsets } from './offsets/consumer-offsets';
import { MessageFilters } from './filters/message-filters';
import { LoadWaits } from './read/load-waits';
import { NameServerRegistration } from './registration/name-server-registration';
import { builtInTopics } from './topics/built-in-topics';
import { hasBatchQueues } from './topics/topic-config';
import { TopicTable } from './topics/topic-table';
import { Rates } from './traffic/rates';
import { Traffic } from './traffic/traffic';
import { AckWaiter } from './write/ack-waiter';
import { Admission } from './admission/admission';
import { MetadataSync } from './sync/metadata-sync';
import { storeOptions } from './storage/engine-options';
import { ConsumeHooks } from './hooks/consume-hooks';
import type { MessageHooks } from './hooks/message-hooks';
import { SendHooks } from './hooks/send-hooks';
import type { BrokerSettings } from './settings';
import { ConsumerLag } from './offsets/consumer-lag';
import { Symptoms } from './symptoms/symptoms';
import { TimerSources } from './storage/timer-sources';
import type { PopRedrive } from './write/pop-redrive';
import { PutHooks } from './write/put-hooks';
import { Checkpointer } from './storage/checkpointer';
import { DamagedQueues } from './storage/damaged-queue';
import { discardLogIfDue } from './storage/discard-log';
import { Queues } from './read/queues';
import { replicaGroupOf } from './role/replica-group';
import { Budgets } from './limits/budgets';
import { TableLimits } from './limits/table-limits';
import { Tenants } from './limits/tenants';
import { TimeSlices } from './limits/time-slices';
import type { PopLookup } from './read/pop-lookup';
import { RejoinHold } from './role/rejoin-hold';
import { BrokerRole } from './role/role';
import { RuntimeInfo } from './metrics/runtime-info';
import { BrokerProperties } from './write/broker-properties';
import { InternalProducer } from './write/internal-producer';
import { InternalAddresses } from './network/internal-addresses';
import { resolveReplicaNames } from './network/replica-names';
import { trackStoreHost } from './network/store-host';
import { waitForFlush } from './write/wait-for-flush';

const EXPIRE_CLIENTS_MS = 10_000;

/**
 * The state that capabilities share (store, role, metadata tables, clients, replication) and the extension points that
 * they register with. A component belongs here if at least two capabilities need it. Capabilities outside this project
 * see only `CapabilityContext`.
 */
export class BrokerCore implements Lifecycle {
  readonly host: Host;
  /** The live configuration, updated in place. Read values on use. */
  readonly config: BrokerSettings;
  readonly store: MessageStore;
  readonly role = new BrokerRole();
  readonly rejoinHold: RejoinHold;
  /** Persists the topic, group and offset tables. */
  readonly tables: Tables;
  /** The tables that are replicated through the commit log. Capabilities can add their own. */
  readonly metadata: Metadata;
  /** Changes those tables. */
  readonly metadataLog: MetadataLog;
  readonly metadataApplier: MetadataApplier;
  readonly snapshots: SnapshotServer;
  readonly topics: TopicTable;
  readonly groups: SubscriptionGroups;
  readonly offsets: ConsumerOffsets;
  readonly offsetChanges: OffsetChanges;
  readonly slaveCommits: SlaveCommits;
  readonly lostOffsets: LostOffsets;
  /** Tells who sent a request. */
  readonly tenants = new Tenants();
  /** Charges users for the memory that is held for them. */
  readonly budgets: Budgets;
  /** Charges users for the topics, groups, offsets and LMQs that they create. */
  readonly limits: TableLimits;
  readonly clients: ClientRegistry;
  readonly popSubscriptions: PopSubscriptions;
  readonly locks: QueueLocks;
  /** Requests to other nodes. */
  readonly remoting: RemotingClient;
  readonly group: ReplicaGroup;
  /** Undefined outside controller mode. */
  readonly replication: ReplicationService | undefined;
  /** Decides whether writes are accepted and when they are acknowledged. */
  readonly acks: AckWaiter;
  /** Stores messages that the broker itself produces. */
  readonly internalProducer: InternalProducer;
  readonly brokerProperties: BrokerProperties;
  readonly registration: NameServerRegistration;
  readonly traffic = new Traffic();
  readonly rates: Rates;
  readonly sendHooks: SendHooks;
  readonly consumeHooks: ConsumeHooks;

  // ---- hooks ----
  /** Request handlers and interceptors. */
  readonly requests = new RequestRouter();
  /** Checks publish permission; undefined if authorization is disabled. */
  publishers: Publishers | undefined;
  /** Tells operators whether a popped message is acknowledged. Set by the pop capability. */
  popLookup: PopLookup | undefined;
  /** Returns dead letters to groups that pop. Set by the pop capability. */
  popRedrive: PopRedrive | undefined;
  /** What consumer groups have not acknowledged. */
  readonly lag: ConsumerLag = new ConsumerLag(this);
  /** Which timer messages are still pending, for the features that schedule their own. */
  readonly pendingTimers = new TimerSources();
  /** The damaged queues outside the store, for operators. */
  readonly damagedQueues = new DamagedQueues();
  /** Hooks that validate or redirect a message before it is stored. */
  readonly putHooks = new PutHooks();
  /** The progress that slaves sync from their master. */
  readonly metadataSync: MetadataSync;
  /** What a replica must have before it joins the SyncStateSet. */
  readonly admission: Admission;
  /** The consumer read path. Unlike `store`, it includes other sources such as compacted queues. */
  readonly queues: Queues;
  readonly loadWaits: LoadWaits;
  /** Periodically saves state that must not get ahead of the durable log. */
  readonly checkpointer: Checkpointer;
  /** Runs the state machines of the features that derive their state from the log. */
  readonly state: StateRuntime;
  /** Filter compilers, by expression type. */
  readonly filters = new MessageFilters();
  /** The metrics registry. */
  readonly metrics = new MetricRegistry();
  /** The entries of the GET_BROKER_RUNTIME_INFO response. */
  readonly runtimeInfo = new RuntimeInfo();
  /** Failing sends and waiting work, for `doctor` and the alerts. */
  readonly symptoms: Symptoms;

  /** Set before `start` to discard the commit log, none of which the master has. */
  isLogExpired = false;
  /** With `isLogExpired`: the offset from which that log had pending work. */
  expiredLogHeldFrom = 0;

  private isLoaded = false;
  private cancelReplicaNames: Cancel = () => {};
  private cancelStoreHost: Cancel = () => {};
  private cancelExpiry: Cancel = () => {};

  /** @throws BrokerError BAD_CONFIG; StoreError BAD_OPTION */
  constructor(
    given: Host,
    config: BrokerSettings,
    /** The standard requests and those that the capabilities declare. */
    readonly catalog: RequestCatalog = standardRequests,
    /** The keys that the capabilities add to RocketMQ's. */
    readonly extraKeys: readonly AnySchema[] = [],
    { sendHooks = [], consumeHooks = [] }: MessageHooks = {},
  ) {
    this.requests.declare(catalog.values());
    this.config = { ...config };
    this.rejoinHold = new RejoinHold(this.config);
    const files = config.enableControllerMode ? maskBadSectors(given.files, given.log) : given.files;
    const host = { ...given, files };
    this.host = host;
    const { clock } = host;
    const tables = new Tables(host, storePaths(config).config);
    this.tables = tables;
    this.offsets = config.enableLmq
      ? new ConsumerOffsets(host, tables.file('lmqConsumerOffset.json'), tables.file('consumerOffset.json'))
      : new ConsumerOffsets(host, tables.file('consumerOffset.json'));
    this.store = new MessageStore(host, {
      ...storeOptions(config, host.machine.address),
      isBatchTopic: (topic) => hasBatchQueues(this.topics.get(topic)),
      isLiteTopic: (topic) => this.topics.get(topic)?.attributes['message.type'] === 'LITE',
    });
    this.rates = new Rates(host, this.traffic);
    this.budgets = new Budgets(host, this.tenants, catalog);
    this.sendHooks = new SendHooks(host, this.tenants, sendHooks);
    this.consumeHooks = new ConsumeHooks(host, this.tenants, consumeHooks);
    this.loadWaits = new LoadWaits(host, this.store.reads, (request) => this.budgets.holderOf(request));
    this.queues = new Queues(
      host.timers,
      this.store,
      (topic) => this.topics.deletedAt(topic),
      (request) => this.budgets.holderOf(request),
    );
    this.popSubscriptions = new PopSubscriptions(host, (group) => this.clients.reportedGroup(group)?.subscriptions);
    this.clients = new ClientRegistry(clock, groupNotifier(host, this), this.config);
    this.locks = new QueueLocks(host);
    const fallback = internalAddressFallback(host.timers, (address) => internalAddresses.lookup(address));
    this.remoting = new RemotingClient(host, { fallback, requestBudget: clientMemoryOf(host).output });
    const internalAddresses: InternalAddresses = new InternalAddresses(this);
    this.admission = new Admission(this);
    const { group, replication } = replicaGroupOf(host, this.config, this.store, this.remoting);
    this.group = group;
    this.replication = replication;
    this.state = new StateRuntime(this, `${storePaths(config).config}/state`);
    this.runtimeInfo.add(() => this.state.replays());
    this.metadata = new Metadata(host, tables);
    this.metadataLog = new MetadataLog(this);
    this.metadataApplier = new MetadataApplier(this);
    this.snapshots = new SnapshotServer(host, this.metadata, this.store.format);
    this.topics = new TopicTable(this, builtInTopics(this.config), config.enableLmq, this.store.topicDirectories);
    this.groups = new SubscriptionGroups(this, this.config);
    this.offsetChanges = new OffsetChanges(this);
    this.limits = new TableLimits(this);
    this.acks = new AckWaiter({
      canAccept: () => group.canAccept(),
      cutOffReason: () => group.cutOffReason?.(),
      whenDurable: (endOffset, done) => waitForFlush(this, endOffset, done),
      whenReplicated: (endOffset, done) => group.onReplicated(endOffset, done),
    });
    this.brokerProperties = new BrokerProperties(this.config, host);
    this.internalProducer = new InternalProducer(this);
    const { haAddress: haServerAddr } = brokerAddresses(config);
    const present = this.config;
    this.registration = new NameServerRegistration(
      host,
      this.remoting,
      {
        ...config,
        namesrvAddr: config.namesrvAddr ?? '',
        get brokerAddr() {
          return brokerAddresses(present).address;
        },
        haServerAddr,
        get brokerPermission() {
          return present.brokerPermission;
        },
      },
      this.role,
      this.topics,
      (haAddress, masterAddress) => {
        internalAddresses.master = { address: masterAddress, haAddress };
        group.setHaAddress(haAddress, masterAddress);
      },
    );
    this.topics.onChanged((changed) => {
      // Only the master registers topic changes.
      if (!this.role.isMaster) return;
      if (changed.length > 0) this.registration.topicsChanged();
      else this.registration.registerNow();
    });
    this.metadataSync = new MetadataSync(this);
    this.checkpointer = new Checkpointer(host, this.store);
    this.slaveCommits = new SlaveCommits(this, this.file('slaveCommits.json'));
    this.lostOffsets = new LostOffsets(this);
    this.symptoms = new Symptoms(this);
  }

  /** Returns a live view of a capability's keys, with defaults for those not configured. */
  settings<T>(keys: ConfigSchema<T>): Readonly<T> {
    const defaults = defaultsOf(keys, this.host.machine) as Record<string, unknown>;
    const config = this.config as Record<string, unknown>;
    for (const key of Object.keys(defaults)) if (!(key in config)) config[key] = defaults[key];
    return this.config as unknown as T;
  }

  /** Returns one of RocketMQ's `config/*.json` files. For small tables: every write replaces the file. */
  file(name: string): JsonFile {
    return new JsonFile(this.host, `${storePaths(this.config).config}/${name}`);
  }

  /** Like `file`, for the rows of a metadata table: damage is repaired instead of reaching the other replicas. */
  sealedFile(name: string): SealedFile {
    return new SealedFile(this.host, `${this.tables.directory}/${name}`);
  }

  /**
   * Loads the metadata and starts the store, which rejects writes until this broker is master.
   * @throws StoreError; BrokerError METADATA_UNREADABLE
   */
  async start(): Promise<void> {
    const paths = storePaths(this.config);
    // The identity check may already repair a file.
    requireKnownFormat(this.host.files, paths.root);
    try {
      this.replication?.checkIdentity();
    } catch (error) {
      if (codeOf(error) === 'HA_IDENTITY_MISMATCH') await this.replication?.reportForeignStore();
      throw error;
    }
    await this.store.takeLock();
    if (this.replication !== undefined && this.host.files.stat(paths.epochFile)?.kind === 'directory') {
      throw new BrokerError(
        'BAD_CONFIG',
        `expected storePathEpochFile to name a file, found the directory ${paths.epochFile}`,
        {
          hint: `set storePathEpochFile=${paths.epochFile}/epochFileCheckpoint`,
        },
      );
    }
    if ((this.config.storePathEpochFile ?? paths.epochFile) !== paths.epochFile) {
      this.host.log.warn(
        { path: paths.epochFile },
        'storePathEpochFile names a directory of the store; using the default',
      );
    }
    await discardLogIfDue(this.host, paths, {
      isExpired: this.isLogExpired,
      heldFrom: this.expiredLogHeldFrom,
      reservedHours: this.config.fileReservedTime,
      wasJavas: this.store.wasJavas,
    });
    // A classic slave can receive records before it has any table.
    const mayLead = this.config.enableControllerMode || this.config.brokerRole !== 'SLAVE';
    if (mayLead && this.store.wasOurs && hasLostTables(this.host.files, paths)) {
      throw new BrokerError('METADATA_UNREADABLE', `${paths.config} has no topics.json, but the store has had topics`, {
        hint: LOST_TABLES_HINT,
      });
    }
    const sealed = [this.tables.directory, paths.compaction];
    if (!this.store.wasOurs) for (const directory of sealed) unseal(this.host, directory, this.store.wasJavas);
    this.lostOffsets.detect();
    this.tables.open();
    // Topics come first: store recovery needs their queue types.
    this.metadata.load();
    this.topics.load();
    const deletions = this.topics.tombstones.table.confirmed;
    await this.store.load(deletions);
    const { log } = this.store;
    this.metadata.limitTo(log.maxOffset());
    // A crash may have left the queue files of deleted topics.
    for (const [topic, logOffset] of deletions) {
      if (logOffset > log.minOffset()) this.store.forgetTopic(topic, logOffset);
    }
    this.replication?.loadEpochs();
    this.groups.load();
    this.offsets.load();
    this.slaveCommits.load();
    this.tables.start();
    this.store.fence(true);
    await this.store.start();
    if (this.store.wasJavas || this.metadata.isForeign) await this.state.importFiles();
    this.cancelStoreHost = await trackStoreHost(this.host, this.store, this.config.brokerIP1);
    this.cancelReplicaNames = resolveReplicaNames(this);
    const rechecks = new TimeSlices(this.host);
    this.cancelExpiry = this.host.timers.every(EXPIRE_CLIENTS_MS, () => {
      this.clients.expire();
      this.popSubscriptions.expire();
      this.clients.removeRevoked(rechecks);
    });
    this.isLoaded = true;
    this.checkpointer.start();
    this.rates.start();
    this.symptoms.start();
  }

  /** Stops the background tasks, saves the metadata (unless it was never loaded), and stops the store. */
  async stop(): Promise<void> {
    this.cancelExpiry();
    this.cancelStoreHost();
    this.cancelReplicaNames();
    this.rates.stop();
    this.symptoms.stop();
    this.checkpointer.stop();
    await this.remoting.stop();
    // After a failed start, the state in memory is not what the files hold.
    if (this.isLoaded) await this.checkpointer.save();
    await this.tables.stop();
    await this.store.stop();
    // Stopping the store flushed the log, so the remaining progress can be saved.
    if (this.isLoaded) await this.checkpointer.save();
  }
}
