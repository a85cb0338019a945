import type { Cancel, Host } from '@batonmq/host';
import { copyString } from '@batonmq/host/internals';
import { LRUCache } from '@batonmq/host/lru-cache';
import type { ConsumerLag } from '../offsets/consumer-lag';
import type { ConsumerOffsets } from '../offsets/consumer-offsets';
import type { Queues } from '../read/queues';
import type { BrokerRole } from '../role/role';
import { isMarkGroup } from '../owed/deleted-readers';
import type { TopicTable } from '../topics/topic-table';

/** Keeps a tick well below a millisecond. */
const QUEUES_PER_TICK = 1000;
/** Pairs of topic and group. Beyond this, those without a recent loss are forgotten. */
const MAX_PAIRS = 1000;
/** After this long without a further loss, the count starts again. */
const QUIET_MS = 86_400_000;

interface Loss {
  count: number;
  /** Epoch ms. */
  lastMs: number;
  /** By queue id: the messages below this offset are counted. */
  readonly countedBelow: Map<number, number>;
}

export interface ExpiredUnreadDeps {
  readonly host: Pick<Host, 'clock' | 'timers'>;
  readonly role: Pick<BrokerRole, 'isMaster'>;
  readonly offsets: ConsumerOffsets;
  readonly queues: Pick<Queues, 'expiryMark' | 'minOffsetInQueue'>;
  readonly topics: Pick<TopicTable, 'get'>;
  readonly lag: Pick<ConsumerLag, 'of'>;
}

/**
 * Remembers the messages that retention has deleted before a group read them, until the broker stops. The offsets show
 * such a loss only until a consumer moves past it, so they are visited whenever the starts of queues have moved.
 */
export class ExpiredUnread {
  /** By `topic@group`. */
  private readonly losses = new LRUCache<string, Loss>({ maxSize: MAX_PAIRS, sizeCalculation: () => 1 });
  /** `Queues.expiryMark` when the last visit began. */
  private visitedMark = 0;
  private cancelStep: Cancel | undefined;

  constructor(private readonly deps: ExpiredUnreadDeps) {
    deps.offsets.onRemoved((topic, group) => this.losses.delete(`${topic}@${group}`));
  }

  /** Begins a visit if messages have expired since the last one. Only the master's offsets are current. */
  check(): void {
    const { role, queues, host } = this.deps;
    if (!role.isMaster || this.cancelStep !== undefined || queues.expiryMark <= this.visitedMark) return;
    this.visitedMark = queues.expiryMark;
    const visit = this.visitQueues();
    this.cancelStep = host.timers.after(0, () => this.step(visit));
  }

  stop(): void {
    this.cancelStep?.();
    this.cancelStep = undefined;
  }

  /** `expiredUnread_<topic>@<group>` is the number of messages, a space, and the milliseconds since the last loss. */
  runtimeInfo(): Record<string, string> {
    const nowMs = this.deps.host.clock.wallMs();
    const info: Record<string, string> = {};
    for (const [key, loss] of this.losses) {
      // A loss that was noted while the clock was ahead would otherwise not age.
      loss.lastMs = Math.min(loss.lastMs, nowMs);
      info[`expiredUnread_${key}`] = `${loss.count} ${Math.round(nowMs - loss.lastMs)}`;
    }
    return info;
  }

  private step(visit: Iterator<void>): void {
    this.cancelStep = undefined;
    for (let count = 0; count < QUEUES_PER_TICK; count++) {
      if (visit.next().done === true) return this.check();
    }
    this.cancelStep = this.deps.host.timers.after(0, () => this.step(visit));
  }

  private *visitQueues(): Generator<void> {
    const { offsets, topics } = this.deps;
    for (const { topic, group, queues } of offsets.all(0)) {
      yield;
      if (isMarkGroup(group)) continue;
      // Compaction removes only messages that later ones have replaced.
      if (topics.get(topic)?.attributes['cleanup.policy'] === 'COMPACTION') continue;
      for (const [queueId, committed] of queues) {
        this.visitQueue(topic, group, queueId, committed);
        yield;
      }
    }
  }

  private visitQueue(topic: string, group: string, queueId: number, committed: number): void {
    const { queues, lag, host } = this.deps;
    const first = queues.minOffsetInQueue(topic, queueId);
    if (committed >= first) return;
    const key = `${topic}@${group}`;
    const loss = this.losses.peek(key) ?? { count: 0, lastMs: 0, countedBelow: new Map<number, number>() };
    const { readyOffset } = lag.of({ topic, group, queueId }, committed);
    const count = first - Math.max(readyOffset, loss.countedBelow.get(queueId) ?? 0);
    if (count <= 0) return;
    const nowMs = host.clock.wallMs();
    loss.count = count + (nowMs - loss.lastMs < QUIET_MS ? loss.count : 0);
    loss.lastMs = nowMs;
    loss.countedBelow.set(queueId, first);
    this.losses.set(copyString(key), loss);
  }
}
