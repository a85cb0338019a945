import { SYS_FLAG, takesQueueOffset } from '@batonmq/message';
import type { QueueTable } from '../queue/queue-table';
import type { LogScanner } from './scan-log';

/** The topic of the scanner's record, if an ordinary or batch queue must have a unit for it. */
export function queuedTopic(queues: QueueTable, { header, cursor }: LogScanner): string | undefined {
  const { queueId, queueOffset, physicalOffset, sysFlag } = header;
  if (!takesQueueOffset(sysFlag) || queueId < 0 || queueOffset < 0) return undefined;
  const topic = queues.topicOfBytes(cursor.buffer, header.topicStart, header.topicEnd);
  if (!topic.usable || physicalOffset < topic.ignoreBelow || queues.lmq.owns(topic.name, queueId)) return undefined;
  return (sysFlag & SYS_FLAG.innerBatch) === 0 || queues.isBatch(topic, true) ? topic.name : undefined;
}
