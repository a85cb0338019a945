import { copyString } from '@batonmq/host/internals';
import { LRUCache } from '@batonmq/host/lru-cache';
import type { Metric } from '@batonmq/metrics';
import { DELETED_OWED_PREFIX, encodeSpaceHolder, type SpaceHolder } from '@batonmq/protocol';
import type { BrokerCore } from '../core';
import { NeedSearch, needsInLog } from '../owed/need-search';
import { holderOf } from './owed';

/** Beyond this, the holders without a recent loss are forgotten. */
const MAX_HOLDERS = 1000;
const MAX_LOGGED_AT_ONCE = 20;

/** Messages that one holder had not read when the disk needed their space. */
export interface Loss {
  readonly holder: SpaceHolder;
  readonly isOwed: boolean;
  count: number;
}

const keyOf = ({ holder, isOwed }: Omit<Loss, 'count'>): string => `${isOwed} ${encodeSpaceHolder(holder)}`;

/** Tells the log, `doctor` and the metrics whose messages a master has deleted for space, until the broker stops. */
export class DeletedMessages {
  /** `lastMs` is monotonic. */
  private readonly losses = new LRUCache<string, Loss & { lastMs: number }>({
    maxSize: MAX_HOLDERS,
    sizeCalculation: () => 1,
  });

  constructor(private readonly core: BrokerCore) {
    core.metrics.add(this.metric());
    core.runtimeInfo.add(() => this.runtimeInfo());
  }

  /**
   * The unread messages below a commit log offset, the largest loss first.
   * @throws StoreError STORE_STOPPED; HostError
   */
  async findBelow(logOffset: number): Promise<Loss[]> {
    const { core } = this;
    const losses = new Map<string, Loss>();
    const search = await NeedSearch.begin(core);
    await search.forEach((queue) => {
      const end = core.store.queueOffsetAt(queue.queueName, queue.queueId, logOffset);
      // The members of a group lose the same messages, and the first one loses the most.
      const counted = new Set<string>();
      for (const need of needsInLog(core, queue)) {
        if (need.isReceived || need.from >= end) continue;
        const whose = { holder: holderOf(need, queue.topic), isOwed: need.isOwed };
        const key = keyOf(whose);
        if (!counted.has(key)) {
          losses.getOrInsert(key, { ...whose, count: 0 }).count += Math.min(end, need.to) - need.from;
        }
        counted.add(key);
      }
    });
    return [...losses.values()].sort((a, b) => b.count - a.count);
  }

  note(losses: readonly Loss[]): void {
    const { log, clock } = this.core.host;
    for (const [index, loss] of losses.entries()) {
      if (loss.count === 0) continue;
      const key = keyOf(loss);
      const count = loss.count + (this.losses.get(key)?.count ?? 0);
      this.losses.set(copyString(key), { ...loss, count, lastMs: clock.monotonicMs() });
      if (index >= MAX_LOGGED_AT_ONCE) continue;

      const { kind, group, topic } = loss.holder;
      const fields = { holder: kind, group, topic, messages: loss.count };
      // Every redeployment leaves absent members, so their losses are mostly none.
      if (loss.isOwed) log.warn(fields, 'deleted owed messages that had expired, because the disk needs their space');
      else log.info(fields, 'deleted unread messages that are owed to nobody, because the disk needs their space');
    }
  }

  /** For a slave. Consumers still get these messages from the master, so they are no loss yet. */
  noteLacking(losses: readonly Loss[]): void {
    for (const { holder, count } of losses.filter(({ isOwed }) => isOwed).slice(0, MAX_LOGGED_AT_ONCE)) {
      const fields = { holder: holder.kind, group: holder.group, topic: holder.topic, messages: count };
      this.core.host.log.warn(fields, "deleted this slave's copy of expired owed messages; a failover would lose them");
    }
  }

  private runtimeInfo(): Record<string, string> {
    const nowMs = this.core.host.clock.monotonicMs();
    const owed = [...this.losses.values()].filter(({ isOwed }) => isOwed);
    return Object.fromEntries(
      owed.map(({ holder, count, lastMs }) => [
        DELETED_OWED_PREFIX + encodeSpaceHolder(holder),
        `${count} ${Math.round(nowMs - lastMs)}`,
      ]),
    );
  }

  private metric(): Metric {
    return {
      name: 'batonmq_storage_unread_deleted_total',
      kind: 'counter',
      help: 'unread messages that were deleted because the disk needed their space, by their holder',
      read: () =>
        Array.from(this.losses.values(), ({ holder, isOwed, count }) => ({
          labels: { holder: holder.kind, consumer_group: holder.group, topic: holder.topic, is_owed: isOwed },
          value: count,
        })),
    };
  }
}
