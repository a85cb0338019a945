import type { Admin } from '@batonmq/admin';
import { Cached } from './cached';
import { MAX_SAMPLES } from './history';

const MAX_GROUPS = 200;

/** A topic at one time. A value that could not be read is null, and a gap in the chart. */
export interface TopicSample {
  readonly atMs: number;
  /** Messages per second since the previous sample. */
  readonly producedTps: number | null;
  /** Messages, of the group that is furthest behind. */
  readonly lag: number | null;
}

/** Keeps the consumer groups that the user may see. */
type GroupFilter = (names: readonly string[]) => Promise<readonly string[]>;

async function readTopic({ views }: Admin, name: string, visible: GroupFilter) {
  const topic = await views.topic(name);
  const atMs = Date.now();
  const names = await visible(topic.groups);
  const groups = await views.topicGroups(name, names.slice(0, MAX_GROUPS), topic.messageType === 'LITE');
  const unreachable = [...new Set([...topic.unreachable, ...groups.unreachable])];
  return { ...topic, atMs, groups: groups.items, groupCount: names.length, unreachable };
}

/** A topic with its consumer groups. */
export type TopicReading = Awaited<ReturnType<typeof readTopic>>;

const endOf = ({ queues }: TopicReading): number => queues.reduce((sum, { maxOffset }) => sum + maxOffset, 0);

/** The current state and the history of a topic that a user has opened. Brokers keep no such history. */
export class TopicWatch {
  readonly samples: TopicSample[] = [];
  readonly current: Cached<TopicReading>;
  private last: TopicReading | undefined;

  constructor(admin: Admin, name: string, visible: GroupFilter) {
    this.current = new Cached(() => readTopic(admin, name, visible), { freshMs: 500, costFactor: 1 });
  }

  /** @param reading undefined if the topic could not be read */
  add(reading: TopicReading | undefined): void {
    const { last } = this;
    if (reading !== undefined && reading === last) return;
    const now = reading?.unreachable.length === 0 ? reading : undefined;
    this.last = now;
    // The end offsets of different sets of queues cannot be compared, and a truncation is not a negative rate.
    const isComparable = now && last && now.queues.length === last.queues.length && now.atMs > last.atMs;
    this.samples.push({
      atMs: reading?.atMs ?? Date.now(),
      producedTps: isComparable ? (Math.max(0, endOf(now) - endOf(last)) * 1000) / (now.atMs - last.atMs) : null,
      lag: now?.groups[0]?.lag ?? null,
    });
    if (this.samples.length > MAX_SAMPLES) this.samples.shift();
  }
}
