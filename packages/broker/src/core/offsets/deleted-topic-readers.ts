/**
 * A pull consumer keeps its offset in memory. If its topic is deleted and created again, and the new queue has grown
 * past that offset, nothing looks wrong with its next pull, and it skips the first messages. So the consumers that
 * read a topic at its deletion are told to start over, with their next pull of each queue.
 */
import type { Peer } from '@batonmq/remoting';
import type { ConsumerGroupState } from '../clients/client-registry';
import type { BrokerCore } from '../core';
import type { StartOffset } from './consumer-offsets';

export type ReaderDeps = Pick<BrokerCore, 'topics' | 'clients' | 'popSubscriptions'>;

/** The online groups that pull one of `topics`, with that topic. */
function* readersOf(
  { clients, popSubscriptions }: ReaderDeps,
  topics: readonly string[],
): Generator<[ConsumerGroupState, string]> {
  // Heartbeats omit the queues that were assigned by hand.
  const assigned = popSubscriptions.poppedTopics();
  for (const state of clients.consumerGroups()) {
    if (state.consumeType === 'CONSUME_POP') continue;
    for (const topic of topics) {
      if (state.subscriptions.has(topic) || assigned.get(state.group)?.has(topic) === true) yield [state, topic];
    }
  }
}

/** The resets for the groups that share their offsets. They are written with the deletion, and survive a failover. */
export function restartsFor(deps: ReaderDeps, topics: readonly string[]): StartOffset[] {
  return [...readersOf(deps, topics)].flatMap(([{ group, messageModel }, topic]) => {
    const length = messageModel === 'BROADCASTING' ? 0 : (deps.topics.get(topic)?.readQueueNums ?? 0);
    return Array.from({ length }, (_, queueId) => ({ topic, group, queueId, offset: 0 }));
  });
}

/** The members of a broadcasting group have their own offsets, so each connection is told separately. */
export class BroadcastRestarts {
  /** By `topic@group`: the queues that have started over since the deletion. */
  private readonly restarted = new WeakMap<Peer, Map<string, Set<number>>>();

  constructor(deps: ReaderDeps) {
    deps.topics.onDeleted((deleted) => {
      for (const [{ group, messageModel, connections }, topic] of readersOf(deps, [deleted])) {
        if (messageModel !== 'BROADCASTING') continue;
        for (const { peer } of connections.values()) {
          this.restarted.getOrInsertComputed(peer, () => new Map()).set(`${topic}@${group}`, new Set());
        }
      }
    });
  }

  /** Whether this is the first pull of a queue by a member that has read the deleted topic. */
  take(peer: Peer, topic: string, group: string, queueId: number): boolean {
    const queues = this.restarted.get(peer)?.get(`${topic}@${group}`);
    if (queues === undefined || queues.has(queueId)) return false;
    queues.add(queueId);
    return true;
  }
}
