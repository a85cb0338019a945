import type { MessageStore } from '@batonmq/broker-store';
import type { QueueEnd } from '@batonmq/broker-store/internals';
import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { hasBatchQueues, type TopicConfig } from '../topics/topic-config';
import type { TopicTable } from '../topics/topic-table';
import type { TransferSource } from './transfer-source';

/** Topics whose statistics are requested concurrently. */
const TOPICS_AT_ONCE = 64;

export interface QueueEndTransferDeps {
  readonly store: MessageStore;
  readonly topics: Pick<TopicTable, 'all'>;
}

/**
 * Copies the end offsets of the queues whose last message is older than this replica's log, so that they never restart
 * at 0.
 */
export async function transferQueueEnds(deps: QueueEndTransferDeps, master: TransferSource): Promise<void> {
  const { store } = deps;
  const logStart = store.log.minOffset();
  for (let page = 0; ; page++) {
    const request = Requests.GetQueueEnds.request({ logStart, page });
    const response = await master.invoke(request, [ResponseCode.REQUEST_CODE_NOT_SUPPORTED]);
    if (response.code !== ResponseCode.SUCCESS) return transferFromTopicStats(deps, master);
    const { ends, more, logEnd } = Requests.GetQueueEnds.response.body.of(response);
    // The queues that the master left out get their offsets from the log up to there.
    await master.whenDispatched(logEnd);
    if (ends.length > 0) await store.restoreQueueEnds(ends);
    if (!more) return;
  }
}

/** For Java masters, which cannot list their LMQs. */
async function transferFromTopicStats({ store, topics }: QueueEndTransferDeps, master: TransferSource): Promise<void> {
  const isEmpty = (topic: string, id: number): boolean =>
    store.minOffsetInQueue(topic, id) === store.maxOffsetInQueue(topic, id);
  await master.catchUp();
  const all = [...topics.all()];
  for (let at = 0; at < all.length; at += TOPICS_AT_ONCE) {
    const stats = await Promise.all(all.slice(at, at + TOPICS_AT_ONCE).map((topic) => endsOf(topic, master)));
    const ends = stats.flat().filter(({ topic, queueId, maxOffset }) => maxOffset > 0 && isEmpty(topic, queueId));
    if (ends.length === 0) continue;
    // A queue may be empty here only because its newest messages are still in transit.
    await master.catchUp();
    await store.restoreQueueEnds(ends);
  }
}

async function endsOf(config: TopicConfig, master: TransferSource): Promise<QueueEnd[]> {
  const { topicName: topic } = config;
  const request = Requests.GetTopicStatsInfo.request({ topic });
  const response = await master.invoke(request, [ResponseCode.TOPIC_NOT_EXIST]);
  if (response.code !== ResponseCode.SUCCESS) return [];
  const { offsetTable } = Requests.GetTopicStatsInfo.response.body.of(response);
  return [...offsetTable].map(([{ queueId }, { maxOffset }]) => ({
    topic,
    queueId,
    maxOffset,
    isBatch: hasBatchQueues(config),
  }));
}
