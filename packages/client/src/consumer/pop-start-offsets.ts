import { masterOf, readableQueues, type TopicRoute } from '@batonmq/cluster-client';
import type { SubscriptionData } from '@batonmq/protocol';
import type { HeartbeatSender } from '../session/heartbeat-sender';
import type { Session } from '../session/session';
import { keyOf } from './message-queue';
import { BrokerOffsetStore } from './offset-store';
import type { SimpleConsumerOptions } from './options';
import { PullRequests } from './pull-requests';

/**
 * Commits the start offsets of a pop consumer with `from: 'last'`. The pop request's own `initMode` is not enough: a
 * broker ignores it while a queue's first message is in memory, and otherwise skips everything before the first pop.
 */
export class PopStartOffsets {
  private readonly offsets: BrokerOffsetStore;
  /** By queue. Shared by concurrent receives, so that none of them rewinds the offset after another has popped. */
  private readonly commits = new Map<string, Promise<void>>();

  constructor(
    private readonly session: Session,
    private readonly heartbeats: HeartbeatSender,
    private readonly options: SimpleConsumerOptions,
    private readonly subscription: SubscriptionData,
  ) {
    this.offsets = new BrokerOffsetStore(session, options.group);
  }

  /** Resolves when the group has an offset for each queue of this replica group, which must have a master. */
  async ensure(route: TopicRoute, brokerName: string): Promise<void> {
    const { session, options, subscription, offsets, commits } = this;
    const address = masterOf(route, brokerName) as string;
    const queues = readableQueues(options.topic, route).filter((queue) => queue.brokerName === brokerName);
    for (const queue of queues) {
      const key = keyOf(queue);
      const commit = async (): Promise<void> => {
        if ((await offsets.load(address, queue)) !== undefined) return;
        // Brokers reject the commit until a heartbeat has created the group.
        await this.heartbeats.sendTo(address);
        await offsets.save(queue, await new PullRequests(session, options, queue, subscription).startOffset(address));
      };
      if (!commits.has(key)) commits.set(key, commit());
      await commits.get(key)?.catch((error: unknown) => {
        commits.delete(key);
        throw error;
      });
    }
  }
}
