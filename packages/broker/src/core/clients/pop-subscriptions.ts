import type { Host } from '@batonmq/host';
import { ChurnMap, copyString } from '@batonmq/host/internals';
import { groupNameProblem } from '@batonmq/message';
import type { ConsumerConnection } from '@batonmq/protocol';
import type { Peer } from '@batonmq/remoting';
import { retainedBytes, type Payer, type Reservation } from '@batonmq/remoting/internals';
import { LRUCache } from '@batonmq/host/lru-cache';

/** Three of a proxy's reports. */
const KEEP_REPORT_MS = 60_000;
/** As long as a heartbeat counts by default. */
const KEEP_POP_MS = 120_000;
/** Clients choose the group names. The pair that was popped longest ago makes room. */
const MAX_POPPED_PAIRS = 10_000;
/** The objects and map entries of a report. */
const OVERHEAD_BYTES = 512;

interface Pop {
  readonly topic: string;
  readonly group: string;
  atMs: number;
}

interface Report {
  readonly peer: Peer;
  members: ConsumerConnection | undefined;
  readonly topics: ReadonlySet<string>;
  readonly atMs: number;
  readonly reservation: Reservation;
}

/**
 * What the consumers subscribe to that send no heartbeats to brokers, as gRPC consumers do not. It serves only to
 * report them and their lag. A BatonMQ proxy reports the subscriptions of its clients. Behind another proxy, only their
 * pops show them.
 */
export class PopSubscriptions {
  /** By group and connection. */
  private readonly reports = new ChurnMap<string, Map<number, Report>>();
  /** By `topic@group`. */
  private readonly pops = new LRUCache<string, Pop>({
    max: MAX_POPPED_PAIRS,
    dispose: (pop, _key, reason) => reason === 'evict' && this.warnIfRecent(pop),
  });
  private warnedAtMs = -Infinity;

  /** @param heartbeatTopics the topics in a group's latest heartbeat; undefined if it has no such members */
  constructor(
    private readonly host: Pick<Host, 'clock' | 'log'>,
    private readonly heartbeatTopics: (group: string) => { has(topic: string): boolean } | undefined,
  ) {}

  /** Replaces what a connection has reported for a group. @throws RequestRejected SYSTEM_BUSY over the memory budget */
  report(peer: Peer, group: string, topics: readonly string[], payer: Payer, members?: ConsumerConnection): void {
    if (groupNameProblem(group) !== undefined) return;
    const byPeer = this.reports.get(group) ?? new Map<number, Report>();
    const before = byPeer.get(peer.id);
    if (topics.length === 0 && members === undefined) {
      // The last member has left. Its topics still count until they expire, as it may only be restarting.
      if (before !== undefined) before.members = undefined;
      return;
    }
    const reservation = payer.reserve(OVERHEAD_BYTES + retainedBytes([group, topics, members]), before?.reservation);
    const atMs = this.host.clock.monotonicMs();
    const report = { peer, members, topics: new Set(topics.map(copyString)), atMs, reservation };
    this.reports.set(copyString(group), byPeer.set(peer.id, report));
  }

  /** The online members of a group, with the connection of each proxy that has some. */
  reportedMembers(group: string): { peer: Peer; members: ConsumerConnection }[] {
    const reports = [...(this.reports.get(group)?.values() ?? [])];
    return reports.flatMap(({ peer, members }) => (members === undefined || peer.closed ? [] : { peer, members }));
  }

  /**
   * Records a pop or pull if the lag of its topic might otherwise not count. Heartbeats omit queues that were assigned
   * by hand.
   * @param lacksGroup the pop is rejected, because this broker lacks the group
   */
  requested(topic: string, group: string, lacksGroup = false): void {
    const reports = this.reports.get(group);
    const subscribed = this.heartbeatTopics(group);
    if (subscribed?.has(topic) === true || (reports === undefined && subscribed === undefined && !lacksGroup)) return;
    for (const { topics } of reports?.values() ?? []) if (topics.has(topic)) return;
    const key = `${topic}@${group}`;
    const known = this.pops.get(key);
    const atMs = this.host.clock.monotonicMs();
    if (known !== undefined) {
      known.atMs = atMs;
    } else if (groupNameProblem(group) === undefined) {
      this.pops.set(copyString(key), { topic: copyString(topic), group: copyString(group), atMs });
    }
  }

  /** The groups that a proxy has reported. */
  reportedGroups(): Iterable<string> {
    return this.reports.keys();
  }

  /** The topics that proxies have reported for a group. */
  reportedTopics(group: string): string[] {
    return [...(this.reports.get(group)?.values() ?? [])].flatMap(({ topics }) => [...topics]);
  }

  /** The topics of the recorded pops, by group. */
  poppedTopics(): ReadonlyMap<string, ReadonlySet<string>> {
    const sinceMs = this.host.clock.monotonicMs() - KEEP_POP_MS;
    const topics = new Map<string, Set<string>>();
    for (const { topic, group, atMs } of this.pops.values()) {
      if (atMs > sinceMs) topics.getOrInsertComputed(group, () => new Set()).add(topic);
    }
    return topics;
  }

  /** Forgets the reports that were not repeated. */
  expire(): void {
    const sinceMs = this.host.clock.monotonicMs() - KEEP_REPORT_MS;
    for (const [group, byPeer] of this.reports) {
      for (const [peerId, { atMs, reservation }] of byPeer) {
        if (atMs <= sinceMs && byPeer.delete(peerId)) reservation.release();
      }
      if (byPeer.size === 0) this.reports.delete(group);
    }
  }

  private warnIfRecent({ topic, group, atMs }: Pop): void {
    const nowMs = this.host.clock.monotonicMs();
    if (atMs <= nowMs - KEEP_POP_MS || this.warnedAtMs > nowMs - KEEP_POP_MS) return;
    this.warnedAtMs = nowMs;
    this.host.log.warn(
      { topic, group, limit: MAX_POPPED_PAIRS },
      'too many pairs of topic and group are known only from their pops; the reported lag may omit some',
    );
  }
}
