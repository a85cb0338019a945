import { codeOf, errorFields } from '@batonmq/host';
import { copyString } from '@batonmq/host/internals';
import { LRUCache } from '@batonmq/host/lru-cache';
import type { Metric } from '@batonmq/metrics';
import { DELETED_OWED_PREFIX, encodeSpaceHolder, type SpaceHolder } from '@batonmq/protocol';
import { NeedSearch, needsInLog, type NeededQueue } from '../owed/need-search';
import type { Need } from '../owed/needs';
import type { WithReaders } from '../steps/readers';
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

type EndOf = (topic: string, queueId: number) => number;

const keyOf = ({ holder, isOwed }: Omit<Loss, 'count'>): string => `${isOwed} ${encodeSpaceHolder(holder)}`;

/** Tells the log, `doctor` and the metrics whose messages a master has deleted for space, until the broker stops. */
export class DeletedMessages {
  /** `lastMs` is monotonic. */
  private readonly losses = new LRUCache<string, Loss & { lastMs: number }>({
    maxSize: MAX_HOLDERS,
    sizeCalculation: () => 1,
  });

  constructor(private readonly core: WithReaders) {
    core.metrics.add(this.metric());
    core.runtimeInfo.add(() => this.runtimeInfo());
  }

  /**
   * Call before the log below an offset is deleted. Never rejects.
   * @returns a function that reports the losses, to be called afterwards
   */
  beforeLogLoss(logOffset: number): Promise<() => void> {
    const { core } = this;
    const unsaved = (queue: NeededQueue): Need[] =>
      needsInLog(core, queue).map((need) => {
        return { ...need, from: core.kept.files.catalog.savedTo(queue.queueName, queue.queueId, need.from) };
      });
    return this.before(unsaved, (topic, queueId) => core.store.queueOffsetAt(topic, queueId, logOffset));
  }

  /** Like `beforeLogLoss`. @param endOf the queue offset below which the archive loses the messages of a queue */
  beforeArchiveLoss(endOf: EndOf): Promise<() => void> {
    return this.before(({ needs }) => needs, endOf);
  }

  private async before(needsOf: (queue: NeededQueue) => readonly Need[], endOf: EndOf): Promise<() => void> {
    const { host, role } = this.core;
    const losses = await this.find(needsOf, endOf).catch((error: unknown) => {
      if (codeOf(error) !== 'STORE_STOPPED') {
        host.log.warn(errorFields(error), 'cannot tell whose messages are deleted');
      }
      return [];
    });
    return () => (role.isMaster ? this.note(losses) : this.noteLacking(losses));
  }

  /** @returns the largest loss first @throws StoreError STORE_STOPPED; HostError */
  private async find(needsOf: (queue: NeededQueue) => readonly Need[], endOf: EndOf): Promise<Loss[]> {
    const losses = new Map<string, Loss>();
    const search = await NeedSearch.begin(this.core);
    await search.forEach((queue) => {
      const end = endOf(queue.queueName, queue.queueId);
      // The members of a group lose the same messages, and the first one loses the most.
      const counted = new Set<string>();
      for (const need of needsOf(queue)) {
        if (need.isReceived || need.from >= Math.min(end, need.to)) continue;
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
  private noteLacking(losses: readonly Loss[]): void {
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
