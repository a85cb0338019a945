import { Requests } from '@batonmq/protocol';
import type { Peer } from '@batonmq/remoting';
import type { BrokerCore } from '../../core/core';

/** Java commits every 5 s. A member that still pulls has fetched its reset long before the second commit. */
const BLOCKED_AFTER_MS = 3000;

/** The queues of one topic in which a member has committed since a reset, without pulling. */
interface Unfetched {
  readonly resetAt: number;
  readonly sinceMs: number;
  readonly queueIds: Set<number>;
  isPushed: boolean;
}

/**
 * Pushes a reset to a Java consumer that has stopped pulling because its buffer is full, as it is behind a message that
 * keeps failing. Others get no push, because Java suspends the whole consumer for up to ten seconds to handle one.
 * @source Broker2Client.resetOffset
 */
export class BlockedMembers {
  /** By connection, and by `topic@group`. */
  private readonly unfetched = new WeakMap<Peer, Map<string, Unfetched>>();

  constructor(private readonly core: Pick<BrokerCore, 'host' | 'config' | 'clients' | 'offsets' | 'offsetChanges'>) {}

  /** Call for a commit that is ignored because its queue has a pending reset. */
  committed(peer: Peer, topic: string, group: string, queueId: number): void {
    const { host, clients, offsets } = this.core;
    if (clients.consumerGroup(group)?.connections.get(peer.id)?.language !== 'JAVA') return;
    const nowMs = host.clock.monotonicMs();
    const resetAt = offsets.lastReset(topic, group, queueId)?.logOffset ?? 0;
    const pairs = this.unfetched.get(peer) ?? new Map<string, Unfetched>();
    const known = pairs.get(`${topic}@${group}`);
    const isCurrent = known !== undefined && known.resetAt >= resetAt;
    const entry = isCurrent ? known : { resetAt, sinceMs: nowMs, queueIds: new Set<number>(), isPushed: false };
    this.unfetched.set(peer, pairs.set(`${topic}@${group}`, entry));

    entry.queueIds.add(queueId);
    if (entry.isPushed || nowMs - entry.sinceMs < BLOCKED_AFTER_MS) return;
    entry.isPushed = this.push(peer, topic, group, entry.queueIds);
  }

  /** The reset stays pending, so that the member's commits count only once it has pulled again. */
  private push(peer: Peer, topic: string, group: string, queueIds: ReadonlySet<number>): boolean {
    const { config, offsets, offsetChanges } = this.core;
    const { brokerName } = config;
    const pending = [...queueIds].filter((queueId) => offsetChanges.isPending(topic, group, queueId));
    const offsetTable = new Map(
      pending.map((queueId) => [{ brokerName, queueId, topic }, offsets.query(topic, group, queueId) ?? 0]),
    );
    return peer.oneway(
      Requests.ResetConsumerClientOffset.request({ topic, group, timestamp: -1, isForce: true }, { offsetTable }),
    );
  }
}
