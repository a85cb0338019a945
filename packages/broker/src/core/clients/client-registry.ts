import type { Principal } from '@batonmq/auth';
import type { Clock } from '@batonmq/host';
import { ChurnMap, ChurnSet } from '@batonmq/host/internals';
import {
  Requests,
  canonicalFilter,
  type SubscriptionData,
  type ConsumerData,
  type HeartbeatData,
} from '@batonmq/protocol';
import type { Peer, RemotingCommand } from '@batonmq/remoting';
import { commandOf, retainedBytes, type Payer, type Reservation } from '@batonmq/remoting/internals';
import { groupNameProblem, javaHash } from '@batonmq/message';
import type { FanOutQueue } from '../limits/fan-out-queue';
import { ProducersById } from './producers-by-id';

export interface ClientConnection {
  readonly clientId: string;
  readonly peer: Peer;
  /** The sender of the heartbeat. */
  readonly principal: Principal;
  /** `ip:port` of the client, if a proxy relayed the heartbeat. */
  readonly clientAddress?: string | undefined;
  /** Whether a proxy registered itself, for its gRPC clients. */
  readonly isProxy?: boolean | undefined;
  /** Whether it responds to a transaction check, to say if a producer has got it. */
  readonly confirmsChecks?: boolean | undefined;
  /** What this member subscribes to; empty for a producer. */
  readonly topics: readonly string[];
  /** For each of `topics`, a hash of this member's filter. */
  readonly filterHashes: readonly number[];
  readonly language: string;
  readonly version: number;
  readonly reservation: Reservation;
  /** When the connection joined the group with this client id. */
  readonly joinedMs: number;
  lastSeenMs: number;
}

/** The sender of a heartbeat. */
export interface Registrant extends Pick<
  ClientConnection,
  'peer' | 'language' | 'version' | 'principal' | 'clientAddress' | 'isProxy' | 'confirmsChecks'
> {
  readonly payer: Payer;
}

/** The objects and map entries of a member, a group or a subscription. */
const OVERHEAD_BYTES = 512;

export interface ConsumerGroupState {
  readonly group: string;
  readonly consumeType: string;
  readonly messageModel: string;
  readonly consumeFromWhere: string;
  readonly connections: Map<number, ClientConnection>;
  readonly subscriptions: Map<string, SubscriptionData>;
}

/** A group and its subscriptions can outlast the member that reported them, so each is charged separately. */
interface ConsumerGroup extends ConsumerGroupState {
  messageModel: string;
  reservation: Reservation;
  readonly byTopic: Map<string, Reservation>;
  /** The connection ids of the members that do not broadcast. */
  readonly clustering: Set<number>;
  /**
   * False if the broker lacks the group and could not create it. Its members are then kept only to report their lag.
   */
  isAccepted: boolean;
}

/**
 * The connected producers and consumers, by group.
 * @source ConsumerManager, ProducerManager
 */
export class ClientRegistry {
  private readonly consumers = new ChurnMap<string, ConsumerGroup>();
  private readonly producers = new ChurnMap<string, Map<number, ClientConnection>>();
  private readonly producersById = new ProducersById();
  /** Groups by connection, so that closing a connection does not scan all groups. */
  private readonly joined = new Map<number, { readonly producers: Set<string>; readonly consumers: Set<string> }>();
  private areChecksOverdue = false;

  constructor(
    private readonly clock: Clock,
    /** Called when a group's members, message model or subscribed topics change. */
    private readonly onGroupChanged: (group: ConsumerGroupState) => void,
    /** Heartbeat timeout of a connection, in ms. */
    private readonly settings: { readonly channelExpiredTimeout: number } = { channelExpiredTimeout: 120_000 },
  ) {}

  /** @throws RequestRejected SYSTEM_BUSY if the memory budget is exceeded. Earlier groups stay registered. */
  heartbeat(data: HeartbeatData, from: Registrant, accepts: (consumer: ConsumerData) => boolean): void {
    const { peer } = from;
    for (const group of data.producerDataSet.map(({ groupName }) => groupName).filter((name) => name !== '')) {
      const members = this.producers.get(group) ?? new Map<number, ClientConnection>();
      const before = members.get(peer.id);
      const member = this.member(from, data.clientID, group, [], before);
      members.set(peer.id, member);
      this.producersById.set(group, member, before);
      this.producers.set(group, members);
      this.joinedBy(peer.id).producers.add(group);
    }
    for (const consumer of data.consumerDataSet) {
      const isAccepted = accepts(consumer);
      if (isAccepted || groupNameProblem(consumer.groupName) === undefined) {
        this.register(consumer, from, data.clientID, isAccepted);
      }
    }
  }

  /** Whether no producer or consumer is registered. */
  get isEmpty(): boolean {
    return this.consumers.size === 0 && this.producers.size === 0;
  }

  consumerGroup(group: string): ConsumerGroupState | undefined {
    const state = this.consumers.get(group);
    return state?.isAccepted === true ? state : undefined;
  }

  *consumerGroups(): IterableIterator<ConsumerGroupState> {
    for (const state of this.consumers.values()) if (state.isAccepted) yield state;
  }

  /** Like `consumerGroup`, but also if the group's heartbeats were not accepted. */
  reportedGroup(group: string): ConsumerGroupState | undefined {
    return this.consumers.get(group);
  }

  /** Like `consumerGroups`, with the groups whose heartbeats were not accepted. */
  reportedGroups(): IterableIterator<ConsumerGroupState> {
    return this.consumers.values();
  }

  producerGroup(group: string): ReadonlyMap<number, ClientConnection> | undefined {
    return this.producers.get(group);
  }

  producerGroups(): IterableIterator<[string, ReadonlyMap<number, ClientConnection>]> {
    return this.producers.entries();
  }

  /** The open connection of an accepted user that first registered a producer with this client id. */
  firstProducer(clientId: string, accepts: (user: string | undefined) => boolean): Peer | undefined {
    return this.producersById.first(clientId, accepts);
  }

  unregister(peer: Peer, producerGroup: string | undefined, consumerGroup: string | undefined): void {
    if (producerGroup !== undefined) this.removeProducer(producerGroup, peer.id);
    if (consumerGroup !== undefined) this.removeConsumer(consumerGroup, peer.id);
  }

  connectionClosed(peer: Peer): void {
    const { producers = [], consumers = [] } = this.joined.get(peer.id) ?? {};
    for (const group of producers) this.removeProducer(group, peer.id);
    for (const group of consumers) this.removeConsumer(group, peer.id);
    this.joined.delete(peer.id);
  }

  /** Closes the connections whose heartbeats have timed out. */
  expire(): void {
    const limit = this.clock.monotonicMs() - this.settings.channelExpiredTimeout;
    // A proxy stops reporting a topic when its last producer leaves, but other users still need the connection.
    for (const [group, members] of this.producers) {
      for (const { peer, isProxy, lastSeenMs } of members.values()) {
        if (isProxy === true && lastSeenMs < limit) this.removeProducer(group, peer.id);
      }
    }
    const groups = [...this.producers.values(), ...[...this.consumers.values()].map((state) => state.connections)];
    for (const members of groups) {
      for (const member of [...members.values()]) if (member.lastSeenMs < limit) member.peer.close();
    }
  }

  /**
   * Removes the members whose heartbeat would now be denied. Their connections stay open: they may be shared.
   * @param slices only for these checks. If a user's account has changed, its members that still wait at the next call
   * are removed until their next heartbeat, so that costly subscriptions cannot put off a revocation
   */
  removeRevoked(fanOut: Pick<FanOutQueue, 'run' | 'flush'>): void {
    this.areChecksOverdue = true;
    fanOut.flush();
    this.areChecksOverdue = false;
    for (const [group, members] of this.producers) {
      for (const { peer, principal } of members.values()) {
        if (!principal.isStillAllowed()) this.removeProducer(group, peer.id);
      }
    }
    for (const state of this.consumers.values()) {
      for (const member of state.connections.values()) {
        if (!member.principal.isStillAllowed(() => undefined)) {
          fanOut.run(member.principal.username, () => this.recheck(state, member));
        }
      }
    }
  }

  private recheck({ group, connections }: ConsumerGroup, member: ClientConnection): void {
    const { peer, principal, topics } = member;
    if (connections.get(peer.id) !== member) return;
    if (this.areChecksOverdue || !principal.isStillAllowed(() => heartbeatOf(group, topics))) {
      this.removeConsumer(group, peer.id);
    }
  }

  private member(
    { payer, ...from }: Registrant,
    clientId: string,
    group: string,
    subscriptions: readonly SubscriptionData[],
    before: ClientConnection | undefined,
  ): ClientConnection {
    const topics = subscriptions.map(({ topic }) => topic);
    const reservation = payer.reserve(
      bytesOf([clientId, from.language, from.clientAddress, group, topics]),
      before?.reservation,
    );
    const lastSeenMs = this.clock.monotonicMs();
    const joinedMs = before?.clientId === clientId ? before.joinedMs : lastSeenMs;
    const filterHashes = subscriptions.map((subscription) => javaHash(canonicalFilter(subscription)));
    return { ...from, clientId, topics, filterHashes, reservation, joinedMs, lastSeenMs };
  }

  private register(data: ConsumerData, from: Registrant, clientId: string, isAccepted: boolean): void {
    const { peer, payer } = from;
    const state = this.consumers.get(data.groupName) ?? newGroup(data, payer);
    const before = state.connections.get(peer.id);
    const { messageModel: modelBefore, isAccepted: wasAccepted } = state;
    const isBroadcasting = data.messageModel === 'BROADCASTING';
    const topicsBefore = [...state.subscriptions.keys()];

    try {
      updateSubscriptions(state, data.subscriptionDataSet, payer);
      // The latest heartbeat decides. While a release changes the model, though, the clustering members need their
      // notifications.
      const clusteringOthers = state.clustering.size - Number(state.clustering.has(peer.id));
      if (!isBroadcasting || clusteringOthers === 0) updateSettings(state, data, payer);
      state.connections.set(peer.id, this.member(from, clientId, state.group, data.subscriptionDataSet, before));
    } catch (error) {
      if (state.connections.size === 0) releaseGroup(state);
      throw error;
    }

    if (isBroadcasting) state.clustering.delete(peer.id);
    else state.clustering.add(peer.id);
    state.isAccepted = isAccepted;
    this.consumers.set(state.group, state);
    this.joinedBy(peer.id).consumers.add(state.group);

    // A changed expression does not count.
    const { subscriptions } = state;
    const hasSameTopics =
      topicsBefore.length === subscriptions.size && topicsBefore.every((one) => subscriptions.has(one));
    const isChanged = before === undefined || !hasSameTopics || !wasAccepted || state.messageModel !== modelBefore;
    if (isAccepted && isChanged) this.onGroupChanged(state);
  }

  private joinedBy(peerId: number): { readonly producers: Set<string>; readonly consumers: Set<string> } {
    return this.joined.getOrInsertComputed(peerId, () => ({ producers: new ChurnSet(), consumers: new ChurnSet() }));
  }

  private removeProducer(group: string, peerId: number): void {
    this.joined.get(peerId)?.producers.delete(group);
    const members = this.producers.get(group);
    const member = members?.get(peerId);
    if (member === undefined) return;
    member.reservation.release();
    this.producersById.delete(group, member);
    if (members?.delete(peerId) === true && members.size === 0) this.producers.delete(group);
  }

  private removeConsumer(group: string, peerId: number): void {
    this.joined.get(peerId)?.consumers.delete(group);
    const state = this.consumers.get(group);
    state?.connections.get(peerId)?.reservation.release();
    if (state?.connections.delete(peerId) !== true) return;
    if (state.connections.size === 0) {
      this.consumers.delete(group);
      releaseGroup(state);
    }
    state.clustering.delete(peerId);
    if (state.clustering.size === 0) state.messageModel = 'BROADCASTING';
    if (state.isAccepted) this.onGroupChanged(state);
  }
}

function heartbeatOf(groupName: string, topics: readonly string[]): RemotingCommand {
  const consumerDataSet = [{ groupName, subscriptionDataSet: topics.map((topic) => ({ topic })) }];
  return commandOf(Requests.Heartbeat.request({}, { consumerDataSet }));
}

const bytesOf = (value: unknown): number => OVERHEAD_BYTES + retainedBytes(value);

function newGroup(
  { groupName: group, consumeType, messageModel, consumeFromWhere }: ConsumerData,
  payer: Payer,
): ConsumerGroup {
  const settings = { group, consumeType, messageModel, consumeFromWhere };
  const reservation = payer.reserve(bytesOf(settings));
  return {
    ...settings,
    reservation,
    connections: new Map(),
    subscriptions: new ChurnMap(),
    byTopic: new ChurnMap(),
    clustering: new Set(),
    isAccepted: false,
  };
}

function updateSettings(
  state: ConsumerGroup,
  { consumeType, messageModel, consumeFromWhere }: ConsumerData,
  payer: Payer,
): void {
  const settings = { group: state.group, consumeType, messageModel, consumeFromWhere };
  state.reservation = payer.reserve(bytesOf(settings), state.reservation);
  Object.assign(state, settings);
}

function releaseGroup({ reservation, byTopic }: ConsumerGroup): void {
  for (const one of [reservation, ...byTopic.values()]) one.release();
}

function updateSubscriptions(
  { subscriptions, byTopic }: ConsumerGroup,
  reported: readonly SubscriptionData[],
  payer: Payer,
): void {
  for (const subscription of reported) {
    const { topic, subVersion } = subscription;
    const old = subscriptions.get(topic);
    if (old !== undefined && subVersion <= old.subVersion) continue;
    byTopic.set(topic, payer.reserve(bytesOf(subscription), byTopic.get(topic)));
    subscriptions.set(topic, subscription);
  }
  const wanted = new Set(reported.map((subscription) => subscription.topic));
  for (const [topic, reservation] of byTopic) {
    if (wanted.has(topic)) continue;
    reservation.release();
    byTopic.delete(topic);
    subscriptions.delete(topic);
  }
}
