import { isLmqTopic, lmqPlacesOf, messagesIn, queueName } from '@batonmq/broker-store/internals';
import { PropertyOffsets, javaHashOfBytes, takesQueueOffset, type RecordHeader } from '@batonmq/message';
import { byQueue, type QueueStart } from './floors';

/** Picks the records of some queues out of the log. */
export class RecordFilter {
  private readonly starts: ReadonlyMap<string, QueueStart>;
  /** Most records are of other topics, and are passed over without making a string. */
  private readonly topicHashes = new Set<number>();
  private readonly hasLmqs: boolean;
  private readonly properties = new PropertyOffsets();

  constructor(starts: readonly QueueStart[]) {
    this.starts = byQueue(starts);
    this.hasLmqs = starts.some(({ topic }) => isLmqTopic(topic));
    for (const topic of new Set(starts.map((start) => start.topic))) {
      const bytes = Buffer.from(topic);
      this.topicHashes.add(javaHashOfBytes(bytes, 0, bytes.length));
    }
  }

  startOf(topic: string, queueId: number): QueueStart | undefined {
    return this.starts.get(queueName(topic, queueId));
  }

  /** The first queue that wants a record; undefined if none does. */
  wantedBy(window: Buffer, header: RecordHeader): QueueStart | undefined {
    const { topicStart, topicEnd, queueId, queueOffset, physicalOffset, sysFlag } = header;
    if (!takesQueueOffset(sysFlag)) return undefined;
    const wants = (start: QueueStart | undefined, endOffset: number): boolean =>
      start !== undefined && endOffset > start.offset && physicalOffset >= start.logOffset;

    if (this.topicHashes.has(javaHashOfBytes(window, topicStart, topicEnd))) {
      const start = this.startOf(window.toString('utf8', topicStart, topicEnd), queueId);
      if (wants(start, queueOffset + messagesIn(window, header))) return start;
    }
    if (!this.hasLmqs) return undefined;

    this.properties.scan(window, header.propertiesStart, header.propertiesEnd);
    for (const [lmq, offset] of lmqPlacesOf(window, this.properties)) {
      const start = this.startOf(lmq, 0);
      if (wants(start, offset + 1)) return start;
    }
    return undefined;
  }
}
