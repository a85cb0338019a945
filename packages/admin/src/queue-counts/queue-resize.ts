import { BatonError, textOf } from '@batonmq/host';
import { Requests, type TopicConfig } from '@batonmq/protocol';
import type { AdminApis } from '../admin-apis';
import type { AdminRpc } from '../admin-rpc';
import { routedBrokers, type BrokerLocation } from '../cluster';
import { mapLimited } from '../concurrency';
import { shortList } from '../doctor/short-list';
import type { FindGroup } from '../expansion/topic-readers';
import { addsUnreadQueues, type QueueCounts } from './queue-counts';
import { unreadMessagesIn, type RemovedQueues } from './unread-messages';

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

interface Shrink extends RemovedQueues {
  /** The sum of the queues' end offsets before the unread messages were counted. */
  readonly endSum: number;
}

const STEPS =
  'to remove queues, first lower only the write queues, wait until the consumers have caught up, and then lower the read queues';

/**
 * Keeps one change of queue counts from hiding messages: consumers read only the first `readQueueNums` queues. Call
 * `check` before any master is changed, and `verify` for each master after its change.
 * @internal
 */
export class QueueResize {
  /** What the change hides, if that is allowed. */
  readonly warnings: string[] = [];
  /** After `check`: how many messages the removed queues would hide at most; NaN if that is unknown. */
  hiddenLimit = 0;
  private readonly shrinks: Shrink[] = [];
  private readonly finders = new Map<string, ReturnType<AdminApis['groups']['configFinder']>>();

  constructor(
    private readonly admin: AdminApis,
    private readonly rpc: AdminRpc,
    private readonly options: ResizeOptions,
  ) {}

  /** @throws BatonError HIDES_MESSAGES */
  async check(changes: readonly QueueChange[]): Promise<void> {
    const problems = (await mapLimited(changes, (change) => this.problemsOf(change))).flat();
    if (this.options.allowsUnread) {
      for (const problem of problems) this.warnings.push(problem);
    } else if (problems.length > 0) {
      throw new BatonError('HIDES_MESSAGES', `nothing was changed, because ${shortList(problems)}`, {
        hint: `keep at least as many read queues as write queues; ${STEPS}; to accept unread messages, ${this.options.howToAllow}`,
      });
    }
  }

  /**
   * Restores the read queues of each topic whose removed queues got messages since `check`. The lower write count
   * stays, so that those queues can drain. A broker rejects sends to removed queues, so none can arrive later.
   * @throws BatonError HIDES_MESSAGES
   */
  async verify({ address }: BrokerLocation): Promise<void> {
    if (this.options.allowsUnread) return;
    const shrinks = this.shrinks.filter((one) => one.address === address);
    const problems = (await mapLimited(shrinks, (shrink) => this.restoreIfWritten(shrink))).flat();
    if (problems.length === 0) return;
    throw new BatonError('HIDES_MESSAGES', shortList(problems), {
      hint: 'give the producers a minute to notice the write queues, let the consumers catch up, and repeat the change',
    });
  }

  private async problemsOf({ master, before, after }: QueueChange): Promise<string[]> {
    const { topicName: topic, readQueueNums, writeQueueNums } = after;
    const where = `${topic} at ${master.address}`;
    const problems: string[] = [];
    if (addsUnreadQueues(before, after)) {
      const counts = `${writeQueueNums - readQueueNums} of the ${writeQueueNums} write queues`;
      problems.push(`no consumer would read ${counts} of ${where}`);
    }
    if (before === undefined || readQueueNums >= before.readQueueNums) return problems;

    const removed = { address: master.address, config: before, firstId: readQueueNums };
    const queues = `the removed read queues of ${where}`;
    try {
      this.shrinks.push({ ...removed, endSum: await this.endSumOf(removed) });
      const unread = await unreadMessagesIn(this.admin, this.findGroup, await this.holdersOf(master, topic), removed);
      this.hiddenLimit += unread.limit;
      if (unread.descriptions.length > 0) problems.push(`${queues} would hide ${shortList(unread.descriptions)}`);
    } catch (error) {
      this.hiddenLimit = NaN;
      problems.push(`${queues} may have unread messages, which could not be counted: ${textOf(error)}`);
    }
    return problems;
  }

  private async restoreIfWritten(shrink: Shrink): Promise<string[]> {
    const { address, config } = shrink;
    const { topicName: topic, readQueueNums } = config;
    const queues = `the removed read queues of ${topic} at ${address}`;
    const problem = await this.endSumOf(shrink).then(
      (sum) => (sum > shrink.endSum ? `${queues} got new messages meanwhile (${sum - shrink.endSum})` : undefined),
      (error: unknown) => `${queues} could not be checked again: ${textOf(error)}`,
    );
    if (problem === undefined) return [];

    try {
      const current = await this.admin.topics.config(address, topic);
      await this.admin.topics.save(address, { ...current, attributes: undefined, readQueueNums });
      return [`${problem}, so it has ${readQueueNums} read queues again`];
    } catch (error) {
      return [`${problem}; raise its read queues to ${readQueueNums} again, which has failed: ${textOf(error)}`];
    }
  }

  /** Asks for each queue, because a topic's status leaves out the queues that it no longer has. */
  private async endSumOf({ address, config, firstId }: RemovedQueues): Promise<number> {
    const { topicName: topic, readQueueNums } = config;
    const queueIds = Array.from({ length: readQueueNums - firstId }, (_, index) => firstId + index);
    const ends = await mapLimited(queueIds, async (queueId) => {
      const request = Requests.GetMaxOffset.request({ topic, queueId });
      const response = await this.rpc.invoke(address, `the offset in ${topic}`, request);
      return Requests.GetMaxOffset.response.header.of(response).offset;
    });
    return ends.reduce((sum, end) => sum + end, 0);
  }

  /** The topic's brokers in the master's cluster. A master that was selected by its address may be in no route. */
  private async holdersOf(master: BrokerLocation, topic: string): Promise<BrokerLocation[]> {
    const routed = await routedBrokers(this.rpc, topic);
    return [...routed.filter(({ cluster }) => cluster === master.cluster), master];
  }

  private readonly findGroup: FindGroup = (address, group) => {
    const find = this.finders.getOrInsertComputed(address, () => this.admin.groups.configFinder(address));
    return find(group);
  };
}
