import { errorFields } from '@batonmq/host';
import { SharedTask } from '@batonmq/host/internals';
import type { WithReaders } from '../steps/readers';
import type { TopicConfig } from '../topics/topic-config';
import { NeedSearch } from './need-search';

/** Takes the removed queues of a topic out of its read queues, once no reader needs any of them. */
export class QueueDraining {
  private readonly task = new SharedTask(() => this.runOnce());

  constructor(private readonly core: WithReaders) {}

  /** Resolves when the changes that are possible now have been appended. Never rejects. */
  run(): Promise<void> {
    return this.task.run();
  }

  private async runOnce(): Promise<void> {
    const { topics, removedQueues, role, host } = this.core;
    const draining = [...removedQueues.topics()]
      .flatMap((name) => topics.get(name) ?? [])
      .filter((topic) => removedQueues.drainingFrom(topic) !== undefined);
    if (draining.length === 0) return;
    try {
      const search = await NeedSearch.begin(this.core);
      for (const topic of draining) await this.drain(search, topic);
    } catch (error) {
      if (role.isMaster) host.log.warn(errorFields(error), 'cannot tell whether removed queues are read; keeping them');
    }
  }

  private async drain(search: NeedSearch, topic: TopicConfig): Promise<void> {
    const { topics, removedQueues, store, role, acks, host } = this.core;
    const { topicName } = topic;
    const { epoch } = role;
    const first = removedQueues.drainingFrom(topic);
    if (first === undefined) return;
    const queueIds = Array.from({ length: topic.readQueueNums - first }, (_, index) => first + index);
    const ends = queueIds.map((queueId) => store.maxOffsetInQueue(topicName, queueId));

    let isNeeded = false;
    const visit = ({ queueId }: { queueId: number }): void => {
      isNeeded ||= queueId >= first;
    };
    await search.forEach(visit, [topicName]);

    // The search sees neither a send that is still being replicated, nor one that has arrived meanwhile.
    const hasArrivals = queueIds.some((queueId, at) => store.recoveredEndOfQueue(topicName, queueId) !== ends[at]);
    const isCurrent =
      role.epoch === epoch && topics.get(topicName) === topic && removedQueues.drainingFrom(topic) === first;
    if (isNeeded || hasArrivals || !isCurrent || acks.rejection() !== undefined) return;
    topics.put({ ...topic, readQueueNums: first });
    host.log.info({ topic: topicName, readQueueNums: first }, 'the removed queues are drained, and leave the route');
  }
}
