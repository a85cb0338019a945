import type { Clock } from '@batonmq/host';
import { LMQ_PREFIX, NO_VERSION, javaHash, nextVersion } from '@batonmq/message';
import type { JsonFile } from '../../core/metadata/json-file';
import { countedTopic, topicKey, type TopicKey } from './counted-topic';

const keyOf = (topic: string): TopicKey => topicKey(javaHash(topic));

/**
 * Timer messages by topic, for metrics, config/timermetrics and GET_TIMER_METRICS. Informational only.
 * @source TimerMetrics
 */
export class TimerMetrics {
  /** Since the start. */
  readonly enqueued = new Map<string, number>();
  readonly dequeued = new Map<string, number>();
  /** By hash, which is all that the timer log has. */
  private readonly names = new Map<TopicKey, string>();
  private version = NO_VERSION;

  /** @param pending the number of pending messages */
  constructor(
    private readonly clock: Clock,
    private readonly file: JsonFile,
    private readonly pending: ReadonlyMap<TopicKey, number>,
    private readonly topicNames: () => Iterable<string>,
  ) {}

  linked(realTopic: string, isDeleteMarker: boolean): void {
    const topic = countedTopic(realTopic);
    if (!this.enqueued.has(topic)) this.names.set(keyOf(topic), topic);
    add(this.enqueued, topic, isDeleteMarker ? 0 : 1);
    if (isDeleteMarker) add(this.dequeued, topic, 1);
  }

  dropped(counts: ReadonlyMap<TopicKey, number>): void {
    this.findNames(counts);
    for (const [key, count] of counts) {
      const topic = this.names.get(key);
      if (topic !== undefined && count > 0) add(this.dequeued, topic, count);
    }
  }

  /** Topics with the number of their waiting messages. */
  *waiting(): Generator<[string, number], void> {
    this.findNames(this.pending);
    for (const [key, topic] of this.names) yield [topic, Math.max(0, this.pending.get(key) ?? 0)];
  }

  removeTopic(topic: string): void {
    this.names.delete(keyOf(topic));
    for (const total of [this.enqueued, this.dequeued]) total.delete(topic);
  }

  /** @throws HostError */
  save(): Promise<void> {
    this.version = nextVersion(this.version, 0, this.clock);
    return this.file.save(this.toJson());
  }

  toJson(): Record<string, unknown> {
    const timeStamp = this.clock.wallMs();
    const counts = [...this.waiting()].map(([topic, count]) => [topic, { count, timeStamp }] as const);
    return { dataVersion: this.version, timingCount: Object.fromEntries(counts) };
  }

  /** Names are unknown after a restart, and remain so for deleted topics. */
  private findNames(counts: ReadonlyMap<TopicKey, number>): void {
    const { names, pending } = this;
    if ([...counts.keys()].every((key) => names.has(key))) return;
    for (const topic of [LMQ_PREFIX, ...this.topicNames()]) {
      const key = keyOf(topic);
      if (!names.has(key) && (counts.has(key) || pending.has(key))) names.set(key, topic);
    }
  }
}

function add(totals: Map<string, number>, topic: string, count: number): void {
  totals.set(topic, (totals.get(topic) ?? 0) + count);
}
