import { RequestCode } from '@batonmq/remoting';
import type { MetadataChange, MetadataTable } from '../metadata/metadata-table';
import type { WithClients } from '../steps/clients';
import type { TopicConfig } from '../topics/topic-config';

type Counts = Pick<TopicConfig, 'readQueueNums' | 'writeQueueNums'>;

/** What a topic remembers of the queues that were removed from it. */
export interface Removal {
  /** The number of read queues that was asked for. The topic has more for as long as they are needed. */
  readonly readQueueNums: number;
  /** Producers with an older route may still send to so many queues. */
  readonly formerQueues: number;
  /** The operator accepts that the write queues beyond the read queues stay unread. */
  readonly isGivenUp: boolean;
}

const widthOf = (counts: Counts): number => Math.max(counts.readQueueNums, counts.writeQueueNums);

/**
 * Decides a change of a topic's queue counts. Removed queues leave the write queues at once, and stay readable.
 * @param before undefined for a new topic
 * @returns the number of read queues to store now
 */
function planRemoval(
  before: (Counts & { readonly removal: Removal | undefined }) | undefined,
  wanted: Counts,
  allowsUnread: boolean,
): { readQueueNums: number; removal: Removal | undefined } {
  const { readQueueNums = 0, writeQueueNums = 0, removal } = before ?? {};
  // A tool that changes another setting sends back the counts that it has read.
  const isSame = wanted.readQueueNums === readQueueNums && wanted.writeQueueNums === writeQueueNums;
  if (isSame && !allowsUnread) return { readQueueNums, removal };

  const wasGivenUp = removal?.isGivenUp === true;
  // Queues that were only written get their chance to be read before they go.
  const unread = !wasGivenUp && writeQueueNums > widthOf(wanted) ? writeQueueNums : 0;
  const kept = allowsUnread ? wanted.readQueueNums : Math.max(wanted.readQueueNums, readQueueNums, unread);
  const formerQueues = Math.max(readQueueNums, writeQueueNums, removal?.formerQueues ?? 0);
  const isGivenUp = kept < wanted.writeQueueNums && (allowsUnread || wasGivenUp);
  const isNeeded = isGivenUp || kept > wanted.readQueueNums || formerQueues > widthOf(wanted);
  const next = { readQueueNums: wanted.readQueueNums, formerQueues, isGivenUp };
  return { readQueueNums: kept, removal: isNeeded ? next : undefined };
}

/** The removals of all topics. `QueueDraining` completes them. */
export class RemovedQueues {
  private readonly table: MetadataTable<Removal>;

  constructor(private readonly deps: Pick<WithClients, 'metadata' | 'topics'>) {
    this.table = deps.metadata.journaledTable<Removal>('topics.json', {
      name: 'batonRemovedQueues',
      isOutsideDigest: true,
      parse: (value) => value as Removal,
      // A master that writes no records changes the counts without this table.
      poll: { code: RequestCode.GET_ALL_TOPIC_CONFIG, rows: () => [] },
    });
    deps.topics.onDeleted((topic, logOffset) => this.table.apply(topic, null, logOffset));
  }

  /** @returns the topic as it is to be stored, and the changes that belong in the same record */
  plan(wanted: TopicConfig, allowsUnread: boolean): { topic: TopicConfig; changes: MetadataChange[] } {
    const { topics } = this.deps;
    const { topicName } = wanted;
    // The queues of a static topic continue on another broker.
    if (topics.extensions.some((one) => one.movesQueues(topicName))) return { topic: wanted, changes: [] };
    const present = topics.get(topicName);
    const known = this.table.get(topicName);
    const { readQueueNums, removal } = planRemoval(present && { ...present, removal: known }, wanted, allowsUnread);
    const changes = removal === known ? [] : [this.table.change(topicName, removal)];
    return { topic: { ...wanted, readQueueNums }, changes };
  }

  /** How many of a topic's queues can have owed messages. */
  owingCount(topic: TopicConfig): number {
    return this.table.get(topic.topicName)?.isGivenUp === true ? topic.readQueueNums : widthOf(topic);
  }

  /** The first read queue that is only waiting to be drained; undefined if there is none. */
  drainingFrom({ topicName, readQueueNums, writeQueueNums }: TopicConfig): number | undefined {
    const first = Math.max(this.table.get(topicName)?.readQueueNums ?? Infinity, writeQueueNums);
    return first < readQueueNums ? first : undefined;
  }

  /** The topics that may have such queues. */
  topics(): Iterable<string> {
    return this.table.confirmed.keys();
  }

  /** The queue that takes a send for one that is gone; undefined if the topic has never had that one. */
  substituteFor({ topicName, writeQueueNums }: TopicConfig, queueId: number): number | undefined {
    const wasQueue = queueId < (this.table.get(topicName)?.formerQueues ?? 0);
    return wasQueue && writeQueueNums > 0 ? queueId % writeQueueNums : undefined;
  }
}
