import { type DataVersion, sameVersion } from '@batonmq/message';
import { NO_TOPICS } from '@batonmq/protocol';
import { runToCompletion, type Steps } from '@batonmq/host/internals';
import { BrokerGroup, type RegisteredBroker } from './broker-group';
import { isSameBroker, type Caller } from './caller';
import { DisplacedMasters } from './displaced-masters';
import { DEFAULT_BROKER_TIMEOUT_MS, MASTER_ID, type Registration, type TopicRegistration } from './registration';
import { applyDelta } from './topic-delta';
import { type QueueEntry, inSteps, TOPICS_PER_STEP, TopicTable } from './topic-table';

/** Called in the middle of a route table update, so listeners must not read or modify the table. */
export interface RouteTableListener {
  /** The topic's route may have changed or been removed. */
  topicChanged(topic: string): void;
  /** Any route may have changed. */
  allChanged(): void;
  /** Schedules background cleanup. */
  runInBackground(steps: Steps<void>): void;
  minBrokerIdChanged(change: MinBrokerIdChange): void;
}

/** A change of a group's smallest broker id (request 905). */
export interface MinBrokerIdChange {
  readonly brokerName: string;
  readonly receivers: readonly string[];
  readonly minBrokerId: number;
  readonly minBrokerAddr: string;
  readonly haBrokerAddr?: string;
  readonly offlineBrokerAddr?: string;
}

export type RegisterResult =
  | { readonly outcome: 'registered'; readonly master: RegisteredBroker | undefined }
  /** Another broker holds or held the id with a higher epoch. The sender is now unregistered. */
  | { readonly outcome: 'outdated' }
  /** Another running master has the route at the same epoch, and had it first. The sender is now unregistered. */
  | { readonly outcome: 'second-master' }
  /** A single-topic update from an unregistered broker, which would create an incomplete group. Ignored. */
  | { readonly outcome: 'single-topic' }
  /** The address is registered from another machine, or the epoch is implausible. Ignored. */
  | { readonly outcome: 'untrusted'; readonly why: string };

export type UnregisterResult = 'removed' | 'unknown' | 'untrusted';

export interface RegisterOptions {
  /** Topics that the registration does not name are removed (deleteTopicWithBrokerRegistration). */
  readonly deleteUnnamedTopics?: boolean;
}

/** The broker to unregister, identified by address. The name is used only if the cluster is omitted. */
export interface BrokerIdentity {
  readonly clusterName?: string | undefined;
  readonly brokerName: string;
  readonly brokerAddr: string;
}

/** How long a departed master's epoch fences older masters. By then they have learned of the election. */
const EPOCH_MEMORY_MS = 30_000;

/** An epoch grows by one with each election. */
const LARGEST_EPOCH_STEP = 1_000_000;

const keyOf = (cluster: string, address: string): string => `${cluster}\u0000${address}`;

/**
 * The registered brokers and topics, and the rules for updating them. Synchronous and without I/O: callers pass the
 * time, in monotonic ms.
 * @source RouteInfoManager; namesrv.md 4, 6, 8
 */
export class RouteTable {
  private readonly groups = new Map<string, BrokerGroup>();
  private readonly clusters = new Map<string, Set<string>>();
  private readonly brokers = new Map<string, RegisteredBroker>();
  readonly topics: TopicTable;
  readonly displacedMasters = new DisplacedMasters();

  constructor(private readonly listener: RouteTableListener) {
    this.topics = new TopicTable(
      (topic) => listener.topicChanged(topic),
      () => listener.allChanged(),
    );
  }

  /**
   * Applies or rejects a registration. The first step registers the broker, and each step applies a few thousand
   * topics. Registrations of one group must not overlap.
   */
  *register(from: Registration, caller: Caller, nowMs: number, options: RegisterOptions = {}): Steps<RegisterResult> {
    const known = this.groups.get(from.brokerName);
    const previous = this.brokers.get(keyOf(from.clusterName, from.brokerAddr));
    const why = rejectionReason(known, previous, from, caller);
    if (why !== undefined) return { outcome: 'untrusted', why };

    const conflict = known && this.conflictOf(known, from, caller, nowMs);
    if (conflict !== undefined) {
      if (previous !== undefined) this.remove(previous, nowMs);
      if (from.brokerId === MASTER_ID) this.displacedMasters.refused(from, caller, nowMs);
      return { outcome: conflict };
    }
    if (from.delta === undefined && from.table.topics.length === 1 && known?.members.has(from.brokerId) !== true) {
      return { outcome: 'single-topic' };
    }

    const group = known ?? new BrokerGroup(from.brokerName, from.clusterName);
    const holder = group.members.get(from.brokerId)?.address;
    const isFirst = holder === undefined;
    const isNew = isFirst || previous === undefined || !sameVersion(previous.version, from.table.version);
    const before = group.routeFingerprint();
    this.join(group, from, previous, caller, nowMs);

    // An incremental registration keeps the operator's permission overrides on other topics.
    const resetsOverrides = from.delta === undefined ? isNew : holder !== from.brokerAddr;
    if (group.routeFingerprint() !== before) this.topics.touchAll(group);
    if (isTopicOwner(group, from)) {
      yield* this.applyTopics(group, from, resetsOverrides, options.deleteUnnamedTopics === true);
    }

    const master = from.brokerId === MASTER_ID ? undefined : group.members.get(MASTER_ID);
    return { outcome: 'registered', master };
  }

  unregister(who: BrokerIdentity, caller: Caller, nowMs: number): UnregisterResult {
    this.displacedMasters.unregister(who.brokerName, who.brokerAddr, caller);
    const broker =
      who.clusterName === undefined
        ? [...(this.groups.get(who.brokerName)?.members.values() ?? [])].find((one) => one.address === who.brokerAddr)
        : this.brokers.get(keyOf(who.clusterName, who.brokerAddr));
    if (broker === undefined) return 'unknown';
    // The same machine is not enough here: a broker that cannot use its connection is removed when that closes.
    if (caller.connection !== broker.connection) return 'untrusted';
    this.remove(broker, nowMs);
    return 'removed';
  }

  /** Removes and returns the brokers last seen on this connection. */
  connectionLost(connection: number, nowMs: number): RegisteredBroker[] {
    this.displacedMasters.connectionLost(connection);
    const lost = [...this.brokers.values()].filter((broker) => broker.connection === connection);
    for (const broker of lost) this.remove(broker, nowMs);
    return lost;
  }

  /** Removes and returns the brokers whose heartbeat timed out. */
  expire(nowMs: number): RegisteredBroker[] {
    this.displacedMasters.expire(nowMs);
    const silent = [...this.brokers.values()].filter((broker) => broker.lastSeenMs + broker.timeoutMs < nowMs);
    for (const broker of silent) this.remove(broker, nowMs);
    return silent;
  }

  /**
   * Records a heartbeat (322 or 904).
   * @returns the broker's registered data version; undefined if it is not registered
   */
  recordHeartbeat(clusterName: string, address: string, caller: Caller, nowMs: number): DataVersion | undefined {
    const broker = this.brokers.get(keyOf(clusterName, address));
    if (broker === undefined) return undefined;
    // A spoofed heartbeat could keep a dead broker in the routes, or remove a live one when its connection closes.
    if (!isSameBroker(caller, broker)) return broker.version;
    broker.lastSeenMs = nowMs;
    // A broker that reconnected is alive on its new connection, even before it registers there (late-close-deposes).
    broker.connection = Math.max(broker.connection, caller.connection);
    return broker.version;
  }

  /** 217: adds the queues of one topic; those of groups that are not registered are left out. */
  registerTopic(
    topic: string,
    queues: readonly { brokerName: string; queue: Omit<TopicRegistration, 'topic'> }[],
  ): void {
    for (const { brokerName, queue } of queues) {
      const group = this.groups.get(brokerName);
      if (group === undefined) continue;
      this.topics.put(group, { ...queue, topic }, undefined);
      group.topicsVersion = NO_TOPICS;
    }
  }

  /**
   * Deletes a topic's route (216).
   * @param clusterName restricts the deletion to this cluster
   */
  deleteTopic(topic: string, clusterName?: string): void {
    const names = clusterName === undefined ? undefined : this.clusters.get(clusterName);
    for (const entry of this.topics.entries(topic)) {
      const { name } = entry.group;
      if (clusterName !== undefined && names?.has(name) !== true) continue;
      // Force a full registration, so that a broker that still has the topic restores it, as in RocketMQ.
      if (!entry.group.deletedTopics.has(topic)) entry.group.topicsVersion = NO_TOPICS;
      this.topics.remove(entry.group, topic);
    }
  }

  /** 205 (`writable` false) and 327 (true). @returns the number of topics touched; 0 for an unknown name */
  setWritable(brokerName: string, writable: boolean): number {
    const group = this.groups.get(brokerName);
    return group === undefined ? 0 : this.topics.overridePerm(group, writable);
  }

  group(brokerName: string): BrokerGroup | undefined {
    return this.groups.get(brokerName);
  }

  allGroups(): IterableIterator<BrokerGroup> {
    return this.groups.values();
  }

  allClusters(): ReadonlyMap<string, ReadonlySet<string>> {
    return this.clusters;
  }

  queuesOf(topic: string): readonly QueueEntry[] {
    return this.topics.entries(topic);
  }

  get brokerCount(): number {
    return this.brokers.size;
  }

  hasBrokerOn(connection: number): boolean {
    for (const broker of this.brokers.values()) if (broker.connection === connection) return true;
    return false;
  }

  /** Why the sender may not have the id that it asks for; undefined if it may. */
  private conflictOf(
    group: BrokerGroup,
    from: Registration,
    caller: Caller,
    nowMs: number,
  ): 'outdated' | 'second-master' | undefined {
    if (this.isOutdated(group, from, nowMs)) return 'outdated';
    const hasEqualEpoch = rivalOf(group, from)?.version.stateVersion === from.table.version.stateVersion;
    return hasEqualEpoch && this.displacedMasters.mustYield(from, caller) ? 'second-master' : undefined;
  }

  /**
   * The higher epoch wins, regardless of registration order (two-masters-in-route). RocketMQ compares only with the
   * current holder of the id, so it accepts a stale master just after the real one disconnects. Here the last master's
   * epoch is remembered for a while. Epoch 0, used without a controller, is exempt from that.
   */
  private isOutdated(group: BrokerGroup, from: Registration, nowMs: number): boolean {
    const epoch = from.table.version.stateVersion;
    const holder = group.members.get(from.brokerId);
    if (holder?.address === from.brokerAddr) return false;
    if (holder !== undefined && holder.version.stateVersion > epoch) return true;
    const isRemembered = group.members.has(MASTER_ID) || nowMs < group.masterLeftMs + EPOCH_MEMORY_MS;
    return from.brokerId === MASTER_ID && epoch > 0 && epoch < group.masterEpoch && isRemembered;
  }

  private join(
    group: BrokerGroup,
    from: Registration,
    previous: RegisteredBroker | undefined,
    caller: Caller,
    nowMs: number,
  ): void {
    const rival = rivalOf(group, from);
    if (rival !== undefined) this.displacedMasters.replaced(rival, from, caller);
    this.displacedMasters.forget(from.brokerName, from.brokerAddr);

    const smallestBefore = group.smallestId();
    this.groups.set(group.name, group);
    this.addToCluster(from.clusterName, group.name);
    group.enableActingMaster = from.enableActingMaster ?? false;
    group.zoneName = from.zoneName;

    const broker: RegisteredBroker = {
      clusterName: from.clusterName,
      group,
      brokerId: from.brokerId,
      address: from.brokerAddr,
      haAddress: from.haServerAddr,
      version: from.table.version,
      timeoutMs: from.heartbeatTimeoutMs ?? DEFAULT_BROKER_TIMEOUT_MS,
      filterServers: from.table.filterServers ?? previous?.filterServers ?? [],
      lastSeenMs: nowMs,
      connection: Math.max(caller.connection, previous?.connection ?? 0),
      host: caller.host,
    };

    if (previous !== undefined && previous.group !== group) this.remove(previous, nowMs);
    for (const [id, member] of [...group.members]) {
      // Remove this broker's old id, and unregister the previous holder of the new one.
      if (id !== from.brokerId && member.address !== from.brokerAddr) continue;
      group.members.delete(id);
      this.brokers.delete(keyOf(member.clusterName, member.address));
    }

    group.members.set(from.brokerId, broker);
    this.brokers.set(keyOf(from.clusterName, from.brokerAddr), broker);
    if (from.brokerId === MASTER_ID) group.masterEpoch = from.table.version.stateVersion;
    if (smallestBefore !== undefined && from.brokerId < smallestBefore) this.announceSmaller(broker);
  }

  private *applyTopics(group: BrokerGroup, from: Registration, isNew: boolean, deleteUnnamed: boolean): Steps<void> {
    const { topics, mappings, version } = from.table;
    if (isNew) this.topics.dropOverrides(group);
    if (from.delta !== undefined) return yield* applyDelta(this.topics, group, from.table, from.delta, deleteUnnamed);
    group.topicsVersion = NO_TOPICS;
    yield* inSteps(topics, (topic) => {
      // The group may have been removed between steps.
      if (!group.isGone) this.topics.put(group, topic, version);
    });
    yield* inSteps(mappings, (mapping) => {
      if (isNew || group.topics.get(mapping.topic)?.mapping === undefined) {
        this.topics.setMapping(group, mapping.topic, mapping);
      }
    });
    if (deleteUnnamed && mappings.length === 0) yield* this.topics.removeUnnamed(group, version);
  }

  private remove(broker: RegisteredBroker, nowMs: number): void {
    const { group, brokerId } = broker;
    if (brokerId === MASTER_ID) group.masterLeftMs = nowMs;
    this.brokers.delete(keyOf(broker.clusterName, broker.address));
    const smallestBefore = group.smallestId();
    if (group.members.get(brokerId) === broker) group.members.delete(brokerId);
    if (brokerId === MASTER_ID) this.restorePredecessor(broker);
    if (group.members.size === 0) {
      this.removeGroup(group);
      return;
    }
    this.topics.touchAll(group);
    if (brokerId === smallestBefore && group.enableActingMaster) this.announceLeft(broker);
  }

  /** Without this, a second master that stops would leave the group without a route until the first one registers. */
  private restorePredecessor(gone: RegisteredBroker): void {
    const { group } = gone;
    const former = this.displacedMasters.predecessorOf(gone);
    if (former === undefined || this.brokers.has(keyOf(former.clusterName, former.address))) return;
    this.displacedMasters.forget(group.name, former.address);

    const master = { ...former, group };
    group.members.set(MASTER_ID, master);
    this.brokers.set(keyOf(master.clusterName, master.address), master);
    // The second master has overwritten topics, so the next registration must have all of them.
    group.topicsVersion = NO_TOPICS;
  }

  private removeGroup(group: BrokerGroup): void {
    this.groups.delete(group.name);
    if (group.topics.size > TOPICS_PER_STEP) {
      this.listener.allChanged();
      this.listener.runInBackground(this.topics.removeAll(group));
    } else {
      runToCompletion(this.topics.removeAll(group));
    }
    for (const [cluster, names] of [...this.clusters]) {
      if (names.delete(group.name) && names.size === 0) this.clusters.delete(cluster);
    }
  }

  private addToCluster(cluster: string, brokerName: string): void {
    this.clusters.getOrInsertComputed(cluster, () => new Set()).add(brokerName);
  }

  private announceSmaller(newest: RegisteredBroker): void {
    const { group } = newest;
    const others = [...group.members.values()].filter((member) => member !== newest);
    this.listener.minBrokerIdChanged({
      brokerName: group.name,
      receivers: (others.length === 0 ? [newest] : others).map((member) => member.address),
      minBrokerId: newest.brokerId,
      minBrokerAddr: newest.address,
      haBrokerAddr: newest.haAddress,
    });
  }

  private announceLeft(gone: RegisteredBroker): void {
    const { group } = gone;
    const smallest = group.members.get(group.smallestId() as number) as RegisteredBroker;
    this.listener.minBrokerIdChanged({
      brokerName: group.name,
      receivers: [...group.members.values()].map((member) => member.address),
      minBrokerId: smallest.brokerId,
      minBrokerAddr: smallest.address,
      offlineBrokerAddr: gone.address,
    });
  }
}

/** The master whose route a registration asks for; undefined if there is none, or if that is the sender. */
function rivalOf(group: BrokerGroup, from: Registration): RegisteredBroker | undefined {
  const master = from.brokerId === MASTER_ID ? group.members.get(MASTER_ID) : undefined;
  return master?.address === from.brokerAddr ? undefined : master;
}

/** The master defines the group's topics; without one, the 5.x slave with the smallest id does. */
function isTopicOwner(group: BrokerGroup, from: Registration): boolean {
  if (from.brokerId === MASTER_ID) return true;
  return from.enableActingMaster !== undefined && group.smallestId() === from.brokerId;
}

/** Returns why a registration is untrusted (address registered from another machine, implausible epoch), if it is. */
function rejectionReason(
  group: BrokerGroup | undefined,
  previous: RegisteredBroker | undefined,
  from: Registration,
  caller: Caller,
): string | undefined {
  const holder = previous ?? [...(group?.members.values() ?? [])].find((member) => member.address === from.brokerAddr);
  if (holder !== undefined && !isSameBroker(caller, holder)) {
    return `${from.brokerAddr} is registered and connected from ${holder.host}`;
  }
  const last = group?.masterEpoch ?? 0;
  const { stateVersion } = from.table.version;
  if (last === 0 || stateVersion <= last + LARGEST_EPOCH_STEP) return undefined;
  return `epoch ${stateVersion} after ${last}`;
}
