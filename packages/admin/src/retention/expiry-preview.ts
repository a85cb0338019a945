import { textOf } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import type { AdminRpc } from '../admin-rpc';
import type { BrokerLocation } from '../cluster';
import { mapLimited } from '../concurrency';
import { GroupAdmin } from '../groups';
import { TopicAdmin } from '../topics';
import type { AgeLimit } from './reserve-time';

const HOUR_MS = 3_600_000;

/** What a retention would delete of one topic in one replica group, at the time of the preview. */
export interface ExpiryPreview {
  readonly brokerName: string;
  readonly address: string;
  readonly topic: string;
  /** The retention; undefined if it is the broker's, and that is unknown. */
  readonly hours: number | undefined;
  /** The messages that it deletes; undefined if they could not be counted. */
  readonly messages: number | undefined;
  /**
   * How many of those some consumer group has not read, at most: its filter may reject any of them. Without a group,
   * all are unread. Undefined if they could not be counted.
   */
  readonly unread: number | undefined;
  /** Why a number is undefined. */
  readonly problem?: string;
}

/** The offsets from `from` up to, but not including, `to`. */
interface OldRange {
  readonly queueId: number;
  readonly from: number;
  readonly to: number;
}

/** Changes nothing, and needs only rights on the topic and its groups. What fails to be counted is unknown. */
export async function previewExpiry(
  rpc: AdminRpc,
  { brokerName, address }: BrokerLocation,
  topic: string,
  { hours, sparesUnread }: AgeLimit,
): Promise<ExpiryPreview> {
  const unknown = { brokerName, address, topic, hours, messages: undefined, unread: undefined };
  if (hours === undefined) return { ...unknown, problem: `${address} has not told its own retention` };

  let messages: number | undefined;
  try {
    const ranges = await oldRangesAt(rpc, address, topic, hours);
    const old = ranges.reduce((sum, { from, to }) => sum + to - from, 0);
    if (!sparesUnread) messages = old;
    const unread = old === 0 ? 0 : await countUnread(rpc, address, topic, ranges);
    return sparesUnread ? { ...unknown, messages: old - unread, unread: 0 } : { ...unknown, messages, unread };
  } catch (error) {
    return { ...unknown, messages, problem: textOf(error) };
  }
}

async function oldRangesAt(rpc: AdminRpc, address: string, topic: string, hours: number): Promise<OldRange[]> {
  const timestamp = Math.max(0, Math.floor(rpc.session.host.clock.wallMs() - hours * HOUR_MS));
  const { queues } = await new TopicAdmin(rpc).statusAt(address, topic);
  const filled = queues.filter(({ minOffset, maxOffset }) => minOffset < maxOffset);
  return mapLimited(filled, async ({ queueId, minOffset, maxOffset }) => {
    const type = Requests.SearchOffsetByTimestamp;
    const response = await rpc.invoke(address, `the offset in ${topic}`, type.request({ topic, queueId, timestamp }));
    const { offset } = type.response.header.of(response);
    return { queueId, from: minOffset, to: Math.min(Math.max(offset, minOffset), maxOffset) };
  });
}

async function countUnread(rpc: AdminRpc, address: string, topic: string, ranges: OldRange[]): Promise<number> {
  const groups = await new TopicAdmin(rpc).groupsAt(address, topic);
  const progress = await mapLimited(groups, (group) => new GroupAdmin(rpc).offsetsAt(address, group, topic));
  const firstUnread = new Map<number, number>();
  for (const queue of progress.flatMap(({ queues }) => queues).filter((one) => one.topic === topic)) {
    // A pop moves the consumer offset before the message is acknowledged.
    const offset = Math.min(queue.consumerOffset, queue.backlog?.oldestOffset ?? Infinity);
    firstUnread.set(queue.queueId, Math.min(offset, firstUnread.get(queue.queueId) ?? Infinity));
  }
  const unreadIn = ({ queueId, from, to }: OldRange): number =>
    Math.max(0, to - Math.max(from, firstUnread.get(queueId) ?? 0));
  return ranges.reduce((sum, range) => sum + unreadIn(range), 0);
}
