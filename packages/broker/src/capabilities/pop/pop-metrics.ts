import { HistogramRecorder, type Metric, type Point } from '@batonmq/metrics';
import { PairCounts } from '../../core/traffic/pair-counts';

/** Maximum number of topic and group pairs. Further pairs are aggregated under empty names. */
const MAX_PAIRS = 10_000;
const SCAN_BOUNDS_MS = [1, 10, 100, 1000, 2000, 3000];

type RecordKind = 'CK' | 'ACK';
type Kinds = Readonly<Record<RecordKind, PairCounts>>;

const kinds = (): Kinds => ({ CK: new PairCounts(MAX_PAIRS), ACK: new PairCounts(MAX_PAIRS) });

/** The names under which a record is counted. */
interface Pair {
  readonly topic: string;
  readonly group: string;
}

const UNKNOWN: Pair = { topic: '', group: '' };

/** Counts checkpoints, acks and revived messages since startup, for the topics and groups that exist. */
export class PopCounts {
  readonly stored = kinds();
  readonly returned = new PairCounts(MAX_PAIRS);
  /** Duration of checkpoint buffer scans, in ms. */
  readonly scans = new HistogramRecorder(SCAN_BOUNDS_MS);
  /** By revive queue. */
  private readonly read = new Map<number, Kinds>();

  /**
   * @param exists whether both the topic and the group exist. A checkpoint is read when its invisible time ends, which
   * can be after their deletion. It is then counted under empty names, because nothing would remove its series again.
   */
  constructor(private readonly exists: (pair: Pair) => boolean) {}

  countStored(kind: RecordKind, pair: Pair): void {
    this.count(this.stored[kind], pair);
  }

  countRead(reviveQueueId: number, kind: RecordKind, pair: Pair): void {
    const counts = this.read.get(reviveQueueId) ?? kinds();
    this.read.set(reviveQueueId, counts);
    this.count(counts[kind], pair);
  }

  countReturned(pair: Pair): void {
    this.count(this.returned, pair);
  }

  forgetTopic(topic: string): void {
    for (const counts of this.tables()) counts.forget(topic);
  }

  forgetGroup(group: string): void {
    for (const counts of this.tables()) counts.forgetGroup(group);
  }

  *allRead(): Generator<Point, void> {
    for (const [queue_id, found] of this.read) yield* pointsOf(found, undefined, queue_id);
  }

  private count(counts: PairCounts, pair: Pair): void {
    const { topic, group } = counts.get(pair.topic, pair.group) !== undefined || this.exists(pair) ? pair : UNKNOWN;
    counts.add(topic, group, 1, 0);
  }

  private tables(): PairCounts[] {
    return [this.returned, ...[this.stored, ...this.read.values()].flatMap(({ CK, ACK }) => [CK, ACK])];
  }
}

/** Avoids object spread for labels, which is expensive to garbage-collect (see `lagMetrics` in the broker). */
function* pointsOf(counts: Kinds, put_status?: string, queue_id?: number): Generator<Point, void> {
  for (const revive_message_type of ['CK', 'ACK'] as const) {
    for (const { topic, group, count } of counts[revive_message_type]) {
      yield {
        labels: { consumer_group: group, topic, revive_message_type, put_status, queue_id },
        value: count.messages,
      };
    }
  }
}

/** The service state that the gauges read. */
export interface PopView {
  readonly uncommittedBatches: number;
  readonly checkPoints: number;
  /** One entry per revive queue. */
  readonly queues: readonly { readonly unread: number; lagMs(): number }[];
}

const PUT_OK = 'PUT_OK';

/** RocketMQ's pop metrics (metrics.md 5). */
export function popMetrics(counts: PopCounts, view: PopView): readonly Metric[] {
  const gauge = (name: string, help: string, read: () => number): Metric => ({ name, kind: 'gauge', help, read });
  const byQueue = (name: string, help: string, of: (queue: PopView['queues'][number]) => number): Metric => ({
    name,
    kind: 'gauge',
    unit: 'milliseconds',
    help,
    read: () => view.queues.map((queue, queue_id) => ({ labels: { queue_id }, value: of(queue) })),
  });
  return [
    {
      name: 'rocketmq_pop_revive_in_message_total',
      kind: 'counter',
      help: 'checkpoints and acks written',
      read: () => pointsOf(counts.stored, PUT_OK),
    },
    {
      name: 'rocketmq_pop_revive_out_message_total',
      kind: 'counter',
      help: 'checkpoints and acks read',
      read: () => counts.allRead(),
    },
    {
      name: 'rocketmq_pop_revive_retry_messages_total',
      kind: 'counter',
      help: 'messages revived because they were not acked in time',
      *read() {
        for (const { topic, group, count } of counts.returned) {
          yield { labels: { consumer_group: group, topic, put_status: PUT_OK }, value: count.messages };
        }
      },
    },
    byQueue(
      'rocketmq_pop_revive_lag',
      'unread checkpoints and acks (a count despite the unit, as in RocketMQ)',
      ({ unread }) => unread,
    ),
    byQueue('rocketmq_pop_revive_latency', 'revive delay of the oldest open checkpoint', (queue) => queue.lagMs()),
    gauge('rocketmq_pop_offset_buffer_size', 'pops with an uncommitted offset', () => view.uncommittedBatches),
    gauge('rocketmq_pop_checkpoint_buffer_size', 'buffered checkpoints', () => view.checkPoints),
    {
      name: 'rocketmq_pop_buffer_scan_time_consume',
      kind: 'histogram',
      unit: 'milliseconds',
      bounds: SCAN_BOUNDS_MS,
      help: 'duration of a checkpoint buffer scan',
      read: () => [counts.scans],
    },
  ];
}
