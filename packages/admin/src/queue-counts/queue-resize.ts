import { BatonError, textOf } from '@batonmq/host';
import type { TopicConfig } from '@batonmq/protocol';
import type { AdminApis } from '../admin-apis';
import type { BrokerLocation } from '../cluster';
import { mapLimited } from '../concurrency';
import { shortList } from '../doctor/short-list';
import type { TopicExpansion } from '../expansion/topic-expansion';
import { addsUnreadQueues, type QueueCounts } from './queue-counts';

/** The new queue counts of a topic at one master. */
export interface QueueChange {
  readonly master: BrokerLocation;
  /** Undefined if the master does not have the topic yet. */
  readonly before: TopicConfig | undefined;
  readonly after: QueueCounts & Pick<TopicConfig, 'topicName'>;
}

export interface ResizeOptions {
  /** Whether the operator accepts that messages stay unread. */
  readonly allowsUnread: boolean;
  /** How an operator accepts that, for the error: `pass --allow-unread`. */
  readonly howToAllow: string;
}

const removesQueues = ({ before, after }: QueueChange): boolean => after.readQueueNums < (before?.readQueueNums ?? 0);

/**
 * One change of queue counts. A BatonMQ broker keeps removed queues readable for as long as they are needed, so this
 * only refuses write queues that nobody reads, and removals at brokers that would hide messages.
 * @internal
 */
export class QueueResize {
  /** What the change may hide, if that is allowed. */
  readonly warnings: string[] = [];

  constructor(
    private readonly admin: AdminApis,
    private readonly expansion: TopicExpansion,
    private readonly options: ResizeOptions,
  ) {}

  /**
   * Call it before any master is changed.
   * @param confirm awaited after the checks, and before the first effect
   * @throws BatonError HIDES_MESSAGES
   */
  async prepare(changes: readonly QueueChange[], confirm?: () => Promise<void>): Promise<void> {
    const { expansion, options } = this;
    const problems = (await mapLimited(changes, (change) => this.problemsOf(change))).flat();
    if (problems.length > 0 && !options.allowsUnread) {
      throw new BatonError('HIDES_MESSAGES', `nothing was changed, because ${shortList(problems)}`, {
        hint: `keep at least as many read queues as write queues; to accept unread messages, ${options.howToAllow}`,
      });
    }
    await confirm?.();
    // A broker cannot know a stopped group that has so far read only at other replica groups.
    const removals = options.allowsUnread ? [] : changes.filter(removesQueues);
    await mapLimited(removals, ({ master, before }) => expansion.startReaders(master, before as TopicConfig));
    for (const warning of [...problems, ...expansion.warnings]) this.warnings.push(warning);
  }

  private async problemsOf(change: QueueChange): Promise<string[]> {
    const { master, before, after } = change;
    const { topicName: topic, readQueueNums, writeQueueNums } = after;
    const where = `${topic} at ${master.address}`;
    if (addsUnreadQueues(before, after)) {
      return [
        `no consumer would read ${writeQueueNums - readQueueNums} of the ${writeQueueNums} write queues of ${where}`,
      ];
    }
    if (!removesQueues(change)) return [];
    const risk = await this.riskOfRemoval(change).catch(
      (error: unknown) => `messages that could not be counted (${textOf(error)})`,
    );
    return risk === undefined ? [] : [`the removed read queues of ${where} may hide ${risk}`];
  }

  /** Undefined if the removed queues can hide nothing. */
  private async riskOfRemoval({ master: { address }, after }: QueueChange): Promise<string | undefined> {
    const { topics } = this.admin;
    const { drainsQueues, movesDelayed } = await topics.resizeFactsAt(address, after.topicName);
    if (drainsQueues === true && !this.options.allowsUnread) return undefined;

    const { queues } = await topics.statusAt(address, after.topicName);
    const stored = queues
      .filter(({ queueId }) => queueId >= after.readQueueNums)
      .reduce((sum, { minOffset, maxOffset }) => sum + maxOffset - minOffset, 0);
    const why = drainsQueues === true ? '' : ', because that broker does not wait for their consumers';
    if (stored > 0) return `up to ${stored} stored ${stored === 1 ? 'message' : 'messages'}${why}`;
    if (movesDelayed === true) return undefined;

    // RocketMQ delivers each to the queue for which it was sent.
    const { count, isComplete } = await topics.delayedAt(address, after.topicName);
    return count > 0 || !isComplete ? 'delayed messages' : undefined;
  }
}
