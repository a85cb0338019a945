import { errorFields } from '@batonmq/host';
import { awaitInSteps, TaskScheduler, runToCompletion, type WaitingSteps } from '@batonmq/host/internals';
import { liteQueueName, parseLiteQueueName } from '@batonmq/message';
import type { BrokerCore } from '../../core/core';
import type { LiteReaders } from '../../core/offsets/consumer-lag';
import { committedOf } from './cursors/cursor';
import type { MasterState } from './delivery/master-state';
import type { LiteSettings } from './settings';
import type { BoundGroup } from './topics/catalog';

/** A parent with more lite topics is measured in the background. */
const MAX_MEASURED_ON_REQUEST = 2000;
const MAX_MEASURED_FOR_ALL = 10_000;
/** The pause between two such measurements of a group. */
const REFRESH_MS = 60_000;
const EXAMINED_PER_STEP = 100;

interface LiteLag {
  readonly liteTopic: string;
  readonly lagCount: number;
  readonly earliestUnconsumedTimestamp: number;
  /** The first unacknowledged offset. */
  readonly batonOffset: number;
}

export interface GroupLag {
  readonly totalLagCount: number;
  /** Epoch ms; -1 without lag. */
  readonly earliestUnconsumedTimestamp: number;
  readonly lagCountTopK: readonly LiteLag[];
  readonly lagTimestampTopK: readonly LiteLag[];
  /** Epoch ms; 0 if there is no measurement yet. */
  readonly measuredAt: number;
  /** Whether it is from before a time in which nobody has asked. A new measurement is running. */
  readonly isOutdated?: boolean;
}

const UNMEASURED: GroupLag = {
  totalLagCount: 0,
  earliestUnconsumedTimestamp: -1,
  lagCountTopK: [],
  lagTimestampTopK: [],
  measuredAt: 0,
};

/**
 * The unacknowledged messages of a lite topic; undefined if the group neither subscribes to it nor has ever read it.
 */
export function lagOf(
  state: MasterState,
  group: BoundGroup,
  liteTopic: string,
): { count: number; from: number } | undefined {
  const { cursor, end, isKnown } = state.cursors.get(group, liteTopic);
  if (!isKnown && !group.isWildcard && !state.sessionOf(group.name)?.subscribersOf(liteTopic).size) return undefined;
  return { count: end - committedOf(cursor), from: committedOf(cursor) };
}

/** Measures the lag of lite groups, for one period as master. Nothing is measured unless it is asked for. */
export class LagMeter {
  private readonly scheduler: TaskScheduler;
  private readonly latest = new Map<string, { lag: GroupLag; dueMs: number }>();

  constructor(
    private readonly core: Pick<BrokerCore, 'host' | 'store' | 'queues'>,
    private readonly settings: LiteSettings,
    private readonly state: MasterState,
  ) {
    this.scheduler = new TaskScheduler(core.host.timers);
  }

  /** Loads what `of` and `ofEach` read at once, so that they do not wait for the disk. @throws HostError */
  async load(groups: readonly BoundGroup[]): Promise<void> {
    const { store } = this.core;
    let left = MAX_MEASURED_FOR_ALL;
    for (const group of groups) {
      const count = this.state.catalog.count(group.parent);
      if (left > 0 && count <= MAX_MEASURED_ON_REQUEST) {
        await store.reads.forEach(store.lmqs.list(liteQueueName(group.parent, '')), ({ name }) =>
          this.lagIn(group, name),
        );
      }
      left -= Math.min(count, MAX_MEASURED_ON_REQUEST);
    }
  }

  /** The current lag or, for a large parent, the latest measurement. @throws HostError */
  of(group: BoundGroup): GroupLag {
    if (this.state.catalog.count(group.parent) > MAX_MEASURED_ON_REQUEST) return this.inBackground(group);
    return runToCompletion(this.measure(group, false));
  }

  /** Like `of` for each group. After some, the others get their latest measurement. @throws HostError */
  *ofEach(groups: readonly BoundGroup[]): Generator<[BoundGroup, GroupLag]> {
    let left = MAX_MEASURED_FOR_ALL;
    for (const group of groups) {
      yield [group, left > 0 ? this.of(group) : this.inBackground(group)];
      left -= Math.min(this.state.catalog.count(group.parent), MAX_MEASURED_ON_REQUEST);
    }
  }

  /**
   * Finds the position of each group in each lite topic of its parent. Subscriptions end with their consumers, so it
   * is unknown which lite topics an offline group expects, and all of them wait for it. A lite topic that no group has
   * read or subscribes to also waits for the online groups, whose other members may be offline.
   */
  readers(groups: readonly BoundGroup[]): LiteReaders {
    const byParent = Map.groupBy(groups, ({ parent }) => parent);
    return (queueName) => {
      const { parent = '', liteTopic = '' } = parseLiteQueueName(queueName) ?? {};
      const siblings = byParent.get(parent) ?? [];
      return siblings.flatMap((group) => {
        const offset = this.firstUnread(group, siblings, liteTopic);
        return offset === undefined ? [] : { group: group.name, offset };
      });
    };
  }

  forget(group: string): void {
    this.latest.delete(group);
  }

  private firstUnread(group: BoundGroup, siblings: readonly BoundGroup[], liteTopic: string): number | undefined {
    const { state } = this;
    const lag = lagOf(state, group, liteTopic);
    if (lag !== undefined) return lag.from;
    const isOnline = (state.sessionOf(group.name)?.clients.size ?? 0) > 0;
    const isForOthers = isOnline && siblings.some((sibling) => lagOf(state, sibling, liteTopic) !== undefined);
    return isForOthers ? undefined : state.catalog.bounds(group.parent, liteTopic).first;
  }

  private inBackground(group: BoundGroup): GroupLag {
    const { clock, log } = this.core.host;
    const entry = this.latest.getOrInsert(group.name, { lag: UNMEASURED, dueMs: 0 });
    if (clock.monotonicMs() < entry.dueMs) return entry.lag;
    if (clock.monotonicMs() > entry.dueMs + REFRESH_MS) entry.lag = { ...entry.lag, isOutdated: true };
    entry.dueMs = Infinity;
    void this.scheduler
      .run(this.measure(group, true), () => !this.state.isClosed && this.latest.get(group.name) === entry)
      .then((lag) => {
        entry.lag = lag ?? entry.lag;
      })
      .catch((error: unknown) =>
        log.warn({ group: group.name, ...errorFields(error) }, 'failed to measure the lag of a lite group'),
      )
      .finally(() => {
        entry.dueMs = clock.monotonicMs() + REFRESH_MS;
      });
    return entry.lag;
  }

  private lagIn(group: BoundGroup, queue: string): LiteLag | undefined {
    const liteTopic = queue.slice(liteQueueName(group.parent, '').length);
    const { count = 0, from = 0 } = lagOf(this.state, group, liteTopic) ?? {};
    if (count <= 0) return undefined;
    const earliestUnconsumedTimestamp = this.core.queues.latestTimeAt(queue, 0, from);
    return { liteTopic, lagCount: count, earliestUnconsumedTimestamp, batonOffset: from };
  }

  private *measure(group: BoundGroup, isInBackground: boolean): WaitingSteps<GroupLag> {
    const { store, host } = this.core;
    const prefix = liteQueueName(group.parent, '');
    const measuredAt = host.clock.wallMs();
    let largest: LiteLag[] = [];
    let oldest: LiteLag[] = [];
    let totalLagCount = 0;
    let examined = 0;

    const trim = (): void => {
      const { liteLagLatencyTopK: topK } = this.settings;
      largest = largest.sort((a, b) => b.lagCount - a.lagCount).slice(0, topK);
      oldest = oldest.sort((a, b) => a.earliestUnconsumedTimestamp - b.earliestUnconsumedTimestamp).slice(0, topK);
    };

    for (const { name } of store.lmqs.list(prefix)) {
      const lag = isInBackground
        ? yield* awaitInSteps(store.reads.complete(() => this.lagIn(group, name)))
        : this.lagIn(group, name);
      if (lag !== undefined) {
        totalLagCount += lag.lagCount;
        largest.push(lag);
        oldest.push(lag);
      }

      if (++examined % EXAMINED_PER_STEP !== 0) continue;
      trim();
      yield;
    }

    trim();
    const earliestUnconsumedTimestamp = oldest[0]?.earliestUnconsumedTimestamp ?? -1;
    return { totalLagCount, earliestUnconsumedTimestamp, lagCountTopK: largest, lagTimestampTopK: oldest, measuredAt };
  }
}
