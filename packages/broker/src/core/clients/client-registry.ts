import type { Principal } from '@batonmq/auth';
import type { Clock } from '@batonmq/host';
import { Requests, type ConsumerData, type HeartbeatData, type SubscriptionData } from '@batonmq/protocol';
import { commandOf, type Peer, type RemotingCommand } from '@batonmq/remoting';

export interface ClientConnection {
  readonly clientId: string;
  readonly peer: Peer;
  /** The sender of the heartbeat. */
  readonly principal: Principal;
  /** What this member subscribes to; empty for a producer. */
  readonly topics: readonly string[];
  readonly language: string;
  readonly version: number;
  lastSeenMs: number;
}

export interface ConsumerGroupState {
  readonly group: string;
  readonly consumeType: string;
  readonly messageModel: string;
  readonly consumeFromWhere: string;
  readonly connections: Map<number, ClientConnection>;
  readonly subscriptions: Map<string, SubscriptionData>;
}

/**
 * The connected producers and consumers, by group.
 * @source ConsumerManager, ProducerManager
 */
export class ClientRegistry {
  private readonly consumers = new Map<string, ConsumerGroupState>();
  private readonly producers = new Map<string, Map<number, ClientConnection>>();
  /** Groups by connection, so that closing a connection does not scan all groups. */
  private readonly joined = new Map<number, { readonly producers: Set<string>; readonly consumers: Set<string> }>();

  constructor(
    private readonly clock: Clock,
    /** Called when a group's members or subscribed topics change. */
    private readonly onGroupChanged: (group: ConsumerGroupState) => void,
    /** Heartbeat timeout of a connection, in ms. */
    private readonly settings: { readonly channelExpiredTimeout: number } = { channelExpiredTimeout: 120_000 },
  ) {}

  heartbeat(
    data: HeartbeatData,
    peer: Peer,
    language: string,
    version: number,
    accepts: (consumer: ConsumerData) => boolean,
    principal: Principal,
  ): void {
    const seen = (topics: readonly string[] = []): ClientConnection => ({
      clientId: data.clientID,
      peer,
      principal,
      topics,
      language,
      version,
      lastSeenMs: this.clock.monotonicMs(),
    });
    for (const group of data.producerDataSet.map(({ groupName }) => groupName).filter((name) => name !== '')) {
      let members = this.producers.get(group);
      if (members === undefined) this.producers.set(group, (members = new Map()));
      members.set(peer.id, seen());
      this.joinedBy(peer.id).producers.add(group);
    }
    for (const consumer of data.consumerDataSet)
      if (accepts(consumer)) this.register(consumer, seen(consumer.subscriptionDataSet.map(({ topic }) => topic)));
  }

  /** Whether no producer or consumer is registered. */
  get isEmpty(): boolean {
    return this.consumers.size === 0 && this.producers.size === 0;
  }

  consumerGroup(group: string): ConsumerGroupState | undefined {
    return this.consumers.get(group);
  }

  consumerGroups(): IterableIterator<ConsumerGroupState> {
    return this.consumers.values();
  }

  producerGroup(group: string): ReadonlyMap<number, ClientConnection> | undefined {
    return this.producers.get(group);
  }

  producerGroups(): IterableIterator<[string, ReadonlyMap<number, ClientConnection>]> {
    return this.producers.entries();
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
    const groups = [...this.producers.values(), ...[...this.consumers.values()].map((state) => state.connections)];
    for (const members of groups) {
      for (const member of [...members.values()]) if (member.lastSeenMs < limit) member.peer.close();
    }
  }

  /** Removes the members whose heartbeat would now be denied. Their connections stay open: they may be shared. */
  removeRevoked(): void {
    for (const [group, members] of this.producers)
      for (const { peer, principal } of members.values())
        if (!principal.isStillAllowed()) this.removeProducer(group, peer.id);
    for (const { group, connections } of this.consumers.values())
      for (const { peer, principal, topics } of connections.values())
        if (!principal.isStillAllowed(() => heartbeatOf(group, topics))) this.removeConsumer(group, peer.id);
  }

  private register(data: ConsumerData, connection: ClientConnection): void {
    let state = this.consumers.get(data.groupName);
    if (state === undefined) {
      const { groupName: group, consumeType, messageModel, consumeFromWhere } = data;
      state = { group, consumeType, messageModel, consumeFromWhere, connections: new Map(), subscriptions: new Map() };
      this.consumers.set(group, state);
    }
    let changed = !state.connections.has(connection.peer.id);
    state.connections.set(connection.peer.id, connection);
    this.joinedBy(connection.peer.id).consumers.add(data.groupName);
    changed = updateSubscriptions(state.subscriptions, data.subscriptionDataSet) || changed;
    if (changed) this.onGroupChanged(state);
  }

  private joinedBy(peerId: number): { readonly producers: Set<string>; readonly consumers: Set<string> } {
    let joined = this.joined.get(peerId);
    if (joined === undefined) this.joined.set(peerId, (joined = { producers: new Set(), consumers: new Set() }));
    return joined;
  }

  private removeProducer(group: string, peerId: number): void {
    this.joined.get(peerId)?.producers.delete(group);
    const members = this.producers.get(group);
    if (members?.delete(peerId) === true && members.size === 0) this.producers.delete(group);
  }

  private removeConsumer(group: string, peerId: number): void {
    this.joined.get(peerId)?.consumers.delete(group);
    const state = this.consumers.get(group);
    if (state?.connections.delete(peerId) !== true) return;
    if (state.connections.size === 0) this.consumers.delete(group);
    this.onGroupChanged(state);
  }
}

function heartbeatOf(groupName: string, topics: readonly string[]): RemotingCommand {
  const consumerDataSet = [{ groupName, subscriptionDataSet: topics.map((topic) => ({ topic })) }];
  return commandOf(Requests.Heartbeat.request({}, { consumerDataSet }));
}

/** @returns whether topics were added or removed; a changed expression does not count */
function updateSubscriptions(known: Map<string, SubscriptionData>, reported: readonly SubscriptionData[]): boolean {
  let changed = false;
  for (const subscription of reported) {
    const old = known.get(subscription.topic);
    if (old === undefined) changed = true;
    if (old !== undefined && subscription.subVersion <= old.subVersion) continue;
    known.set(subscription.topic, subscription);
  }
  const wanted = new Set(reported.map((subscription) => subscription.topic));
  for (const topic of [...known.keys()]) if (!wanted.has(topic)) changed = known.delete(topic) || changed;
  return changed;
}
