import type { Clock } from '@batonmq/host';
import { LMQ_PREFIX, NO_VERSION, javaHash, nextVersion } from '@batonmq/message/internals';
import type { JsonFile } from '../../core/metadata/json-file';
import { countedTopic } from './counted-topic';

/**
 * Timer messages by topic, for metrics, config/timermetrics and GET_TIMER_METRICS. Informational only.
 * @source TimerMetrics
 */
export class TimerMetrics {
  /** Since the start. */
  readonly enqueued = new Map<string, number>();
  readonly dequeued = new Map<string, number>();
  /** By hash, which is all that the timer log has. Undefined for a topic that no longer exists. */
  private readonly names = new Map<number, string | undefined>();
  private version = NO_VERSION;

  /** @param pending the number of pending messages by topic hash */
  constructor(
    private readonly clock: Clock,
    private readonly file: JsonFile,
    private readonly pending: ReadonlyMap<number, number>,
    private readonly topicNames: () => Iterable<string>,
  ) {}

  linked(realTopic: string, isDeleteMarker: boolean): void {
    const topic = countedTopic(realTopic);
    if (!this.enqueued.has(topic)) this.names.set(javaHash(topic), topic);
    add(this.enqueued, topic, isDeleteMarker ? 0 : 1);
    if (isDeleteMarker) add(this.dequeued, topic, 1);
  }

  /** @param counts by topic hash */
  dropped(counts: ReadonlyMap<number, number>): void {
    for (const [hash, count] of counts) {
      const topic = this.nameOf(hash);
      if (topic !== undefined && count > 0) add(this.dequeued, topic, count);
    }
  }

  /** Topics with the number of their waiting messages. */
  *waiting(): Generator<[string, number], void> {
    for (const hash of new Set([...this.pending.keys(), ...this.names.keys()])) {
      const topic = this.nameOf(hash);
      if (topic !== undefined) yield [topic, Math.max(0, this.pending.get(hash) ?? 0)];
    }
  }

  removeTopic(topic: string): void {
    const hash = javaHash(topic);
    if (this.pending.has(hash)) this.names.set(hash, undefined);
    else this.names.delete(hash);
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

  /** After a restart, one pass over the topics resolves all hashes. */
  private nameOf(hash: number): string | undefined {
    const { names, pending } = this;
    if (names.has(hash)) return names.get(hash);
    const unknown = new Set([hash, ...pending.keys()].filter((one) => !names.has(one)));
    for (const one of unknown) names.set(one, undefined);
    for (const topic of [LMQ_PREFIX, ...this.topicNames()])
      if (unknown.has(javaHash(topic))) names.set(javaHash(topic), topic);
    return names.get(hash);
  }
}

function add(totals: Map<string, number>, topic: string, count: number): void {
  totals.set(topic, (totals.get(topic) ?? 0) + count);
}
